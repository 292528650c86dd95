/** `restore`: creates a cluster from an archive or from a local file. It never replaces data. */
import { createReadStream } from 'node:fs';
import { EXIT } from '../../../node/lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../../node/lib/cli/failure.ts';
import { InvalidInput } from '../../../node/lib/errors.ts';
import { podHost, podName } from '../../src/desired/names.ts';
import { possibleShardNames } from '../../src/desired/shard-labels.ts';
import { AWAIT_RESTORE_ANNOTATION } from '../../src/resource/annotations.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { KIND } from '../../src/resource/release.ts';
import { shardName } from '../../src/resource/spec/shards.ts';
import { type BackupFiles, backupFiles } from '../backup-files.ts';
import { clusterName, conditionOf, findCluster, patchCluster, readCluster } from '../cluster.ts';
import { CLUSTER_NAME, type Command, type Invocation } from '../command.ts';
import { asFailure, type Kubectl, outputOf } from '../kubectl.ts';
import { clusterSelector, isReady, REPLICA_CONTAINER, replicaPods, whyNotRunning } from '../pods.ts';
import { type Origin, restoredManifest } from '../restored-manifest.ts';
import { progressTowards, type Wait, WAIT_OPTIONS, waiterOf } from '../waiting.ts';
import { progressOfShards } from '../sharding/shards.ts';

/**
 * `paxosctl prepare` adopts a directory named `next` when the pod restarts, so the directory gets this name
 * only when it is complete.
 */
const RESTORE_IN_POD =
  'cd /data && rm -rf next next.unfinished && paxosctl restore - --dir next.unfinished --address "$0" "$@" && mv next.unfinished next && sync .';

export const TIME_OPTIONS: Command['options'] = [
  {
    name: 'time',
    value: 'TIME',
    help: 'point in time to restore, in RFC 3339 format (default: the end of the archive)',
  },
  {
    name: 'clock',
    value: 'NAME',
    help: 'clock to go by: archiver (a wall clock) or cluster; needed only if they differed',
  },
];

export const RESTORE: Command = {
  name: 'restore',
  operands: [CLUSTER_NAME],
  summary: 'Create a cluster from an archive or a backup file',
  notes:
    'NAME is the name of the new cluster. It copies the settings of --from or --from-manifest, except spec.backup and the Service settings. Its data comes from the archive of the original cluster, or from --file. The shards of a cluster are read from FILE.shard-0, FILE.shard-1 and so on.',
  examples: [
    'copy --from demo --time 2026-03-01T14:30:00Z',
    'demo --from-manifest demo.yaml',
    'copy --from demo --file monday.backup',
  ],
  options: [
    { name: 'from', value: 'NAME', help: 'the original PaxosCluster, which is not modified' },
    {
      name: 'from-manifest',
      value: 'FILE',
      help: 'manifest of the original, if it was deleted or is in another namespace',
    },
    ...TIME_OPTIONS,
    { name: 'backup', value: 'NAME', help: 'restore this backup from the archive, without later writes' },
    {
      name: 'cluster-id',
      value: 'ID',
      help: 'cluster to restore from the archive (default: the --from cluster, or the only one)',
    },
    { name: 'file', value: 'FILE', help: 'restore this backup file instead of the archive' },
    { name: 'tls-secret', value: 'NAME', help: 'Secret with the certificate of the new cluster' },
    { name: 'dry-run', help: 'only print the manifest of the new cluster' },
    ...WAIT_OPTIONS,
  ],
  async run(invocation) {
    const { kubectl, name, line, output } = invocation;
    const wait = waiterOf(invocation);
    const [file, time, clock, backup, clusterId, tlsSecret] = [
      'file',
      'time',
      'clock',
      'backup',
      'cluster-id',
      'tls-secret',
    ].map((option) => line.text(option));
    if ([file, time, backup].filter((each) => each !== undefined).length > 1)
      throw new CommandFailure(EXIT.usage, 'only one of --time, --backup and --file may be given');
    const { files = [], counts = [] } = file === undefined ? {} : await backupFiles(file, output);
    const origin = await originOf(invocation);
    const wanted = origin?.spec?.shards;
    const shards = counts.find((count) => count === wanted) ?? counts[0] ?? wanted;
    const manifest = restoredManifest(
      { name, origin, shards, fromFile: file !== undefined, time, clock, backup, clusterId, tlsSecret },
      Date.now(),
    );
    if ((file ?? time ?? backup ?? clusterId) === undefined) noteStaleArchive(invocation, origin);
    if (line.has('dry-run')) {
      output.value(manifest);
      return EXIT.ok;
    }
    await create(invocation, manifest, shards);
    for (const each of files) await upload(invocation, each, wait);
    const done = !line.has('no-wait');
    const message = done
      ? (await wait((cluster) => progressOfAll(invocation, cluster))).status.restore?.message
      : undefined;
    if (done && file !== undefined)
      await patchCluster(kubectl, name, { metadata: { annotations: { [AWAIT_RESTORE_ANNOTATION]: null } } });
    output.result(
      { name, done, message },
      `${name} is ${done ? 'restored and ready' : 'being restored'}${message === undefined ? '' : `: ${message}`}`,
    );
    if (origin?.spec?.backup !== undefined)
      output.note(`${name} takes no backups until you set spec.backup with a separate destination.`);
    return EXIT.ok;
  },
};

