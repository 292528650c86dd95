/** No command on a large and full store halts a replica, or makes two replicas differ. */
import path from 'node:path';
import { test } from 'node:test';
import * as fc from '../../node/lib/testing/fast-check.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { EVICTION_POLICIES } from '../../node/src/kv/state/eviction-settings.ts';
import { VERSION } from '../../node/src/paxos/cluster-version.ts';
import { useLargeStore } from './testing/large-stores.ts';
import { loadSources, StateMachines } from './testing/state-machines.ts';

const RUNS = Number(process.env['PAXOSKV_TEST_RUNS'] ?? (THOROUGH ? 2 : 1));
const SEEDS = await fc.sample(fc.noBias(fc.nat()), { numRuns: RUNS * EVICTION_POLICIES.length });
const present = await loadSources(path.join(import.meta.dirname, '../..'));

for (const [index, seed] of SEEDS.entries()) {
  const policy = EVICTION_POLICIES[index % EVICTION_POLICIES.length] as string;
  test(`random commands on a large store at its quota: ${policy}, seed ${seed}`, () =>
    useLargeStore(new StateMachines(present, present, VERSION), policy, seed));
}
