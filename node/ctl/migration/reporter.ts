/** Shows the progress of a copy: as an updating line on a terminal, otherwise as lines of text or JSON. */
import type { Output, Row } from '../../lib/cli/output.ts';
import { Progress } from '../../lib/cli/progress.ts';

/** The minimum interval between two lines about the same phase. */
const LINE_MS = 5_000;

export type Phase =
  | 'copying'
  | 'following'
  | 'reconnecting'
  | 'failover'
  | 'waiting'
  | 'switching'
  | 'switched'
  | 'stopped';

export class Reporter {
  readonly #output: Output;
  readonly #progress: Progress;
  readonly #warnings = new Set<string>();
  #last: { readonly phase: Phase; readonly text: string; readonly atMs: number } | undefined;

  constructor(output: Output) {
    this.#output = output;
    this.#progress = new Progress(output.streams, 'import');
  }

  show(phase: Phase, text: string, fields: Row = {}): void {
    const { json, streams } = this.#output;
    if (phase === this.#last?.phase) {
      if (!json && streams.outIsTerminal && streams.errorIsTerminal) {
        this.#progress.show(undefined, `${phase}: ${text}`);
        return;
      }
      if (text === this.#last.text || performance.now() - this.#last.atMs < LINE_MS) return;
    }
    this.#last = { phase, text, atMs: performance.now() };
    this.end();
    this.#output.row({ phase, ...fields }, `${phase}: ${text}`);
  }

  /** Prints each message only once. */
  readonly warn = (message: string): void => {
    if (this.#warnings.has(message)) return;
    this.#warnings.add(message);
    this.end();
    this.#output.warn(message);
  };

  end(): void {
    this.#progress.end();
  }
}
