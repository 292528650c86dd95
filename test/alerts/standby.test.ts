/** A standby that is healthy, then stops, and is promoted beside its primary. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { consoleTells } from '../testing/console-tells.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { StandbyPair } from '../testing/standby.ts';
import { prometheusMissing, RealPrometheus } from './testing/real-prometheus.ts';
import { jobOf } from './testing/watched-cluster.ts';

test('a standby raises alerts only when something is wrong', { skip: prometheusMissing() }, async (t) => {
  const pair = await StandbyPair.start(t, { standbyReplicas: 3 });
  const { first, second } = pair;
  const gateway = await RealGateway.start(second.cluster, { t });
  await pair.assertSameContent();
  const prometheus = await RealPrometheus.start(t, [
    jobOf(first.cluster, 'http'),
    { ...jobOf(second.cluster, 'http'), job: 'standby-peers' },
    {
      job: 'standby-gateway',
      scheme: 'http',
      targets: [{ address: `127.0.0.1:${gateway.adminPort}`, labels: { namespace: 'shop' } }],
    },
  ]);
  await consoleTells(t, second.cluster, 0, 'healthy', 'standby');

  const { cluster: to } = await second.replication();
  await first.killReplicator();
  await first.step({ step: 'open', number: 1, to, endpoints: second.endpoints.split(',') });
  await second.step({ step: 'decline', number: 1 });
  await first.step({ step: 'give', number: 1, to });
  await prometheus.fires('PaxosKVSwitchoverStuck');
  await first.step({ step: 'reclaim', number: 1, to, reason: 'declined' });
  await prometheus.resolves('PaxosKVSwitchoverStuck');
  // This test runs no operator, and does not control the load and the disk of its machine.
  const active = (await prometheus.active()).filter(({ name }) => !/Slow|EventLoop|Disk|Operator/.test(name));
  assert.deepEqual(active, []);

  await second.killReplicator();
  await prometheus.fires('PaxosKVStandbyLagging');
  await consoleTells(t, second.cluster, 0, 'standby-lagging');
  await first.cluster.kill(0);
  second.startReplicator();
  await prometheus.fires('PaxosKVStandbyStopped');
  await consoleTells(t, second.cluster, 0, 'standby-stopped');

  await second.step({ step: 'promote', term: (await second.replication()).term });
  first.cluster.restart(0);
  await prometheus.fires('PaxosKVTwoPrimaries');
  first.startReplicator();
  await prometheus.resolves('PaxosKVTwoPrimaries', 'PaxosKVStandbyStopped', 'PaxosKVStandbyLagging');
  await consoleTells(t, first.cluster, 0, 'fenced');
});
