/** An input of `ZUNION` and similar commands: a sorted set, or a set whose members all have the score 1. */
import { openSet } from '../../collections/set.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import type { ScoredMember } from '../../collections/sorted/sorted-members.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';

export interface ScoredSource {
  readonly length: number;
  readonly bytes: number;
  scoreOf(member: string): number | undefined;
  all(): Iterable<ScoredMember>;
}

/** An absent key counts as empty. A key of any other type refuses the command. */
export function openScored(keyspace: Keyspace, key: string): ScoredSource {
  if (keyspace.find(key)?.type === 'set') return openUnscored(keyspace, key);
  const set = new SortedSet(keyspace, key);
  return {
    length: set.length,
    bytes: set.bytes,
    scoreOf: (member) => set.scoreOf(member),
    all: () => set.between(0, set.length),
  };
}

function openUnscored(keyspace: Keyspace, key: string): ScoredSource {
  const set = openSet(keyspace, key);
  return {
    length: set.length,
    bytes: set.bytes,
    scoreOf: (member) => (set.has(member) ? 1 : undefined),
    all: () => set.names().map((member) => ({ member, score: 1 })),
  };
}
