/** Mistakes in `spec.backup` are reported, and the archiver that works goes on until they are corrected. */
import assert from 'node:assert/strict';
import { Authority } from '../../node/lib/tls/testing/certificates.ts';
import { withoutS3 } from '../testing/s3-server.ts';
import type { Cluster } from './testing/cluster.ts';
import { NO_METADATA, startS3ForPods } from './testing/s3-for-pods.ts';
import { story, type World } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const WAITS_MS = 90_000;
const SCHEDULE = '0 2 * * MON-FRI';
const at = (path: string): object => ({ destination: { volume: { claimName: 'backups', path } } });

story('bad backup settings leave the working archiver alone', async (world) => {
  if (withoutS3 !== false) {
    world.context.skip(withoutS3);
    return;
  }
  const { namespace } = world;
  const authority = new Authority(world.context);
  const [server, demo] = await Promise.all([
    startS3ForPods(world.context, authority),
    world.createCluster(1, NO_METADATA),
  ]);
  const values = Object.entries({ ...server.environment, 'ca.crt': authority.pem.toString() });
  const literals = values.map(([key, value]) => `--from-literal=${key}=${value}`);
  await namespace.must('create', 'secret', 'generic', 's3', ...literals);
  const { endpoint, bucket } = server;
  const s3 = {
    endpoint,
    bucket,
    secretName: 's3',
    authoritySecretName: 's3',
    encryption: { type: 'AES256' },
  };
  await change(world, demo, { schedule: SCHEDULE, destination: { s3 } }, 'Archiving');
  const [first = ''] = await archiverPods(demo);

  for (const schedule of ['0 */48 * * *', '*/90 * * * *', '0 22-2 * * *', '0 0 31 2 *']) {
    await change(world, demo, { schedule, destination: { s3 } }, 'InvalidSchedule', schedule, SCHEDULE);
    assert.deepEqual(await archiverPods(demo), [first]);
  }
  await demo.condition('SpecValid', ({ status }) => status === 'True', WAITS_MS);
  assert.match(await namespace.must('get', 'events', '--field-selector=reason=InvalidSchedule'), /Warning/);

  const mistakes = [
    [{ s3: { ...s3, secretName: 'no-secret' } }, 'ArchiverFailing', 'no-secret'],
    [{ s3: { ...s3, bucket: 'no-bucket' } }, 'BackupFailed', 'NoSuchBucket'],
    [
      { s3: { ...s3, secretName: undefined, serviceAccountName: 'no-account' } },
      'ArchiverFailing',
      'no-account',
    ],
    [{ volume: { claimName: 'no-claim' } }, 'ArchiverFailing', 'no-claim'],
  ] as const;
  for (const [destination, reason, cause] of mistakes) {
    await change(
      world,
      demo,
      { schedule: SCHEDULE, destination },
      reason,
      cause,
      'previous archiver keeps writing',
    );
    assert.ok((await archiverPods(demo)).includes(first));
    assert.equal((await demo.read()).status?.backup?.destination, `s3://${bucket}`);
  }
  await change(world, demo, { schedule: SCHEDULE, destination: { s3 } }, 'Archiving');
  await untilTrue(
    'only the first pod is left',
    WAITS_MS,
    async () => String(await archiverPods(demo)) === first,
  );

  await change(world, demo, { destination: { s3: { ...s3, prefix: 'moved' } } }, 'Archiving');
  await untilTrue('the new archiver takes over', WAITS_MS, async () => {
    const { backup } = (await demo.read()).status ?? {};
    return backup?.destination === `s3://${bucket}/moved` && !(await archiverPods(demo)).includes(first);
  });
  await mistakesOnOneClaim(world, demo);
});

async function mistakesOnOneClaim(world: World, demo: Cluster): Promise<void> {
  await world.namespace.apply({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'backups' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });
  const takesOver = async (path: string): Promise<void> => {
    await change(world, demo, at(path), 'Archiving');
    await untilTrue(`only the archiver for ${path} is left`, WAITS_MS, async () => {
      const { backup } = (await demo.read()).status ?? {};
      return backup?.destination === `/archive/${path}` && (await archiverPods(demo)).length === 1;
    });
  };
  await takesOver('demo');
  const [first = ''] = await archiverPods(demo);
  const { clusterId, backup } = (await demo.read()).status ?? {};
  const file = `demo/${clusterId}/backups/${backup?.lastBackup?.name}.json`;
  await change(world, demo, at(file), 'ArchiverFailing', 'not a file', 'previous archiver keeps writing');
  const resources = { requests: { cpu: '1000' } };
  await change(
    world,
    demo,
    { ...at('demo'), resources },
    'ArchiverFailing',
    'Insufficient cpu',
    'previous archiver keeps writing',
  );
  assert.ok((await archiverPods(demo)).includes(first));
  await takesOver('moved');
}

/** Replaces `spec.backup`, and waits until `BackupsReady` has this reason and all of these texts. */
async function change(
  world: World,
  cluster: Cluster,
  backup: object,
  reason: string,
  ...texts: string[]
): Promise<void> {
  const patch = JSON.stringify([{ op: 'add', path: '/spec/backup', value: backup }]);
  await world.namespace.must('patch', 'paxoscluster', cluster.name, '--type=json', `--patch=${patch}`);
  const { generation } = (await cluster.read()).metadata;
  const { message } = await cluster.condition(
    'BackupsReady',
    (found) =>
      found.observedGeneration === generation &&
      found.reason === reason &&
      texts.every((text) => found.message.includes(text)),
    WAITS_MS,
  );
  await cluster.names(reason === 'Archiving' ? 'Serving' : reason);
  world.log(`${reason}: ${message}`);
}

/** Each with the number of its restarts. */
async function archiverPods({ namespace, name }: Cluster): Promise<string[]> {
  const fields = '{range .items[*]}{.metadata.name}/{.status.containerStatuses[0].restartCount} {end}';
  const selector = `--selector=paxoskv.dev/archive-of=${name}`;
  return (await namespace.must('get', 'pods', selector, `--output=jsonpath=${fields}`)).trim().split(' ');
}
