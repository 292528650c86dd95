import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Gateway } from './gateway.ts';
import { GatewayBench, PlayedApplication, PlayedReplica } from './testing/gateway-bench.ts';

/** It has the same replica id as the primary's leader. */
const STANDBY = { id: 1, cluster: 'far', role: 'standby' } as const;
const SWITCHED = { promotions: 0, handover: 1 };
const PROMOTED = { promotions: 1, handover: 0 };

function newGateway(clusterId?: string): Gateway {
  return new Gateway({
    quorumTimeoutMs: 30_000,
    bufferBytes: 3_000_000,
    clusterId,
    observe: () => undefined,
  });
}

test('a connection continues after a reclaim, a switchover and a switch back', () => {
  const bench = new GatewayBench();
  const [first, second] = bench.replicas;
  const standby = new PlayedReplica(bench.gateway, { ...STANDBY, ballot: { round: 9, replica: 1 } });
  const application = bench.connect('aabbccdd');
  first.send(1, 'A', 2);
  bench.report({ role: 'giving' });
  first.link.detach(1, 'frozen');
  bench.pass(200);
  assert.deepEqual([second.streams.size, standby.streams.size], [0, 0]);
  bench.report({ role: 'primary' });
  first.send(2, 'B', 4);

  bench.report({ role: 'giving' });
  first.link.detach(2, 'frozen');
  bench.pass(200);
  standby.report({ role: 'primary', term: SWITCHED });
  assert.equal(standby.stream(1).input, 'ccdd');
  assert.deepEqual(standby.renewals, []);
  bench.pass(50);
  assert.deepEqual(standby.renewals, [[1, [[1, 1]]]]);
  standby.send(1, 'C', 6);

  standby.report({ role: 'giving' });
  standby.link.detach(1, 'frozen');
  bench.report({ role: 'primary', term: { promotions: 0, handover: 2 } });
  bench.pass(200);
  first.send(3, 'D', 8);
  assert.deepEqual([application.output, bench.closings], ['ABCD', []]);
});

test('a connection leaves a replica that has not heard of the switchover', () => {
  const bench = new GatewayBench();
  bench.connect('aa');
  const taker = new PlayedReplica(bench.gateway, { ...STANDBY, role: 'primary', term: SWITCHED });
  bench.pass(500);
  assert.equal(taker.stream(1).input, 'aa');
});

test('a forced promotion closes the connections, and the gateway never returns to the old primary', () => {
  const bench = new GatewayBench();
  const standby = new PlayedReplica(bench.gateway, STANDBY);
  const served = bench.connect('aa');
  bench.report({ hasQuorum: false });
  const waiting = bench.connect('bb');
  standby.report({ role: 'primary', term: PROMOTED });
  assert.deepEqual([served.isClosed, waiting.isClosed, standby.stream(1).input], [true, false, 'bb']);
  standby.link.closed();
  bench.report({ hasQuorum: true, term: { promotions: 0, handover: 5 } });
  bench.pass(60_000);
  assert.equal(bench.gateway.shards.first.replicas.preferred, undefined);
});

test('the replicas of one cluster do not vouch for those of the other', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  const standby = new PlayedReplica(bench.gateway, { ...STANDBY, id: 2 });
  leader.isSilent = true;
  for (let step = 0; step < 10; step += 1) {
    standby.report({ busyPeers: [1] });
    bench.pass(100);
  }
  assert.match(leader.closeReason ?? '', /silent/);
});

test('a standby that answers first does not choose the lineage, but its term counts', () => {
  const gateway = newGateway();
  const standby = new PlayedReplica(gateway, { ...STANDBY, term: PROMOTED });
  assert.deepEqual([standby.closeReason, gateway.hasServed], [undefined, false]);
  const { link } = new PlayedReplica(gateway, { id: 1 });
  assert.ok(link.lastStatus !== undefined && gateway.isSuperseded(link.lastStatus) && !gateway.hasServed);
});

const RIVALS = {
  'an empty cluster': { cluster: 'empty', lineage: 'empty' },
  'a standby of another lineage': { ...STANDBY, lineage: 'other' },
  'a copy that was recovered by force': { cluster: 'recovered' },
  'a shard of another lineage': {
    cluster: 'shard',
    lineage: 'other',
    shard: { number: 1, slots: { first: 8192, last: 16383 }, count: 2 },
  },
};

