/** `kubectl paxoskv` with real shards behind a fake kubectl. */
import assert from 'node:assert/strict';
import { copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { type Said, succeeded } from '../testing/paxosctl.ts';
import { contentOf } from '../testing/plugin.ts';
import type { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { reportSlowed } from '../testing/slowed-gateway.ts';
import { demo, GET_DEMO, pod, StandInKubectl } from '../testing/stand-in-kubectl.ts';

const LIST = 'get paxosclusters.paxoskv.dev';
const SPEC = {
  replicas: 1,
  auth: { enabled: false },
  backup: { destination: { volume: { claimName: 'a' } } },
};
const SHARD_OF = { name: 'demo', shard: 1 };
const MEMBERS = [
  { shard: 0, name: 'demo', slots: '0-8191' },
  { shard: 1, name: 'demo-s1', slots: '8192-16383' },
];

interface Changes {
  readonly spec?: object;
  readonly status?: object;
}

function describeShards(kubectl: StandInKubectl, first: Changes = {}, second: Changes = {}): void {
  const status = { observedGeneration: 1, clusterId: 'a'.repeat(32) };
  const parent = {
    ...demo({ ...SPEC, shards: 2, ...first.spec }, { annotations: { 'paxoskv.dev/backup': 'new' } }),
    status: { ...status, shards: { members: MEMBERS }, ...first.status },
  };
  const child = {
    ...demo({ ...SPEC, shardOf: SHARD_OF, ...second.spec }, { name: 'demo-s1' }),
    status: { ...status, ...second.status },
  };
  kubectl.answer(GET_DEMO, parent);
  kubectl.answer('patch paxosclusters.paxoskv.dev demo', parent);
  kubectl.answer(`${GET_DEMO}-s1`, child);
  kubectl.answer(LIST, [child]);
}

function addPod(kubectl: StandInKubectl, name: string, cluster: RealCluster): void {
  const { adminPort, redisPort, clusterPort } = cluster.address(0);
  kubectl.answer(name === 'demo' ? 'get pods' : `get pods ${name}`, [pod(`${name}-0`)]);
  for (const [inPod, here] of Object.entries({ 9379: adminPort, 6379: redisPort, 5379: clusterPort }))
    kubectl.answer(`port-forward ${name}-0 :${inPod}`, `Forwarding from 127.0.0.1:${here} -> ${inPod}\n`);
}

function assertSays({ code, out, error }: Said, expected: number, message: RegExp): void {
  assert.match(out + error, message);
  assert.equal(code, expected, out + error);
}

async function restoreFiles(kubectl: StandInKubectl): Promise<void> {
  assertSays(await kubectl.run('restore copy --file a --dry-run'), 0, /"shards": ?2/);
  copyFileSync(kubectl.file('a.shard-0'), kubectl.file('b.shard-0'));
  assertSays(await kubectl.run('restore copy --file b'), 4, /b.shard-1 is missing/);
  copyFileSync(kubectl.file('a.shard-0'), kubectl.file('b.shard-1'));
  assertSays(await kubectl.run('restore copy --file b'), 4, /not a backup of shard 1/);

  const interrupted = {
    copy: { clusterId: 'b'.repeat(32), conditions: [{ type: 'ShardsReady', reason: 'JoiningShards' }] },
    'copy-s1': { conditions: [{ type: 'Progressing', reason: 'WaitingForRestore' }] },
  };
  const annotations = { 'paxoskv.dev/await-restore': 'yes' };
  for (const [name, status] of Object.entries(interrupted))
    kubectl.answer(`${LIST} ${name}`, { ...demo({}, { name, annotations }), status });
  kubectl.answer('get pods copy-s1', [pod('copy-s1-0', { state: { running: {} } })]);
  // The fake kubectl refuses the upload.
  assertSays(await kubectl.run('restore copy --file a'), 5, /copy already has its data.*sending a.shard-1/s);
  assert.match(readFileSync(kubectl.file('calls'), 'utf8'), /^exec .*copy-s1-0.copy-s1-peers\S* --shard=1$/m);
}

test('with two running shards', async (t) => {
  const kubectl = new StandInKubectl(t);
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  const split = await cluster.beginSplit();
  kubectl.secret('demo-cluster-secret', 'secret', 'PLANTED-secret');
  addPod(kubectl, 'demo', split.source.cluster);

  await t.test('status follows a split without the operator', async () => {
    describeShards(
      kubectl,
      { status: { shards: { members: MEMBERS.slice(0, 1) } } },
      { spec: { shardOf: { ...SHARD_OF, split: {} } } },
    );
    kubectl.answer('get pods demo-s1', []);
    assertSays(await kubectl.run('status demo'), 0, /1 of 1 serving, 2 desired\nSplit: .* 8192-16383 /);
    assertSays(await kubectl.run('cli demo --shard all FLUSHDB'), 4, /is being split/);
    addPod(kubectl, 'demo-s1', split.target.cluster);
    await split.runThrough('give');
    assertSays(await kubectl.run('status demo'), 1, /HandingOver in demo:/);
    await split.finish();
    kubectl.answer(LIST, []);
    assertSays(await kubectl.run('status demo'), 1, /Missing in demo-s1:/);
    describeShards(kubectl);
    assertSays(await kubectl.run('status demo-s1'), 0, /Healthy.*only shard 1/s);
  });
  const [low, high] = [cluster.keyIn(0), cluster.keyIn(1)];

  await t.test('cli takes transactions and the state of its connection to the shard of a key', async () => {
    const lines = `CLIENT SETNAME me;INCR ${low};MULTI;INCRBY ${high} 5;EXEC;CLIENT GETNAME;SELECT 1;DBSIZE;SELECT 0;GET ${low};GET ${high}`;
    const { out } = succeeded(await kubectl.run('cli demo', lines.replaceAll(';', '\n')));
    assert.equal(out.replaceAll('\n', ' '), 'OK 1 OK QUEUED 5 me OK 0 OK 1 5 ');
    assertSays(await kubectl.run('cli demo', `WATCH ${low}\nMULTI\nDEL ${high}\nEXEC`), 1, /MOVED|CROSSSLOT/);
  });

  await t.test('cli does not pass one shard off as the cluster', async () => {
    assertSays(
      await kubectl.run('cli demo', 'INFO keyspace\nFLUSHALL'),
      4,
      /only the shard of demo-0.*--shard all/s,
    );
    assert.equal(succeeded(await kubectl.run('cli demo --shard all KEYS *')).out, `${low}\n${high}\n`);
    assertSays(await kubectl.run(`cli demo-s1 GET ${low}`), 1, /only shard 1.*MOVED/s);
  });

  await t.test('shards check and status show the clients of all shards and slowed gateways', async () => {
    const client = await RespConnection.open(cluster.address(1).clusterPort);
    await client.pipeline([
      ['CLIENT', 'SETNAME', 'shop'],
      ['SINTER', 'a', 'd'],
    ]);
    client.close();
    assertSays(await kubectl.run('shards check demo'), 1, /sinter .* shop .*Remedy 1: .*of 2 replicas/s);
    await reportSlowed(t, split.source.cluster, 'node-7');
    assertSays(await kubectl.run('status demo'), 0, /Slowed: .*node-7.*spec\.routing\.pipelineOrder/);
  });

  await t.test('backup, report and switchover reach the second shard', async () => {
    assertSays(await kubectl.run('backup demo --file a'), 0, /a.shard-0: 1 key\b.*\na.shard-1: 1 key\b/);
    assertSays(await kubectl.run('restore copy --file a.shard-0'), 4, /backup of one shard/);
    assertSays(await kubectl.run('switchover demo demo-s1-0'), 0, /demo-s1-0 is already the leader/);
    kubectl.answer('logs demo-s1-0 node', '2026-03-01T10:00:00Z PLANTED-secret\n');
    assertSays(
      await kubectl.run('report demo --file r -o json'),
      0,
      /shards\/demo-s1\/replicas\/demo-s1-0\/metrics/,
    );
    assert.doesNotMatch(contentOf(kubectl.file('r')), /PLANTED/);
  });

  await t.test('restore takes the files of all shards', () => restoreFiles(kubectl));

  await t.test('a shard that is down fails status and backup, but not the keys of the other', async () => {
    kubectl.answer('get pods demo-s1', []);
    assertSays(await kubectl.run('status demo'), 1, /QuorumLost in demo-s1:/);
    assertSays(await kubectl.run('backup demo --file partial'), 4, /no replica of demo-s1/);
    assert.doesNotMatch(readdirSync(kubectl.folder).join(), /partial/);
    addPod(kubectl, 'demo-s1', split.target.cluster);
    kubectl.answer('get pods', []);
    assertSays(await kubectl.run(`cli demo GET ${high}`), 0, /^5\n$/);
  });
});

test('a command that would cover the wrong shards changes nothing', async (t) => {
  const kubectl = new StandInKubectl(t);
  describeShards(kubectl);
  for (const name of ['copy', 'copy-s1']) kubectl.answer(`${LIST} ${name}`, '');
  kubectl.answer('get persistentvolumeclaims', []);
  kubectl.answer('get persistentvolumeclaims copy-s1', [{}]);
  const cases: [string, number, RegExp][] = [
    ['hibernate on demo-s1', 4, /hibernate on demo\n/],
    ['backup demo-s1', 4, /backup demo\n/],
    ['restore copy --from demo-s1', 4, /only one shard of demo/],
    ['restore copy --from demo', 4, /volumes of an earlier cluster copy-s1/],
    ['replace demo 0', 2, /--shard N/],
    ['replace demo 0 --shard 1', 4, /no quorum.*status demo-s1/s],
    ['standby promote demo-s1 --primary-is-stopped', 4, /demo is sharded/],
    ['logs demo --shard 2', 2, /--shard/],
  ];
  for (const [line, code, message] of cases) assertSays(await kubectl.run(line), code, message);
  assert.doesNotMatch(readFileSync(kubectl.file('calls'), 'utf8'), /^(?:patch|create)/m);
});

test('hibernate, backup and logs include every shard', async (t) => {
  const kubectl = new StandInKubectl(t);
  const asleep = {
    spec: { hibernated: true },
    status: { conditions: [{ type: 'Hibernated', status: 'True' }] },
  };
  const saved = { status: { backup: { request: { id: 'new', phase: 'Completed', backup: 'b' } } } };
  for (const [command, done, message] of [
    ['hibernate on', asleep, /demo is hibernated/],
    ['backup', saved, /b of demo-s1 is complete/],
  ] as const) {
    describeShards(kubectl, done);
    assertSays(await kubectl.run(`${command} demo --timeout 1ms`), 5, /demo-s1: waiting for the operator/);
    describeShards(kubectl, done, done);
    assertSays(await kubectl.run(`${command} demo`), 0, message);
  }
  succeeded(await kubectl.run('logs demo'));
  assert.match(
    readFileSync(kubectl.file('calls'), 'utf8'),
    /=replica,paxoskv.dev\/cluster in \(demo,demo-s1\)/,
  );
});

test('shards restore requests the restore of one shard with its token, and reports the outcome', async (t) => {
  const kubectl = new StandInKubectl(t);
  const time = '2026-03-01T14:30:00Z';
  const command = `shards restore demo --shard 1 --time ${time}`;
  const showRequest = (phase: string): void => {
    const request = { annotation: `first,time=${time}`, phase, message: 'the reason' };
    describeShards(kubectl, {}, { status: { shardRestore: { token: 'first', request } } });
  };
  describeShards(kubectl);
  assertSays(await kubectl.run('shards restore demo --replace-data'), 2, /--shard/);
  assertSays(await kubectl.run('shards restore demo-s1 --time noon'), 2, /"noon", but must be a date/);
  assertSays(await kubectl.run(`${command} --replace-data`), 4, /has not offered a restore of demo-s1/);
  describeShards(kubectl, {}, { spec: { shardOf: undefined, shards: 1 } });
  assertSays(await kubectl.run(`${command} --replace-data`), 4, /demo-s1 is not a shard of demo/);
  showRequest('Restoring');
  assertSays(await kubectl.run(`${command} --no-wait`), 0, /demo-s1 will be restored/);
  showRequest('Failed');
  assertSays(await kubectl.run(command), 2, /needs a confirmation.*--replace-data/s);
  kubectl.answer('patch paxosclusters.paxoskv.dev demo-s1', {});
  assertSays(await kubectl.run(`${command} --replace-data`), 4, /the restore failed: the reason/);
});
