/** Logs the popped elements that may have been lost or repeated, with one line per second for each key. */
import { counted } from '../../../lib/counted.ts';
import { keyDigest } from '../../../lib/logging/key-digest.ts';
import type { Observer } from '../../events/replica-events.ts';
import type { Delivery } from '../../kv/state/deliveries.ts';

const INTERVAL_MS = 1_000;
/** Further keys share one line for each reason. */
const LINES_MAX = 100;

type DoubtfulFate = 'dropped' | 'requeued';

const CONSEQUENCES: Readonly<Record<DoubtfulFate, string>> = {
  dropped: 'may have been lost',
  requeued: 'went back and may be delivered twice',
};

export class DoubtfulPops {
  readonly #observe: Observer;
  /** By the text that follows the count. */
  readonly #lines = new Map<string, { readonly fate: DoubtfulFate; elements: number }>();
  #dueAtMs = 0;

  constructor(observe: Observer) {
    this.#observe = observe;
  }

  add({ database, key, elements }: Delivery, fate: DoubtfulFate, reason: string): void {
    const outcome = `${CONSEQUENCES[fate]}, because ${reason}`;
    const own = `from the key ${keyDigest(key)} in database ${database} ${outcome}`;
    const text = this.#lines.size < LINES_MAX || this.#lines.has(own) ? own : `from other keys ${outcome}`;
    this.#lines.set(text, { fate, elements: elements.length + (this.#lines.get(text)?.elements ?? 0) });
  }

  report(nowMs: number): void {
    if (this.#lines.size === 0 || nowMs < this.#dueAtMs) return;
    this.#dueAtMs = nowMs + INTERVAL_MS;
    for (const [text, { fate, elements }] of this.#lines)
      this.#observe({
        kind: 'notice',
        name: `pops-${fate}`,
        text: `${counted(elements, 'element')} popped ${text}`,
      });
    this.#lines.clear();
  }
}