for (const [name, rival] of Object.entries(RIVALS)) {
  test(`a starting gateway does not choose between a primary and ${name}, even if one of them goes down`, () => {
    for (const statuses of [
      [rival, {}],
      [{}, rival],
    ]) {
      const bench = new GatewayBench({ awaitsEndpoints: () => true });
      for (const replica of bench.replicas) replica.isSilent = true;
      bench.pass(1_000);
      const [first, second] = statuses.map(
        (status) => new PlayedReplica(bench.gateway, { id: 7, ...status }),
      );
      first?.link.closed();
      bench.pass(5_000);
      second?.report({});
      assert.equal(bench.gateway.hasServed, false);
      assert.match(bench.gateway.ambiguity ?? '', new RegExp(`${rival.cluster} of .*--cluster-id`));
    }
  });
}

test('a gateway starts although an endpoint never answers, and at once if it has a fixed id', () => {
  assert.ok(new GatewayBench({ awaitsEndpoints: () => true, clusterId: 'ours' }).gateway.hasServed);
  const bench = new GatewayBench({ awaitsEndpoints: () => true });
  bench.pass(3_000);
  assert.equal(bench.gateway.hasServed, false);
  bench.pass(1_000);
  assert.equal(bench.gateway.hasServed, true);
});

test('a new cluster does not replace a lost primary whose standby runs, nor if there is a second new one', () => {
  for (const other of [STANDBY, { cluster: 'restored', lineage: 'restored' }]) {
    const bench = new GatewayBench();
    bench.report({ hasQuorum: false });
    for (let seconds = 0; seconds < 40; seconds += 1) {
      bench.pass(1_000);
      for (const status of [other, RIVALS['an empty cluster']])
        assert.ok(new PlayedReplica(bench.gateway, status).link.lastStatus && !bench.gateway.isAvailable);
    }
  }
});

test('a fixed id may name the lineage or any cluster of it', () => {
  for (const id of ['ours', 'far', 'third', 'unrelated']) {
    const gateway = newGateway(id);
    const links = [STANDBY, { id: 1, cluster: 'third' }].map(
      (status) => new PlayedReplica(gateway, status).link,
    );
    assert.equal(gateway.shards.first.replicas.preferred, id === 'unrelated' ? undefined : links[1]);
  }
});

test('the id of a cluster selects it, although a recovered copy of the same lineage answers first', () => {
  const bench = new GatewayBench({ awaitsEndpoints: () => true, clusterId: 'lineage' });
  const [copy, original] = ['recovered', 'lineage'].map(
    (cluster) => new PlayedReplica(bench.gateway, { id: 1, cluster, lineage: 'lineage' }),
  );
  copy?.report({});
  assert.equal(bench.gateway.shards.first.replicas.preferred, original?.link);
});

const SHARDS = [
  { number: 0, slots: { first: 0, last: 8_191 }, count: 2 },
  { number: 1, slots: { first: 8_192, last: 16_383 }, count: 2 },
] as const;

/** The played replicas are never endpoints, and `b` is a key of shard 0. */
function twoShards(clusterId?: string) {
  const gateway = newGateway(clusterId);
  const start = (cluster: string, number: 0 | 1, hasQuorum = true): PlayedReplica =>
    new PlayedReplica(gateway, { id: 1, cluster, shard: SHARDS[number], hasQuorum }, false);
  const used = (number: 0 | 1): string | undefined =>
    gateway.shards.get(number).replicas.preferred?.lastStatus?.cluster;
  return { gateway, start, used, groups: [start('ours', 0), start('second', 1)] as const };
}

for (const number of [0, 1] as const) {
  test(`a restored shard ${number} is used at once, and the group that it has replaced never again`, () => {
    for (const clusterId of [undefined, 'ours']) {
      const { start, used, groups } = twoShards(clusterId);
      const old = used(number) ?? '';
      groups[number].report({ hasQuorum: false });
      start('leftover', number, false);
      const restored = start('restored', number);
      assert.equal(used(number), 'restored');
      restored.link.closed();
      start(old, number);
      assert.equal(used(number), undefined);
    }
  });

  test(`a copy of shard ${number} that has run beside it does not replace it`, () => {
    const { start, used, groups } = twoShards();
    start('drill', number);
    groups[number].link.closed();
    start('drill', number);
    assert.equal(used(number), undefined);
  });
}

test('a restore of shard 0 closes only the connections that have used its data', () => {
  const { gateway, start, groups } = twoShards();
  const applications = ['PING\r\n', 'GET a\r\n', 'GET b\r\n'].map((request) => {
    const application = new PlayedApplication(gateway);
    application.connection.receive(request);
    return application;
  });
  groups[0].link.closed();
  start('restored', 0);
  assert.deepEqual(
    applications.map(({ isClosed }) => isClosed),
    [false, false, true],
  );
});
