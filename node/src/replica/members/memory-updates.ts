/** Corrects the memory figures of a replica's hello after its container or its volume has been resized. */
import type { MemoryBudget } from '../../../lib/memory/budget.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { PeerQueryApi } from '../replica-api.ts';
import type { MemoryAgreement } from './memory-agreement.ts';

/** The further words are the sender's id, its `scriptMemory`, its `dataMemory` and its `dataVolume`. */
const QUERY = 'memory';

export interface Volume {
  /** The data size that the replica's disk can hold. */
  readonly quotaBytes: number;
}

export interface MemoryUpdatesOptions {
  readonly self: ReplicaId;
  readonly memory: MemoryBudget;
  readonly volume?: Volume | undefined;
  readonly peerQueries: PeerQueryApi;
  readonly memoryAgreement: Pick<MemoryAgreement, 'note'>;
}

export class MemoryUpdates {
  readonly #options: MemoryUpdatesOptions;
  readonly #initialBytes: number;
  readonly #initialVolumeBytes: number | undefined;
  #wasResized = false;

  constructor(options: MemoryUpdatesOptions) {
    const { memory, peerQueries, memoryAgreement } = options;
    this.#options = options;
    this.#initialBytes = memory.limitBytes;
    this.#initialVolumeBytes = options.volume?.quotaBytes;
    peerQueries.handle(QUERY, (words) => {
      const [peer = 0, scriptMemory = 0, dataMemory = 0, dataVolume = 0] = words.map(Number);
      if (
        [peer, scriptMemory, dataMemory].every((each) => Number.isSafeInteger(each) && each > 0) &&
        Number.isSafeInteger(dataVolume)
      )
        memoryAgreement.note(peer, { scriptMemory, dataMemory, dataVolume });
      return [];
    });
  }

  /**
   * Call this every second. The figures are repeated, because a query can be lost and a hello can be late.
   */
  review(): void {
    const { self, memory, volume, peerQueries, memoryAgreement } = this.#options;
    this.#wasResized ||=
      memory.limitBytes !== this.#initialBytes || volume?.quotaBytes !== this.#initialVolumeBytes;
    if (!this.#wasResized) return;
    const dataVolume = volume?.quotaBytes ?? 0;
    memoryAgreement.note(self, {
      scriptMemory: memory.commandBytes,
      dataMemory: memory.dataBytes,
      dataVolume,
    });
    const words = [QUERY, self, memory.commandBytes, memory.dataBytes, dataVolume].map(String);
    for (const peer of peerQueries.peers) peerQueries.ask(peer, words, () => {});
  }
}
