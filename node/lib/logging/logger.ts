/**
 * Writes log messages with a time, a level, an event name and fields. `docs/reference/logs.md` lists the
 * events.
 */
import { type Fields, lineText, type LogFormat } from './log-format.ts';
import { type Level, LEVELS, RANK } from './level.ts';
import { LogThrottle, type Schedule } from './log-throttle.ts';

export interface LoggerOptions {
  readonly format: LogFormat;
  readonly level: Level;
  /** Receives each line, without a line break. */
  readonly write: (line: string, level: Level) => void;
  /** Returns the Unix time. */
  readonly clockMs: () => number;
  readonly schedule: Schedule;
}

/** The interval is short, so that the count of omitted messages follows soon. */
const THROTTLE_INTERVAL_MS = 10_000;
/**
 * The limit for each event up to `info`. It suffices for all links of seven replicas, and is about 10 MB an
 * hour.
 */
const MESSAGES_MAX = 100;
/** The limit for each event of `debug` and `trace`. Writing 1,000 messages a second takes little time. */
const DETAIL_MESSAGES_MAX = 10_000;

const NO_FIELDS: Fields = {};

export class Logger {
  readonly #options: LoggerOptions;
  /** One throttle for each level, indexed by rank. The keys are events. */
  readonly #throttles: readonly LogThrottle[];
  /** Returns the fields that every message has, such as the replica's id. */
  context: () => Fields = () => NO_FIELDS;
  #level: Level;
  /** The rank of the current level. Messages of a higher rank are not written. */
  rank: number;

  constructor(options: LoggerOptions) {
    this.#options = options;
    this.#level = options.level;
    this.rank = RANK[options.level];
    this.#throttles = LEVELS.map(
      (level) =>
        new LogThrottle({
          intervalMs: THROTTLE_INTERVAL_MS,
          burst: RANK[level] <= RANK.info ? MESSAGES_MAX : DETAIL_MESSAGES_MAX,
          schedule: options.schedule,
          onSuppressed: (event, lines) => {
            const message = `omitted ${lines} more messages for the event ${event}`;
            this.write(level, 'lines-left-out', message, { of: event, lines });
          },
        }),
    );
  }

  get level(): Level {
    return this.#level;
  }

  /** Changes the level. The change is logged regardless of the old and the new level. */
  setLevel(level: Level, who: string): void {
    const before = this.#level;
    if (level === before) return;
    this.#level = level;
    this.rank = RANK[level];
    this.write('info', 'log-level', `${who} changed the log level from ${before} to ${level}`, { before });
  }

  /**
   * Returns whether such a message may be written now. Call this once for each message, before building it.
   */
  admits(level: Level, event: string): boolean {
    const rank = RANK[level];
    return rank <= this.rank && this.#throttles[rank]?.admits(event) === true;
  }

  log(level: Level, event: string, message: string, fields: Fields = NO_FIELDS): void {
    if (this.admits(level, event)) this.write(level, event, message, fields);
  }

  /** Writes a message without checking its level or the throttle. */
  write(level: Level, event: string, message: string, fields: Fields): void {
    const { write, format, clockMs } = this.#options;
    const all = { ...this.context(), ...fields };
    write(lineText({ timeMs: clockMs(), level, event, message, fields: all }, format), level);
  }

  /** Reports omitted messages before the process ends. */
  close(): void {
    for (const throttle of this.#throttles) throttle.flush();
  }
}
