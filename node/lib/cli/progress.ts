/** A progress bar on standard error, if that is a terminal. */
import type { Streams } from './output.ts';
import { escapeControls } from '../control-characters.ts';

const WIDTH = 30;
/** Ten redraws a second look continuous, and cost little. */
const REDRAW_MS = 100;
const CLEAR_LINE = '\r\u001b[K';

export class Progress {
  readonly #streams: Streams;
  readonly #label: string;
  #drawnMs = Number.NEGATIVE_INFINITY;
  #isDrawn = false;

  /** `label` is the text before the bar, such as `backup`. */
  constructor(streams: Streams, label: string) {
    this.#streams = streams;
    this.#label = label;
  }

  /** `fraction` is between 0 and 1, or undefined if the total is unknown. */
  show(fraction: number | undefined, text: string): void {
    if (!this.#streams.errorIsTerminal) return;
    const now = performance.now();
    if (now - this.#drawnMs < REDRAW_MS) return;
    this.#drawnMs = now;
    this.#isDrawn = true;
    this.#streams.error(`${CLEAR_LINE}${this.#label} ${barText(fraction)}${escapeControls(text)}`);
  }

  /** Clears the line before the result is printed. */
  end(): void {
    if (this.#isDrawn) this.#streams.error(CLEAR_LINE);
    this.#isDrawn = false;
  }
}

function barText(fraction: number | undefined): string {
  if (fraction === undefined) return '';
  const filled = Math.round(Math.min(1, Math.max(0, fraction)) * WIDTH);
  const percent = String(Math.floor(fraction * 100)).padStart(3);
  return `[${'#'.repeat(filled)}${'.'.repeat(WIDTH - filled)}] ${percent}% `;
}
