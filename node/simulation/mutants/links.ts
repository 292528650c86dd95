/** Mutants of the links between replicas. */
import type { Mutant } from './mutant.ts';

const PEER_LINK = 'src/link/peer-link.ts';

const MUTANTS: readonly Omit<Mutant, 'subject'>[] = [
  {
    name: 'bulk connection of crossed dials not dialled again',
    file: PEER_LINK,
    replace: 'this.#bulkRedial.lost(livedMs);',
    by: 'this.#bulkRedial.lost(livedMs);\n      if (!connection.facts.dialledHere) return;',
    why: 'the late bulk connection of a discarded link cancels the dial, so a replica can never catch up',
  },
  {
    name: 'copy behind DNS waits as briefly as one with an address',
    file: 'src/process/recovery/timing-at.ts',
    replace: 'return isDomainName ?',
    by: 'return !isDomainName ?',
    why: 'a restored copy elects itself while a DNS cache hides it from the voters that were added later',
  },
  {
    name: 'silent connection kept',
    file: 'src/link/connection.ts',
    replace: 'this.#silentPings + 1 : 0;',
    by: '0 : 0;',
    why: 'a link stays up for good after its packets were lost, and carries nothing',
  },
  {
    name: 'bulk connection outlives its link',
    file: PEER_LINK,
    replace: "this.#bulk?.end('the consensus connection ended');",
    by: '',
    why: 'frames arrive from a peer that the replica considers disconnected',
  },
];

export const LINK_MUTANTS: readonly Mutant[] = MUTANTS.map((mutant) => ({ subject: 'links', ...mutant }));
