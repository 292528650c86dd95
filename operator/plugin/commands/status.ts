/** The `status` command shows what the replicas report, together with the operator's conditions. */
import { EXIT, type ExitCode } from '../../../node/lib/cli/exit-code.ts';
import { bytesText, type Column, tableOf } from '../../../node/lib/cli/output.ts';
import { PIPELINE_ORDER_FIELD, slowedNote } from '../../../node/lib/sharding/slowed-gateways.ts';
import { fleetOf, type ShownCondition } from '../../src/fleet/fleet-view.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { roundedQuantity } from '../../src/resource/quantity.ts';
import { AdminPorts } from '../admin-ports.ts';
import { readCluster } from '../cluster.ts';
import { CLUSTER_NAME, type Command, type Invocation } from '../command.ts';
import { asFailure } from '../kubectl.ts';
import { type Health, type Overview, overviewOf } from '../overview.ts';
import { roleText } from '../pair.ts';
import { operatorPods } from '../pods.ts';
import { surveyShards } from '../sharding/shard-survey.ts';
import { type ShardsOverview, shardsOverviewOf } from '../sharding/shards-overview.ts';
import { noteSingleShard } from '../sharding/shards.ts';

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
  NotJoined: [
    EXIT.no,
    'after a restore or a recovery, a shard serves no hash slot until the operator has reached all shards',
  ],
  HandingOver: [
    EXIT.no,
    'a split has not finished, and its hash slots may be unavailable. If this persists, check the new shard and its replicators',
  ],
  Missing: [
    EXIT.no,
    'the PaxosCluster of a shard does not exist. The operator creates it again from its volumes',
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
const SHARD_COLUMNS: readonly Column[] = [
  { field: 'shard' },
  { field: 'name' },
  { field: 'health' },
  { field: 'slots' },
  { field: 'leader' },
  { field: 'voters' },
  { field: 'keys', align: 'right' },
  { field: 'changesPerSecond', heading: 'CHANGES/S', align: 'right' },
  { field: 'data' },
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
    'Queries each replica directly, so it needs neither the operator nor a quorum. Exits with 0 if the cluster is serving, 1 if it is not, and 5 if that is unknown. A sharded cluster is serving only if all its shards are.',
  examples: ['demo', 'demo -n shop -o json'],
  options: [],
  async run(invocation) {
    const { kubectl, name, output } = invocation;
    const cluster = await readCluster(kubectl, name);
    if (cluster.spec.shards !== undefined) return await showShards(invocation, cluster);
    noteSingleShard(invocation, cluster);
    const [replicas, operators] = await Promise.all([
      new AdminPorts(kubectl, cluster).survey(),
      operatorPods(kubectl).catch(asFailure),
    ]);
    const overview = overviewOf(cluster, replicas, operators);
    output.result({ ...overview }, textOf(overview, cluster));
    return MEANINGS[overview.health][0];
  },
};

async function showShards({ kubectl, output }: Invocation, parent: PaxosCluster): Promise<ExitCode> {
  const [surveyed, operators] = await Promise.all([
    surveyShards(kubectl, parent),
    operatorPods(kubectl).catch(asFailure),
  ]);
  const overview = {
    ...overviewOf(parent, surveyed[0]?.replicas ?? [], operators),
    ...shardsOverviewOf(parent, surveyed, operators),
  };
  const rows = overview.shards.map((each) => ({
    ...each,
    health: each.isNew ? `${each.health} (new)` : each.health,
    leader: each.leader ?? null,
    voters: each.voters === undefined ? null : `${each.voters.reachable}/${each.voters.total}`,
    data: dataText(each),
  }));
  const conditions = surveyed.flatMap(({ name, cluster }) =>
    (cluster === undefined ? [] : conditionsOf(cluster)).map((each) => ({
      ...each,
      type: `${name}: ${each.type}`,
    })),
  );
  const replicas = overview.shards.flatMap((each) => each.replicas ?? []);
  output.result(
    overview,
    withDetails([shardedHead(overview, parent), tableOf(rows, SHARD_COLUMNS)], replicas, conditions),
  );
  return MEANINGS[overview.health][0];
}

function shardedHead(overview: Overview & ShardsOverview, { spec, status }: PaxosCluster): string {
  const { namespace, health, hotShards, slowedGateways, image, backup } = overview;
  const owners = overview.shards.filter(({ isNew }) => !isNew);
  const worst = owners.filter((each) => each.health === health).map(({ name }) => name);
  const serving = owners.filter((each) => MEANINGS[each.health][0] === EXIT.ok).length;
  const failure = status.shards?.lastFailure;
  return [
    `Cluster:   ${namespace}/${overview.name}`,
    `Health:    ${health}${worst.length === owners.length ? '' : ` in ${worst.join(', ')}`}: ${MEANINGS[health][1]}`,
    `Shards:    ${serving} of ${owners.length} serving${owners.length === spec.shards ? '' : `, ${spec.shards} desired`}`,
    ...owners.flatMap(({ name, writesRefused }) =>
      writesRefused ? `Writes:    ${name}: ${writesRefused.message}` : [],
    ),
    ...owners.flatMap(({ shard, split }) =>
      split
        ? `Split:     the hash slots ${split.slots} are moving from shard ${shard} to shard ${split.target}`
        : [],
    ),
    ...(failure === undefined ? [] : [`Split:     the last attempt was aborted: ${failure}`]),
    ...hotShards.map((name) => `Hot:       ${name} gets many more writes than the other shards`),
    ...(slowedGateways.length === 0
      ? []
      : [`Slowed:    ${slowedNote(slowedGateways, PIPELINE_ORDER_FIELD)}`]),
    `Image:     ${image}`,
    ...(backup === null
      ? [`Backups:   ${backupText(overview)}`]
      : owners.map((each) => `Backups:   ${each.name}: ${backupText(each)}`)),
    `Operator:  ${operatorText(overview)}\n`,
  ].join('\n');
}

function textOf(overview: Overview, cluster: PaxosCluster): string {
  const { name, namespace, clusterId, health, leader, voters, image, replicas } = overview;
  const recorded = health === 'Unknown' ? cluster.status.leader : undefined;
  const head = [
    `Cluster:   ${namespace}/${name}${clusterId === null ? '' : ` (${clusterId})`}`,
    `Health:    ${health}: ${MEANINGS[health][1]}`,
    ...(overview.writesRefused === null ? [] : [`Writes:    ${overview.writesRefused.message}`]),
    ...(overview.unfinishedMigration === undefined ? [] : [`Writes:    ${overview.unfinishedMigration}`]),
    ...(overview.replication === null ? [] : [`Role:      ${roleText(overview.replication)}`]),
    `Leader:    ${recorded === undefined ? (leader ?? '-') : `${recorded}, as the operator last saw it`}`,
    `Voters:    ${voters.total === 0 ? '-' : `${voters.reachable} of ${voters.total} reachable (quorum: ${voters.quorum})`}`,
    `Data:      ${dataText(overview)}`,
    `Image:     ${image}`,
    `Backups:   ${backupText(overview)}`,
    `Operator:  ${operatorText(overview)}\n`,
  ];
  return withDetails([head.join('\n')], replicas, conditionsOf(cluster));
}

function conditionsOf(cluster: PaxosCluster): ShownCondition[] {
  return fleetOf([{ ...cluster }]).flatMap((summary) => summary.conditions);
}

function withDetails(
  parts: readonly string[],
  replicas: Overview['replicas'],
  conditions: readonly ShownCondition[],
): string {
  return [
    ...parts,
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

function dataText({ data = null }: Partial<Overview>): string {
  if (data === null) return '-';
  const quota = data.quotaBytes === 0 ? 'no quota' : `quota: ${roundedQuantity(data.quotaBytes)}`;
  return `${roundedQuantity(data.bytes)} (${quota})`;
}

function shareText(usedBytes: number | null, totalBytes: number | null): string | null {
  return usedBytes === null || totalBytes === null
    ? null
    : `${roundedQuantity(usedBytes)}/${roundedQuantity(totalBytes)}`;
}

function backupText({ backup = {} }: Partial<Overview>): string {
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
