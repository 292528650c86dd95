/** Mutants of eviction, which must delete only what a policy allows, and the same keys everywhere. */
import type { Mutant } from './mutant.ts';

export const EVICTION_MUTANTS: readonly Mutant[] = [
  {
    name: 'eviction: the global policy overrides noeviction',
    file: 'src/kv/state/eviction-settings.ts',
    replace: 'return databasePolicies.get(database) ?? policy;',
    by: "const own = databasePolicies.get(database);\n  return own === undefined || own === 'noeviction' ? policy : own;",
    why: 'EvictionIsChosen: a cache evicts the jobs of a queue',
  },
  {
    name: 'eviction: every database has to make room',
    file: 'src/kv/eviction/eviction-limits.ts',
    replace: 'if (evictableKeys(state.definitions, database.storage) === 0) continue;',
    by: 'if (database.storage.records.size === 0) continue;',
    why: 'EvictionIsChosen: a database with noeviction loses keys when a cache fills the store',
  },
  {
    name: 'eviction: victims drawn from local state',
    file: 'src/kv/eviction/evictor.ts',
    replace: 'new RandomNumbers(store.state.revision)',
    by: 'new RandomNumbers(store.work.total)',
    why: 'SameState: replicas delete different keys',
  },
  {
    name: 'eviction: the leader sends no candidates',
    file: 'src/replica/eviction/eviction-proposer.ts',
    replace: 'store.usage.isActive ? this.#choose(growthBytes, work) : []',
    by: '[] as Candidate[]',
    why: 'EvictionMakesRoom: a cache under LRU or LFU stays over its quota',
  },
];
