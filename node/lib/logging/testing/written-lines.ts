/**
 * A logger for tests that records its lines. Its clock stands still, and the test ends throttle intervals.
 */
import type { Level } from '../level.ts';
import type { LogFormat } from '../log-format.ts';
import { Logger } from '../logger.ts';

export const MOMENT = '2027-01-15T08:00:00.123Z';

export class WrittenLines {
  readonly lines: string[] = [];
  readonly levels: Level[] = [];
  readonly #waiting: (() => void)[] = [];
  readonly logger: Logger;

  constructor(level: Level, format: LogFormat = 'text') {
    this.logger = new Logger({
      format,
      level,
      write: (line, of) => {
        this.lines.push(line);
        this.levels.push(of);
      },
      clockMs: () => Date.parse(MOMENT),
      schedule: (action) => this.#waiting.push(action),
    });
  }

  /** The number of scheduled actions. */
  get waiting(): number {
    return this.#waiting.length;
  }

  /** Runs all scheduled actions. */
  windowEnds(): void {
    for (const action of this.#waiting.splice(0)) action();
  }

  /** The parsed lines. Throws if a line is not JSON. */
  get records(): Readonly<Record<string, unknown>>[] {
    return this.lines.map((line) => JSON.parse(line) as Record<string, unknown>);
  }
}
