/** The replicator that `npm start` runs for a cluster of a pair. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicationStatus } from '../../node/lib/admin-api/replication.ts';
import { ALL_SLOTS } from '../../node/lib/sharding/ownership.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import { parseLocalOptions, shardAddresses } from '../../node/local/options.ts';
import { Pairing } from '../../node/local/pairing.ts';
import { freePort } from '../../node/lib/net/free-port.ts';
import { STANDBY_STATUS } from '../../node/src/replica/testing/standby-status.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { isRunning } from '../testing/is-running.ts';

test('the replicator stops when sharding is enabled, and starts again for a later standby', async (t) => {
  const args = ['--replicas=1', `--dir=${scratchDirectory()}`, `--port-base=${await freePortBase(1)}`];
  const options = parseLocalOptions(args);
  assert.ok(typeof options !== 'string');
  const pids: string[] = [];
  const pairing = new Pairing(shardAddresses(options, 0), options, (line) => {
    pids.push(...(/(?<=^replicator started, pid )\d+/.exec(line) ?? []));
  });
  t.after(() => pairing.stop());
  const observe = (changes: Partial<ReplicationStatus>): void => {
    const replication: ReplicationStatus = {
      ...STANDBY_STATUS,
      role: 'primary',
      following: null,
      ...changes,
    };
    pairing.observe([
      {
        id: 'a',
        role: 'leader',
        leader: 'a',
        ready: true,
        unreadyReasons: [],
        version: 7,
        supports: 7,
        replication,
      },
    ]);
  };
  const peerEndpoints = [`http://127.0.0.1:${await freePort()}`];

  observe({ peerEndpoints });
  observe({ ownership: { shard: 0, slots: ALL_SLOTS, shards: [], isSweeping: false, needsJoin: false } });
  observe({ peerEndpoints });
  assert.equal(pids.length, 2);
  await eventually('the first replicator exits', () => !isRunning(Number(pids[0])));
});
