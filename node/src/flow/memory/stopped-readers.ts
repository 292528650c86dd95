/** Distinguishes clients that have stopped reading their replies from clients that read slowly. */
import type { TransferProgress } from '../../../lib/net/transfer-progress.ts';
import { BUFFERING_SAMPLES_MAX, SENDING_BYTES_MIN, TIMEOUTS } from './limits.ts';

export interface Reader {
  readonly transport: TransferProgress | undefined;
}

interface Sample {
  /** It changes whenever the client makes progress. */
  readonly position: string;
  readonly idleMs: number;
}

export class StoppedReaders<Client extends Reader> {
  #samples = new Map<Client, Sample>();
  /** The number of samples in which each client has made progress. */
  readonly #advances = new WeakMap<Client, number>();

  /** Returns the clients that have stopped. `elapsedMs` is the time since the previous sample. */
  sample(clients: Iterable<Client>, elapsedMs: number): Client[] {
    const before = this.#samples;
    this.#samples = new Map();
    return [...clients].filter((client) => {
      const { transport } = client;
      if (transport === undefined || transport.unsentBytes === 0) return false;
      const position = positionOf(transport);
      const last = before.get(client);
      const idleMs = last?.position === position ? last.idleMs + elapsedMs : 0;
      const advances = (this.#advances.get(client) ?? 0) + (last !== undefined && idleMs === 0 ? 1 : 0);
      this.#advances.set(client, advances);
      this.#samples.set(client, { position, idleMs });
      return (
        idleMs >= (advances > BUFFERING_SAMPLES_MAX ? TIMEOUTS.pausedReader : TIMEOUTS.stoppedReader).limitMs
      );
    });
  }

  /** Must be called when the caller stops calling `sample`. */
  clear(): void {
    this.#samples.clear();
  }
}

/** A client that is still sending a long pipeline counts as active, because it reads only afterwards. */
function positionOf(transport: TransferProgress): string {
  return `${transport.deliveryMark()} ${Math.floor(transport.receivedBytes / SENDING_BYTES_MIN)}`;
}
