/**
 * A credential plugin shares the standard error of kubectl. Its prompts must reach the user at once, whereas
 * an error of kubectl belongs to the command that called it, which may handle or explain it. Their wording
 * does not tell them apart, but their timing does: kubectl exits after an error, and waits after a prompt.
 */

/** Output is shown only if kubectl is still running this long after printing it. */
const WAITING_MS = 500;
/** Only the end of a long output is kept, because it contains the reason for the failure. */
const CHARACTERS_MAX = 4_096;
/** An entry of kubectl's own log, which repeats its error. A value of several lines is enclosed in `<>`. */
const LOG_ENTRY = /^[IWE]\d{4} .*\n(?:(?:\t| >).*\n)*/gm;

export class KubectlStderr {
  readonly #show: (text: string) => void;
  #held = '';
  #lastShown = '';
  #isScheduled = false;
  #hasExited = false;

  constructor(show: (text: string) => void) {
    this.#show = show;
  }

  add(chunk: string): void {
    this.#held = (this.#held + chunk).replace(LOG_ENTRY, '').slice(-CHARACTERS_MAX);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    // If this process was busy, it must first learn of an exit that has happened meanwhile.
    setTimeout(() => setImmediate(() => this.#showHeld()), WAITING_MS).unref();
  }

  exited(): void {
    this.#hasExited = true;
  }

  /** The text that the user has not seen. */
  get unseen(): string {
    return this.#held.trim();
  }

  /**
   * The text that was last shown. It is the reason for a failure if kubectl exited so slowly that its error
   * was treated as a prompt.
   */
  get lastShown(): string {
    return this.#lastShown.trim();
  }

  #showHeld(): void {
    this.#isScheduled = false;
    if (this.#hasExited || this.#held === '') return;
    this.#show(this.#held);
    [this.#lastShown, this.#held] = [this.#held, ''];
  }
}
