/** The `status` command shows what the replicas report, together with the operator's conditions. */
import { EXIT, type ExitCode } from '../../../node/lib/cli/exit-code.ts';
import { bytesText, type Column, tableOf } from '../../../node/lib/cli/output.ts';
import { fleetOf } from '../../src/fleet/fleet-view.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { roundedQuantity } from '../../src/resource/quantity.ts';
import { AdminPorts } from '../admin-ports.ts';
import { readCluster } from '../cluster.ts';
import { CLUSTER_NAME, type Command } from '../command.ts';
import { asFailure } from '../kubectl.ts';
import { type Health, type Overview, overviewOf } from '../overview.ts';
import { roleText } from '../pair.ts';
import { operatorPods } from '../pods.ts';

const MEANINGS: Readonly<Record<Health, readonly [ExitCode, string]>> = {
  Healthy: [EXIT.ok, 'all replicas are serving'],
  Degraded: [EXIT.ok, 'the cluster is serving, but some replicas are not'],
  NotWritable: [EXIT.ok, 'the cluster serves reads and deletes, but rejects writes that add data'],
  Hibernated: [EXIT.no, 'no pods are running, and the volumes hold all data'],
  NotBootstrapped: [EXIT.no, 'the replicas have not formed a cluster yet'],
  NoLeader: [
    EXIT.no,
    'a quorum is running but has no leader. If this persists, check port 7379 between the pods',
  ],
  QuorumLost: [
    EXIT.no,
    'reads and writes fail. Bring the pods back: no data is lost while their volumes exist',
  ],
  Unknown: [EXIT.unknown, 'too few replicas are reachable from here. The cluster may still be serving'],
};

const COLUMNS: readonly Column[] = [
  { field: 'pod' },
  { field: 'id' },
  { field: 'role' },
  { field: 'ready' },
  { field: 'applied', align: 'right' },
  { field: 'lagSlots', heading: 'LAG', align: 'right' },
  { field: 'keys', align: 'right' },
  { field: 'release' },
  { field: 'restarts', align: 'right' },
  { field: 'node' },
  { field: 'memory', align: 'right' },
  { field: 'disk', align: 'right' },
];
const CONDITION_COLUMNS: readonly Column[] = [
  { field: 'type', heading: 'CONDITION' },
  { field: 'status' },
  { field: 'reason' },
  { field: 'message' },
];

export const STATUS: Command = {
  name: 'status',
  operands: [CLUSTER_NAME],
  summary: 'Show health, usage, replicas and backups',
  notes:
    'Queries each replica directly, so it needs neither the operator nor a quorum. Exits with 0 if the cluster is serving, 1 if it is not, and 5 if that is unknown.',
  examples: ['demo', 'demo -n shop -o json'],
  options: [],
  async run({ kubectl, name, output }) {
    const cluster = await readCluster(kubectl, name);
    const [replicas, operators] = await Promise.all([
      new AdminPorts(kubectl, cluster).survey(),
      operatorPods(kubectl).catch(asFailure),
    ]);
    const overview = overviewOf(cluster, replicas, operators);
    output.result({ ...overview }, textOf(overview, cluster));
    return MEANINGS[overview.health][0];
  },
};

function textOf(overview: Overview, cluster: PaxosCluster): string {
  const conditions = fleetOf([{ ...cluster }]).flatMap((summary) => summary.conditions);
  const { name, namespace, clusterId, health, leader, voters, image, replicas } = overview;
  const recorded = health === 'Unknown' ? cluster.status.leader : undefined;
  const head = [
    `Cluster:   ${namespace}/${name}${clusterId === null ? '' : ` (${clusterId})`}`,
    `Health:    ${health}: ${MEANINGS[health][1]}`,
    ...(overview.writesRefused === null ? [] : [`Writes:    ${overview.writesRefused.message}`]),
    ...(overview.replication === null ? [] : [`Role:      ${roleText(overview.replication)}`]),
    `Leader:    ${recorded === undefined ? (leader ?? '-') : `${recorded}, as the operator last saw it`}`,
    `Voters:    ${voters.total === 0 ? '-' : `${voters.reachable} of ${voters.total} reachable (quorum: ${voters.quorum})`}`,
    `Data:      ${dataText(overview)}`,
    `Image:     ${image}`,
    `Backups:   ${backupText(overview)}`,
    `Operator:  ${operatorText(overview)}\n`,
  ];
  return [
    head.join('\n'),
    replicas.length === 0
      ? ''
      : tableOf(
          replicas.map((row) => ({
            ...row,
            memory: shareText(row.memoryBytes, row.memoryLimitBytes),
            disk: shareText(row.diskUsedBytes, row.diskTotalBytes),
          })),
          COLUMNS,
        ),
    replicas.map(({ pod, problem }) => (problem === '' ? '' : `${pod}: ${problem}\n`)).join(''),
    conditions.length === 0
      ? ''
      : tableOf(
          conditions.map((each) => ({ ...each })),
          CONDITION_COLUMNS,
        ),
  ]
    .filter((part) => part !== '')
    .join('\n');
}

function dataText({ data }: Overview): string {
  if (data === null) return '-';
  const quota = data.quotaBytes === 0 ? 'no quota' : `quota: ${roundedQuantity(data.quotaBytes)}`;
  return `${roundedQuantity(data.bytes)} (${quota})`;
}

function shareText(usedBytes: number | null, totalBytes: number | null): string | null {
  return usedBytes === null || totalBytes === null
    ? null
    : `${roundedQuantity(usedBytes)}/${roundedQuantity(totalBytes)}`;
}

function backupText({ backup }: Overview): string {
  if (backup === null) return 'none: spec.backup is not set';
  const { lastBackup, nextBackupAt, running, restorableFrom, restorableUntil } = backup;
  return [
    lastBackup === undefined ? 'none yet' : `last at ${lastBackup.time} (${bytesText(lastBackup.bytes)})`,
    running === undefined ? '' : `, in progress since ${running.startedAt}`,
    nextBackupAt === undefined ? '' : `, next at ${nextBackupAt}`,
    restorableFrom === undefined
      ? ''
      : `\nArchive:   restorable from ${restorableFrom} to at least ${restorableUntil ?? restorableFrom}`,
  ].join('');
}

function operatorText({ operator: { running, observedSpec } }: Overview): string {
  if (running === false)
    return 'no ready pod: conditions and backup times may be outdated, and failures are not repaired';
  if (!observedSpec) return 'has not seen the current spec yet';
  return running === null ? 'unknown: its pods could not be listed' : 'running';
}