function noteStaleArchive({ output }: Invocation, origin: Origin | undefined): void {
  const archiving = origin?.status?.conditions?.find(({ type }) => type === 'BackupsReady');
  if (archiving !== undefined && archiving.status !== 'True')
    output.note(
      `the archive of ${origin?.metadata.name} may be missing the latest writes: ${archiving.message}`,
    );
}

async function originOf({ kubectl, line }: Invocation): Promise<Origin | undefined> {
  const [from, file] = [line.text('from'), line.text('from-manifest')];
  if (file === undefined) {
    if (from !== undefined) return await readCluster(kubectl, clusterName('--from', from));
    if (line.has('file')) return undefined;
    throw new CommandFailure(
      EXIT.usage,
      '--from, --from-manifest or --file must be given',
      'kubectl paxoskv restore --help',
    );
  }
  if (from !== undefined) throw new InvalidInput('--from', from, 'must not be given with --from-manifest');
  // Uses kubectl to convert the YAML to one line of JSON per object, regardless of the namespace in the file.
  const text = await kubectl
    .run([
      'patch',
      '--local',
      `--filename=${file}`,
      '--namespace=',
      '--type=merge',
      '--patch={}',
      '--output=jsonpath={@}{"\\n"}',
    ])
    .catch(asFailure);
  if (text instanceof CommandFailure)
    throw new InvalidInput('--from-manifest', file, `must be a manifest (${text.message})`);
  const clusters = text
    .split('\n')
    .filter((each) => each !== '')
    .map((each) => JSON.parse(each) as Origin & { kind: string })
    .filter(({ kind }) => kind === KIND);
  if (clusters.length !== 1)
    throw new InvalidInput('--from-manifest', file, `must contain exactly one ${KIND}`);
  return clusters[0];
}

/** Creates the cluster, or reuses a cluster that an interrupted restore left waiting for its file. */
async function create({ kubectl, name, line }: Invocation, manifest: object, shards = 1): Promise<void> {
  const existing = await findCluster(kubectl, name);
  if (existing !== undefined) {
    const isWaiting = line.has('file') && AWAIT_RESTORE_ANNOTATION in existing.metadata.annotations;
    const lacksShards = shards > 1 && conditionOf(existing, 'ShardsReady')?.reason === 'JoiningShards';
    if (isWaiting && (lacksShards || !(await hasData(kubectl, existing)))) return;
    throw nameInUse(name);
  }
  for (const shard of possibleShardNames(name).slice(0, shards)) {
    if (shard !== name && (await findCluster(kubectl, shard)) !== undefined) throw nameInUse(shard);
    if ((await kubectl.list('persistentvolumeclaims', clusterSelector(shard))).length > 0)
      throw refused(
        `volumes of an earlier cluster ${shard} still exist, and a restore never replaces data`,
        `choose another name, or list the volumes: ${kubectl.suggest('get', 'pvc', clusterSelector(shard))}`,
      );
  }
  // Validation is strict, because an older CRD would drop spec.bootstrap and the cluster would start empty.
  await kubectl.run(['create', '--validate=strict', '--filename=-'], manifest);
}

