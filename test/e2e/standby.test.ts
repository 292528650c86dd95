/** A primary and its standby in two namespaces, each with its own operator and its own CA. */
import assert from 'node:assert/strict';
import type { StandbyStatus } from '../../operator/src/resource/status/standby.ts';
import { type Said, succeeded } from '../testing/paxosctl.ts';
import { scratchFolder, startIn } from '../testing/plugin.ts';
import { type Application, fromGatewayBinding, startApplication } from './testing/application.ts';
import { Cluster, conditionOf } from './testing/cluster.ts';
import { Operator } from './testing/operator.ts';
import { inNewNamespace, SMALL_SPEC, story, type World } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const WAIT_MS = 240_000;
const ARCHIVE = { volume: { claimName: 'archive' } };
const SMALL = { resources: { requests: { cpu: '10m' } } };

interface Scene extends World {
  readonly east: Cluster;
  readonly west: Cluster;
  /** Runs `kubectl paxoskv` in the namespace of the cluster. */
  readonly plugin: (cluster: Cluster, line: string, input?: string) => Promise<Said>;
}

story('a standby takes over, hands back, and is promoted by force', (world) =>
  inNewNamespace({}, async (other) => {
    await new Operator(other, 1).install();
    const folder = scratchFolder(world.context);
    const plugin = async ({ namespace }: Cluster, line: string, input?: string): Promise<Said> => {
      const command = ['kubectl', 'paxoskv', '-n', namespace.name, ...line.split(' ')];
      const started = startIn(world.context, folder, command);
      started.input.end(input);
      const said = await started.ended;
      world.log(`${line}\n${said.error}${said.out}`.trim());
      return said;
    };
    const scene = {
      ...world,
      plugin,
      east: new Cluster(world.namespace, 'demo'),
      west: new Cluster(other, 'demo'),
    };
    await createBothAtOnce(scene);
    await switchThereAndBack(scene);
    await maintainStandby(scene);
    await promoteByForce(scene);
    await reseed(scene);
    await followArchive(scene);
  }),
);

function pairedWith(peer: Cluster, more: object = {}): object {
  const host = `demo-replication.${peer.namespace.name}.svc`;
  const namespaceSelector = { matchLabels: { 'kubernetes.io/metadata.name': peer.namespace.name } };
  return {
    ...SMALL_SPEC,
    replicas: 1,
    tls: { managed: true },
    auth: { secretName: 'password' },
    users: [{ name: 'shop', rules: '~* +@all', secretName: 'password' }],
    standby: {
      ...SMALL,
      source: { endpoints: [`${host}:9379`], gatewayEndpoints: [`${host}:6379`], secretName: 'peer' },
      access: { gateways: true, from: [{ namespaceSelector }] },
      ...more,
    },
  };
}

async function reaches(cluster: Cluster, wanted: string): Promise<void> {
  await cluster.condition('StandbyReady', ({ reason }) => reason === wanted, WAIT_MS);
}

async function standbyOf(cluster: Cluster): Promise<StandbyStatus | undefined> {
  return (await cluster.read()).status?.standby;
}

function application({ namespace }: Cluster, name: string): Promise<Application> {
  const env = [fromGatewayBinding('REDIS_URL', 'uri'), fromGatewayBinding('REDIS_CA', 'ca.crt')];
  return startApplication(namespace, { name, env });
}

async function createBothAtOnce({ east, west, plugin, log }: Scene): Promise<void> {
  for (const { namespace } of [east, west])
    await namespace.must(
      'create',
      'secret',
      'generic',
      'password',
      '--from-literal=password=the-same-in-both',
    );
  await east.apply(pairedWith(west, { seed: false }));
  await west.apply({ ...pairedWith(east), replicas: 3, gateway: SMALL });
  await west.names('SeedingFailed');
  assert.match((await west.read()).status?.message ?? '', /the Secret peer does not exist/);
  await east.healthy(WAIT_MS);
  succeeded(await plugin(east, 'cli demo SET greeting hello'));
  await east.namespace.must('create', 'secret', 'generic', 'peer', '--from-literal=secret=mine');
  assert.match((await plugin(east, 'standby pair demo')).error, /the Secret peer of .* has other values/);
  await east.namespace.must('delete', 'secret', 'peer');
  succeeded(await plugin(east, 'standby pair demo'));

  await west.healthy(WAIT_MS);
  await Promise.all([reaches(east, 'Primary'), reaches(west, 'Following'), west.gatewaysReady(WAIT_MS)]);
  await west.condition('Ready', ({ status }) => status === 'True', WAIT_MS);
  assert.equal(conditionOf(await west.read(), 'Writable')?.reason, 'NotPrimary');
  const table = await west.namespace.must('get', 'paxoscluster');
  log(table);
  assert.match((await west.read()).status?.restore?.message ?? '', /is a standby of .* at slot \d+\.$/);
  assert.match(table, / Standby +<?\d+s/);
  assert.match(succeeded(await plugin(east, 'standby status demo')).out, /Primary.*\n.*Standby/);
  const { out, error } = await plugin(west, 'cli demo SET greeting lost');
  assert.match(out + error, /READONLY/);
}

