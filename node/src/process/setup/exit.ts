/** The ways in which a replica ends its own process. */
import { InvalidInput } from '../../../lib/errors.ts';
import type { Logger } from '../../../lib/logging/logger.ts';
import { EXIT_USAGE } from '../exit-codes.ts';

export class Exit {
  readonly #logger: Logger;
  #leave: (code: number) => void = (code) => process.exit(code);

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Logs an error and exits immediately. `docs/reference/logs.md` lists the events. */
  end(code: number, event: string, text: string): never {
    this.#logger.log('error', event, text);
    process.exit(code);
  }

  /** Returns the result of `make`, or exits if it throws `InvalidInput`. */
  validOrEnd<T>(make: () => T): T {
    try {
      return make();
    } catch (error) {
      if (!(error instanceof InvalidInput)) throw error;
      this.end(EXIT_USAGE, 'bad-option', error.message);
    }
  }

  /** The callback for opening a port. */
  readonly listeningOrEnd = (error: Error | undefined): void => {
    if (error !== undefined) this.end(EXIT_USAGE, 'cannot-listen', `cannot listen: ${error.message}`);
  };

  /** Ends the process of a replica that has retired: immediately, unless a shutdown is attached. */
  leave(code: number): void {
    this.#leave(code);
  }

  /** Call this once the replica serves, so that it closes its connections and its log before it leaves. */
  attachShutdown(shutDown: (code: number) => void): void {
    this.#leave = shutDown;
  }
}
