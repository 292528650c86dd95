/** What commands about several sorted sets take: sorted sets, and sets, whose members all have the score 1. */
import { openSet } from '../../collections/set.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import type { ScoredMember } from '../../collections/sorted/sorted-members.ts';
import type { Store } from '../../store.ts';

export interface ScoredSource {
  readonly length: number;
  readonly bytes: number;
  scoreOf(member: string): number | undefined;
  all(): Iterable<ScoredMember>;
}

/** An absent key is an empty one. Refuses the command if the value has another type. */
export function openScored(store: Store, key: string): ScoredSource {
  if (store.find(key)?.type === 'set') return openUnscored(store, key);
  const set = new SortedSet(store, key);
  return {
    length: set.length,
    bytes: set.bytes,
    scoreOf: (member) => set.scoreOf(member),
    all: () => set.between(0, set.length),
  };
}

function openUnscored(store: Store, key: string): ScoredSource {
  const set = openSet(store, key);
  return {
    length: set.length,
    bytes: set.bytes,
    scoreOf: (member) => (set.has(member) ? 1 : undefined),
    all: () => set.names().map((member) => ({ member, score: 1 })),
  };
}
