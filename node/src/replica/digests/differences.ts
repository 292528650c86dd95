/** The known differences between this replica and its peers, for the status and the log. */
import type { Observer } from '../../events/replica-events.ts';
import type { Clock } from '../clock.ts';

/** A difference that lasts is found again every few seconds. This spans several scrapes of the metrics. */
const REMEMBERED_MS = 120_000;

interface Difference {
  readonly text: string;
  readonly foundAtMs: number;
}

export class Differences {
  readonly #clock: Clock;
  readonly #observe: Observer;
  readonly #byPeer = new Map<string, Difference>();

  constructor(clock: Clock, observe: Observer) {
    this.#clock = clock;
    this.#observe = observe;
  }

  /** One sentence for each peer. */
  get current(): string[] {
    this.#expire();
    return Array.from(this.#byPeer.values(), ({ text }) => text);
  }

  /** Logs the first difference of a peer, which is closest to the cause. */
  note(peer: string, name: 'digests-differ' | 'histories-differ', text: string): void {
    this.#expire();
    const foundAtMs = this.#clock.nowMs();
    const known = this.#byPeer.get(peer);
    this.#byPeer.set(peer, { text: known?.text ?? text, foundAtMs });
    if (known === undefined)
      this.#observe({ kind: 'notice', name, text: `${text}. See the runbook PaxosKVReplicasDiverged` });
  }

  #expire(): void {
    const beforeMs = this.#clock.nowMs() - REMEMBERED_MS;
    for (const [peer, { foundAtMs }] of this.#byPeer) if (foundAtMs < beforeMs) this.#byPeer.delete(peer);
  }
}