async function switchThereAndBack({ east, west, plugin, log }: Scene): Promise<void> {
  const client = await application(west, 'before');
  for (const [from, to] of [
    [east, west],
    [west, east],
  ] as const) {
    await client.mark();
    succeeded(await plugin(from, 'standby switchover demo --timeout=2m'));
    const report = await client.assertExact();
    log(JSON.stringify(report));
    assert.equal(report.closedConnections, 0, 'a gateway carries its connections across a switchover');
    await Promise.all([reaches(to, 'Primary'), reaches(from, 'Following')]);
    assert.match(succeeded(await plugin(from, 'standby switchover demo')).out, /is already the primary/);
    assert.equal(succeeded(await plugin(to, 'cli demo --redis-user shop GET greeting')).out, 'hello\n');
  }
  // This is what a GitOps tool does with an annotation that is still in Git.
  const before = await standbyOf(east);
  await east.annotate({ 'paxoskv.dev/switchover': 'other' });
  await untilTrue(
    'it is ignored',
    WAIT_MS,
    async () => (await standbyOf(east))?.ignoredRequest !== undefined,
  );
  await east.annotate({ 'paxoskv.dev/switchover': before?.switchover?.request ?? '' });
  await untilTrue('it is read', WAIT_MS, async () => (await standbyOf(east))?.ignoredRequest === undefined);
  await client.assertExact();
  assert.deepEqual(await standbyOf(east), before, 'a request acts once');
  await west.namespace.killPod('before');
}

async function maintainStandby({ west, plugin, log }: Scene): Promise<void> {
  const firstId = async (): Promise<string | undefined> => (await west.read()).status?.members?.[0]?.id;
  const lost = await firstId();
  await west.namespace.must('delete', `pvc/${west.claim(0)}`, 'pod/demo-0', '--wait=false');
  await untilTrue('the seeded replica is replaced', WAIT_MS, async () => (await firstId()) !== lost);
  await west.namespace.apply({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'archive' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });
  await west.patch({ pod: { labels: { rolled: 'once' } }, backup: { ...SMALL, destination: ARCHIVE } });
  await west.healthy(WAIT_MS);
  await reaches(west, 'Following');
  log('the standby has replaced a lost volume, and has been restarted');
  succeeded(await plugin(west, 'backup demo --timeout=3m'));
}

async function promoteByForce({ east, west, plugin }: Scene): Promise<void> {
  const promote = 'standby promote demo --primary-is-stopped --timeout=3m';
  succeeded(await plugin(east, 'cli demo SET greeting goodbye'));
  const writtenMs = Date.now();
  assert.equal((await plugin(west, 'standby promote demo')).code, 2, 'it needs a confirmation');
  assert.equal((await plugin(west, promote)).code, 4, 'the primary still runs');

  succeeded(await plugin(east, 'hibernate on demo'));
  await west.names('SourceUnreachable');
  assert.equal((await standbyOf(west))?.role, 'Standby', 'a refused promotion is not repeated');
  const stoppedMs = Date.now();
  const { out } = succeeded(await plugin(west, promote));
  const { completeThrough = '' } = (await standbyOf(west)) ?? {};
  assert.ok(
    writtenMs < Date.parse(completeThrough) && Date.parse(completeThrough) < stoppedMs,
    completeThrough,
  );
  assert.ok(out.includes(completeThrough));
  await untilTrue('an event has the time', WAIT_MS, async () =>
    (await west.namespace.events('PromotedByForce')).some(({ message }) => message.includes(completeThrough)),
  );
  assert.equal(succeeded(await plugin(west, 'cli demo GET greeting')).out, 'goodbye\n');
  await application(west, 'after');
  await west.namespace.killPod('after');
}

async function reseed({ east, west, plugin }: Scene): Promise<void> {
  await east.patch({ hibernated: null });
  await reaches(east, 'Fenced');
  await east.remove();
  await east.namespace.must('delete', 'pvc', '--selector=paxoskv.dev/cluster=demo');
  await east.apply(pairedWith(west));
  await Promise.all([reaches(east, 'Following'), reaches(west, 'Primary')]);
  succeeded(await plugin(west, 'standby status demo'));
  await east.patch({ standby: { source: null } });
  await reaches(east, 'NoSource');
  assert.equal((await standbyOf(east))?.role, 'Standby', 'a change of the spec never promotes');
  await east.remove();
}

async function followArchive({ west, plugin }: Scene): Promise<void> {
  succeeded(await plugin(west, 'backup demo --timeout=3m'));
  const copy = new Cluster(west.namespace, 'copy');
  await copy.apply({ ...SMALL_SPEC, replicas: 1, standby: { ...SMALL, source: { archive: ARCHIVE } } });
  await reaches(copy, 'Following');
  succeeded(await plugin(west, 'cli demo SET greeting archived'));
  await untilTrue('the write arrives through the archive', WAIT_MS, async () => {
    return (await plugin(copy, 'cli copy', 'READONLY\nGET greeting\n')).out.includes('archived');
  });
}
