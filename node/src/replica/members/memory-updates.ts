/** Corrects the memory figures of a replica's hello after a resize, or while it has very many clients. */
import type { MemoryBudget } from '../../../lib/memory/budget.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { PeerQueryApi } from '../replica-api.ts';
import type { ClientReserve } from './client-reserve.ts';
import type { MemoryAgreement } from './memory-agreement.ts';

/** The further words are the sender's id, and its `MemoryFigures`. */
const QUERY = 'memory';

export interface Volume {
  /** The data size that the replica's disk can hold. */
  readonly quotaBytes: number;
}

export interface MemoryUpdatesOptions {
  readonly self: ReplicaId;
  readonly memory: MemoryBudget;
  readonly volume?: Volume | undefined;
  readonly clientReserve: Pick<ClientReserve, 'wantedBytes'>;
  readonly peerQueries: PeerQueryApi;
  readonly memoryAgreement: Pick<MemoryAgreement, 'note'>;
}

export class MemoryUpdates {
  readonly #options: MemoryUpdatesOptions;
  readonly #initialBytes: number;
  readonly #initialVolumeBytes: number | undefined;
  #hasChanged = false;

  constructor(options: MemoryUpdatesOptions) {
    const { memory, peerQueries, memoryAgreement } = options;
    this.#options = options;
    this.#initialBytes = memory.limitBytes;
    this.#initialVolumeBytes = options.volume?.quotaBytes;
    peerQueries.handle(QUERY, (words) => {
      const [peer = 0, scriptMemory = 0, dataMemory = 0, dataVolume = 0, clientMemory = 0] =
        words.map(Number);
      if (
        [peer, scriptMemory, dataMemory].every((each) => Number.isSafeInteger(each) && each > 0) &&
        [dataVolume, clientMemory].every(Number.isSafeInteger)
      )
        memoryAgreement.note(peer, { scriptMemory, dataMemory, dataVolume, clientMemory });
      return [];
    });
  }

  /**
   * Call this every second. The figures are repeated, because a query can be lost and a hello can be late.
   */
  review(): void {
    const { self, memory, volume, peerQueries, memoryAgreement } = this.#options;
    const clientMemory = this.#options.clientReserve.wantedBytes;
    this.#hasChanged ||=
      clientMemory > 0 ||
      memory.limitBytes !== this.#initialBytes ||
      volume?.quotaBytes !== this.#initialVolumeBytes;
    if (!this.#hasChanged) return;
    const dataVolume = volume?.quotaBytes ?? 0;
    memoryAgreement.note(self, {
      scriptMemory: memory.commandBytes,
      dataMemory: memory.dataBytes,
      dataVolume,
      clientMemory,
    });
    const words = [QUERY, self, memory.commandBytes, memory.dataBytes, dataVolume, clientMemory].map(String);
    for (const peer of peerQueries.peers) peerQueries.ask(peer, words, () => {});
  }
}
