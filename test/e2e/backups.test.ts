/** Runs the commands of `docs/kubernetes/backups.md`, with a real S3 server and a volume. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { Authority } from '../../node/lib/tls/testing/certificates.ts';
import { withoutS3 } from '../testing/s3-server.ts';
import { Cluster, inPod } from './testing/cluster.ts';
import { NO_METADATA, startS3ForPods } from './testing/s3-for-pods.ts';
import { SMALL_SPEC, story, type World } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const WAITS_MS = 180_000;
const PAGE = readFileSync(path.join(import.meta.dirname, '../../docs/kubernetes/backups.md'), 'utf8');
const CERTIFICATE = 'demo-certificate';

story('a cluster is backed up to S3 and to a volume, and restored to a moment', async (world) => {
  if (withoutS3 !== false) {
    world.context.skip(withoutS3);
    return;
  }
  const { namespace } = world;
  const authority = new Authority(world.context);
  const [s3, demo] = await Promise.all([
    startS3ForPods(world.context, authority),
    encryptedCluster(world, authority),
  ]);
  const follow = async (chapter: string, moment = ''): Promise<void> => {
    const commands = (PAGE.split(`## ${chapter}\n`)[1]?.split(/```(?:sh)?\n/)[1] ?? assert.fail(chapter))
      .replaceAll(/^kubectl /gm, `kubectl --namespace ${namespace.name} `)
      .replace(
        '"https://s3.example.com"',
        `"${s3.endpoint}", authoritySecretName: ${CERTIFICATE}, encryption: { type: AES256 }`,
      )
      .replace('2026-11-21T16:53:00Z', moment)
      .replace(
        '  bootstrap:',
        `  image: ${SMALL_SPEC.image}\n  pod: ${JSON.stringify(NO_METADATA.pod)}\n  bootstrap:`,
      );
    const { stdout } = await promisify(execFile)('sh', ['-ec', commands], {
      env: { ...process.env, ...s3.environment },
    });
    world.log(`${chapter}: ${stdout.trim().split('\n').at(-1)}`);
  };
  const podsBefore = await podIds(demo);

  await write(demo, 1, 'in the backup');
  await follow('To S3');
  const atMoment = await write(demo, 501, 'in the log');
  const moment = (await inPod(demo, 'date -u +%FT%T.%3NZ')).trim();
  const atEnd = await write(demo, 901, 'too late');
  assert.deepEqual([atMoment.length, atEnd.length], [1_500, 1_900]);
  await follow('On-demand backups');
  assert.partialDeepStrictEqual((await demo.read()).status?.backup, { backups: 2, gaps: 0 });

  await Promise.all([follow('Restoring', moment), follow('To a volume')]);
  const restored = new Cluster(namespace, 'restored');
  assert.deepEqual(await keysOf(restored), atMoment);
  await untilTrue('the volume has a backup', WAITS_MS, async () => {
    const backup = (await demo.read()).status?.backup;
    return backup?.destination === '/archive/demo' && backup.backups === 1;
  });
  await demo.patch({ backup: null });
  await namespace.must('wait', '--for=delete', 'deployment/demo-archiver', 'secret/demo-archiver');
  assert.deepEqual(await podIds(demo), podsBefore, 'spec.backup restarts no replica');
  await demo.remove();

  await namespace.must('delete', 'secret', 's3-keys');
  await Promise.all([loseFirstVolume(world, restored), restoreFromVolume(world, atEnd)]);
});

async function loseFirstVolume(world: World, cluster: Cluster): Promise<void> {
  const keys = await write(cluster, 1, 'after the restore');
  const firstId = async (): Promise<string | undefined> => (await cluster.read()).status?.members?.[0]?.id;
  const lost = await firstId();
  await world.namespace.must('delete', `pvc/${cluster.claim(0)}`, `pod/${cluster.name}-0`, '--wait=false');
  await untilTrue('the replica is replaced', WAITS_MS, async () => (await firstId()) !== lost);
  await cluster.healthy(WAITS_MS);
  assert.deepEqual(await keysOf(cluster), keys);
  world.log('the restored volume was lost, and replaced without the source');
}

async function restoreFromVolume(world: World, keys: readonly string[]): Promise<void> {
  const cluster = new Cluster(world.namespace, 'second');
  const recovery = {
    source: { volume: { claimName: 'backups', path: 'demo' } },
    time: '2020-01-01T00:00:00Z',
  };
  await cluster.apply({ ...SMALL_SPEC, replicas: 1, bootstrap: { recovery } });
  const { message } = await cluster.condition(
    'Degraded',
    ({ reason }) => reason === 'RestoreFailed',
    WAITS_MS,
  );
  world.log(message);
  await cluster.names('RestoreFailed');
  assert.match(message, /2020-01-01/);
  assert.deepEqual(await cluster.pods(), []);
  await cluster.patch({ bootstrap: { recovery: { time: null } } });
  await cluster.healthy(WAITS_MS);
  assert.deepEqual(await keysOf(cluster), keys);
  world.log('the deleted cluster is restored from the volume');
}

async function encryptedCluster(world: World, authority: Authority): Promise<Cluster> {
  const { certificate, key } = authority.issue(`DNS:*.demo-peers.${world.namespace.name}.svc`);
  const files = [`--from-file=tls.crt=${certificate}`, `--from-file=tls.key=${key}`];
  await world.namespace.must(
    'create',
    'secret',
    'generic',
    CERTIFICATE,
    ...files,
    `--from-literal=ca.crt=${authority.pem.toString()}`,
  );
  return await world.createCluster(3, { ...NO_METADATA, tls: { secretName: CERTIFICATE } });
}

async function podIds(cluster: Cluster): Promise<string[]> {
  return (await cluster.pods()).map(({ metadata }) => metadata.uid);
}

/** Sets a thousand keys, and returns all keys. */
async function write(cluster: Cluster, first: number, value: string): Promise<string[]> {
  await inPod(
    cluster,
    `seq -f '{"key":"key:%g","value":"${value}"}' ${first} ${first + 999} | paxosctl import --existing replace`,
  );
  return await keysOf(cluster);
}

/** All keys with their values. */
async function keysOf(cluster: Cluster): Promise<string[]> {
  const lines = (await inPod(cluster, 'paxosctl export')).split('\n');
  return lines.filter((line) => line.startsWith('{"key":')).toSorted();
}
