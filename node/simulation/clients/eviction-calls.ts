/** The settings with which clients turn databases into caches, and back, in the middle of a run. */
import { EVICTION_POLICIES } from '../../src/kv/state/eviction-settings.ts';
import type { History } from './history.ts';
import type { Random } from '../random.ts';
import type { Call } from './session-client.ts';

/** `CONFIG SET`, and the command with which the admin port does the same. */
const SETTERS = [
  { code: 512, mode: 'SET' },
  { code: 514, mode: 'set' },
];

/** None, or room for a few keys. */
const QUOTAS = ['0', '0', '500', '1200'];
/** An empty search index takes about 5,000 bytes, and a long document adds as much again. */
const QUOTAS_WITH_INDEXES = ['0', '12000', '15000', '18000'];

export function drawEvictionSetting(random: Random, databases: readonly number[], hasIndexes: boolean): Call {
  const database = `db${random.pick(databases)}`;
  const policy = random.chance(0.25) ? 'noeviction' : random.pick(EVICTION_POLICIES);
  const setting = random.pick([
    ['maxmemory-policy', policy],
    [`${database}-maxmemory-policy`, policy],
    [`${database}-maxmemory`, random.pick(hasIndexes ? QUOTAS_WITH_INDEXES : QUOTAS)],
  ]);
  const { code, mode } = random.pick(SETTERS);
  return { code, args: [mode, ...setting] };
}

export function hasEvictionSettings({ operations }: History): boolean {
  return operations.some(({ code }) => SETTERS.some((setter) => setter.code === code));
}
