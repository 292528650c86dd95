/** Corrects the memory figures of a replica's hello after its container has been resized. */
import type { MemoryBudget } from '../../../lib/memory/budget.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { PeerQueryApi } from '../replica-api.ts';
import type { MemoryAgreement } from './memory-agreement.ts';

/** The further words are the sender's id, its `scriptMemory` and its `dataMemory`. */
const QUERY = 'memory';

export interface MemoryUpdatesOptions {
  readonly self: ReplicaId;
  readonly memory: MemoryBudget;
  readonly peerQueries: PeerQueryApi;
  readonly memoryAgreement: Pick<MemoryAgreement, 'note'>;
}

export class MemoryUpdates {
  readonly #options: MemoryUpdatesOptions;
  readonly #initialBytes: number;
  #wasResized = false;

  constructor(options: MemoryUpdatesOptions) {
    const { memory, peerQueries, memoryAgreement } = options;
    this.#options = options;
    this.#initialBytes = memory.limitBytes;
    peerQueries.handle(QUERY, (words) => {
      const [peer = 0, scriptMemory = 0, dataMemory = 0] = words.map(Number);
      if ([peer, scriptMemory, dataMemory].every((each) => Number.isSafeInteger(each) && each > 0))
        memoryAgreement.note(peer, { scriptMemory, dataMemory });
      return [];
    });
  }

  /**
   * Call this every second. The figures are repeated, because a query can be lost and a hello can be late.
   */
  review(): void {
    const { self, memory, peerQueries, memoryAgreement } = this.#options;
    this.#wasResized ||= memory.limitBytes !== this.#initialBytes;
    if (!this.#wasResized) return;
    memoryAgreement.note(self, { scriptMemory: memory.commandBytes, dataMemory: memory.dataBytes });
    const words = [QUERY, self, memory.commandBytes, memory.dataBytes].map(String);
    for (const peer of peerQueries.peers) peerQueries.ask(peer, words, () => {});
  }
}