/** If the operator is down, the status does not show that the restored replica is already serving clients. */
async function hasData(kubectl: Kubectl, { metadata, status }: PaxosCluster): Promise<boolean> {
  return status.clusterId !== undefined || (await replicaPods(kubectl, metadata.name)).some(isReady);
}

function nameInUse(name: string): CommandFailure {
  return refused(
    `the PaxosCluster ${name} already exists, and a restore never replaces data`,
    'choose another name',
  );
}

function awaitsFile(cluster: PaxosCluster): boolean {
  return (
    cluster.status.clusterId === undefined &&
    conditionOf(cluster, 'Progressing')?.reason === 'WaitingForRestore'
  );
}

async function upload(
  { kubectl, name, output }: Invocation,
  { path: file, shard }: BackupFiles['files'][number],
  wait: Wait,
): Promise<void> {
  const own = shardName(name, shard ?? 0);
  const first = podName(own, 0);
  try {
    const existing = shard === undefined ? undefined : await findCluster(kubectl, own);
    if (existing !== undefined && (await hasData(kubectl, existing))) {
      output.note(`${own} already has its data`);
      return;
    }
    const { metadata } = await wait(async (whole) => {
      // The operator creates a shard when one that is running names it.
      const cluster = own === name ? whole : await findCluster(kubectl, own);
      if (cluster === undefined || !awaitsFile(cluster)) return 'waiting for the operator';
      const pod = (await replicaPods(kubectl, own)).find((each) => each.metadata.name === first);
      const why = pod === undefined ? 'it does not exist yet' : whyNotRunning(pod);
      return why === undefined ? undefined : `waiting for ${first}: ${why}`;
    });
    output.note(`sending ${file} to ${first}`);
    const inPod = ['sh', '-c', RESTORE_IN_POD, podHost(first, own, metadata.namespace)];
    if (shard !== undefined) inPod.push(`--shard=${shard}`);
    await outputOf(
      kubectl.start(
        ['exec', first, '--stdin', `--container=${REPLICA_CONTAINER}`, '--', ...inPod],
        createReadStream(file),
      ),
    );
    await kubectl.run(['delete', 'pod', first]);
  } catch (cause) {
    throw new CommandFailure(
      EXIT.unknown,
      asFailure(cause).message,
      `repeat the command: ${name} exists and is waiting for its data`,
      { cause },
    );
  }
}

async function progressOfAll({ kubectl }: Invocation, parent: PaxosCluster): Promise<string | undefined> {
  const pending = await progressOfShards(kubectl, parent, (cluster, { isNew }) =>
    isNew ? undefined : progressOf(kubectl, cluster),
  );
  return pending ?? (parent.spec.shards === undefined ? undefined : progressTowards(parent, 'ShardsReady'));
}

function progressOf(kubectl: Kubectl, cluster: PaxosCluster): string | undefined {
  const {
    metadata: { name },
    status: { restore },
  } = cluster;
  if (restore?.phase === 'Failed')
    throw new CommandFailure(
      EXIT.unknown,
      `the restore failed, and the operator will retry it: ${restore.message}`,
      kubectl.suggestStatus(name),
    );
  if (restore?.phase === 'Skipped')
    throw new CommandFailure(EXIT.no, `nothing was restored: ${restore.message}`);
  return awaitsFile(cluster) ? 'waiting for the restored replica' : progressTowards(cluster, 'MembersReady');
}
