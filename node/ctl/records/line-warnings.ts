/** Warnings about lines that are valid, but may not mean what their author intended. */

export type WarnOfLine = (line: number, message: string) => void;

/** A generated file may have the same flaw in millions of lines. */
const SHOWN_MAX = 20;

export class LineWarnings {
  readonly #show: (message: string) => void;
  #count = 0;

  constructor(show: (message: string) => void) {
    this.#show = show;
  }

  readonly add: WarnOfLine = (line, message) => {
    this.#count += 1;
    if (this.#count <= SHOWN_MAX) this.#show(`line ${line}: ${message}`);
  };

  /** Reports how many warnings were left out. */
  end(): void {
    if (this.#count > SHOWN_MAX)
      this.#show(`only the first ${SHOWN_MAX} of ${this.#count} warnings about lines are shown`);
  }
}
