/** `paxosctl shards status`, `check`, `enable` and `disable`. */
import { hostAndPort } from '../../lib/addresses.ts';
import { CALLERS_ROUTE, parseShardCallers, type ShardCaller } from '../../lib/admin-api/shard-callers.ts';
import { mergeFindings } from '../../lib/admin-api/sharding-findings.ts';
import { parseShardsOverview } from '../../lib/admin-api/shards-responses.ts';
import { shardOf, type ShardView } from '../../lib/admin-api/shards.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { refused } from '../../lib/cli/failure.ts';
import { bytesText, type Column, type Row } from '../../lib/cli/output.ts';
import { isFenced } from '../../lib/admin-api/replication.ts';
import { rangeText } from '../../lib/sharding/ownership.ts';
import { slowedGatewaysOf, slowedNote } from '../../lib/sharding/slowed-gateways.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { replicationOf } from '../cluster/cluster-shards.ts';
import { type Survey, survey } from '../client/cluster-status.ts';
import { fencedNote, givenText } from '../cluster/shard-notes.ts';
import { attempt } from '../replication/attempt.ts';
import { ClusterLink, jsonOf } from '../replication/cluster-link.ts';
import { collectFindings } from '../sharding/collect-findings.ts';
import {
  CHECK_NOTES,
  CHECK_SUMMARY,
  findingsText,
  notBeforeMsOf,
  printFindings,
  SINCE_OPTION,
} from '../sharding/findings-report.ts';
import { clientOf, enableSharding, readGroup, requireStep } from '../sharding/shard-groups.ts';

const COLUMNS: readonly Column[] = [
  { field: 'shard' },
  { field: 'slots', heading: 'HASH SLOTS' },
  { field: 'state' },
  { field: 'leader' },
  { field: 'voters' },
  { field: 'keys', align: 'right' },
  { field: 'data', align: 'right' },
];

export const SHARDS_STATUS: Command = {
  name: 'shards status',
  operands: [],
  summary: 'Show the shards, their hash slots and the progress of a split',
  notes: '--endpoints may name any shard. Exits with 1 if a shard does not serve, or is fenced.',
  options: [],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { connections, output, signal } = invocation;
    const found = await survey(connections, signal);
    if ((replicationOf(found)?.ownership ?? null) === null) {
      output.result({ shards: [] }, 'The cluster is not sharded.');
      return EXIT.ok;
    }
    const { shards } = await new ClusterLink(connections).ask({
      path: '/v1/shards',
      signal,
      parse: (answer) => jsonOf(answer, parseShardsOverview),
    });
    const fenced = await fencedCallers(found, shards, invocation);
    const slowedGateways = await slowedGatewaysAt(found, shards, invocation);
    if (output.json)
      output.value({
        shards,
        ...(fenced.length > 0 && { fenced }),
        ...(slowedGateways.length > 0 && { slowedGateways }),
      });
    else {
      output.rows(shards.map(rowOf), COLUMNS);
      for (const shard of shards) output.print(output.advice(await splitText(shard, invocation)));
      for (const { shard } of shards.filter(({ report }) => isFenced(report?.replication)))
        output.print(`${output.advice(fencedNote(shard))}\n`);
      for (const { shard, cluster, host } of fenced)
        output.print(`${output.advice(fencedNote(shard))} It is cluster ${cluster}, and runs at ${host}.\n`);
      if (slowedGateways.length > 0) output.print(`${slowedNote(slowedGateways)}\n`);
    }
    const isWell = fenced.length === 0 && shards.every((shard) => problemOf(shard) === undefined);
    return isWell ? EXIT.ok : EXIT.no;
  },
};

export const SHARDS_CHECK: Command = {
  name: 'shards check',
  operands: [],
  summary: CHECK_SUMMARY,
  notes: CHECK_NOTES,
  options: [SINCE_OPTION],
  async run({ connections, line, output, signal }: Invocation): Promise<ExitCode> {
    const notBeforeMs = notBeforeMsOf(line);
    const answers = await collectFindings(connections, await survey(connections, signal), signal);
    return printFindings(mergeFindings(answers, notBeforeMs), output);
  },
};

export const SHARDS_ENABLE: Command = {
  name: 'shards enable',
  operands: [],
  summary: 'Make the cluster shard 0 of a sharded cluster, without moving data',
  notes:
    'From then on, database 0 is served only on the cluster port and through gateways, and each request must stay within one hash slot. Run paxosctl shards check first: this command only warns of its findings. Until the first split, paxosctl shards disable undoes this. A cluster with a standby or a live import is refused.',
  options: [],
  async run({ connections, output, signal }: Invocation): Promise<ExitCode> {
    const found = await survey(connections, signal);
    const group = await readGroup(connections, signal);
    const changed = group.status.ownership === null;
    const endpoints = found.members.map(({ addresses }) => hostAndPort(addresses.host, addresses.adminPort));
    if (changed) {
      const checked = mergeFindings(await collectFindings(connections, found, signal));
      await enableSharding(group, endpoints, signal);
      if (checked.findings.length + checked.missing.length > 0)
        output.warn(
          `sharding may affect the applications, and paxosctl shards disable undoes it:\n${findingsText(checked)}`,
        );
    }
    const text = changed
      ? 'The cluster is now shard 0. Check your applications, and then add shards with paxosctl shards split.'
      : 'The cluster is already sharded.';
    output.result({ sharded: true, changed }, output.advice(text));
    return EXIT.ok;
  },
};

export const SHARDS_DISABLE: Command = {
  name: 'shards disable',
  operands: [],
  summary: 'Undo shards enable, if the cluster has not been split',
  options: [],
  async run({ connections, output, signal }: Invocation): Promise<ExitCode> {
    const group = await readGroup(connections, signal);
    const count = group.status.ownership?.shards.length ?? 0;
    if (count > 1)
      throw refused(
        `the cluster has ${count} shards, and shards cannot be merged`,
        'stop the writers, and copy the data into a new cluster with paxosctl export and import',
      );
    const changed = count === 1;
    if (changed) await requireStep(group, { step: 'disable' }, ({ ownership }) => ownership === null, signal);
    output.result({ sharded: false, changed }, `The cluster is ${changed ? 'no longer' : 'not'} sharded.`);
    return EXIT.ok;
  },
};

/** Returns the fenced shards that are missing from the map, but still poll these replicas. */
async function fencedCallers(
  { reached }: Survey,
  shards: readonly ShardView[],
  { connections, signal }: Invocation,
): Promise<ShardCaller[]> {
  const { results } = await new ClusterLink(connections).askAll(
    { path: CALLERS_ROUTE, signal, parse: (answer) => jsonOf(answer, parseShardCallers) },
    reached.map(({ endpoint }) => endpoint),
  );
  const mapped = new Set(shards.map(({ report }) => report?.replication.cluster));
  const fenced = results
    .flatMap(({ callers }) => callers)
    .filter((caller) => caller.isFenced && !mapped.has(caller.cluster));
  return [...new Map(fenced.map((caller) => [caller.cluster, caller])).values()];
}

/** Gateways report to shard 0. If that is down, the table already says so. */
async function slowedGatewaysAt(
  found: Survey,
  shards: readonly ShardView[],
  { connections, signal }: Invocation,
): Promise<string[]> {
  const first = shards.find(({ shard }) => shard === 0);
  const isElsewhere = shardOf(replicationOf(found)) !== 0 && first?.isReachable === true;
  const group = isElsewhere
    ? await attempt(survey(connections.withEndpoints(first.endpoints), signal))
    : found;
  return group instanceof Error ? [] : slowedGatewaysOf(group.reached.map(({ status }) => status));
}

function problemOf({ report, isReachable }: ShardView): string | undefined {
  if (report === null || !isReachable) return 'unreachable';
  if (!report.hasQuorum) return 'no quorum';
  if (isFenced(report.replication)) return 'fenced';
  if (report.replication.ownership?.needsJoin === true) return 'needs shards join';
  return report.replication.target === null ? undefined : 'taking over';
}

function rowOf(view: ShardView): Row {
  const { shard, slots, report } = view;
  const isSweeping = report?.replication.ownership?.isSweeping === true;
  const state = problemOf(view) ?? (isSweeping ? 'serving, deleting moved keys' : 'serving');
  const row = { shard, slots: rangeText(slots), state };
  if (report === null || !view.isReachable) return row;
  const leader = report.members.find(({ id }) => id === report.leader);
  const voters = report.members.filter(({ isVoter }) => isVoter);
  return {
    ...row,
    leader: leader && hostAndPort(leader.host, leader.adminPort),
    voters: `${voters.filter(({ isHealthy }) => isHealthy).length}/${voters.length}`,
    keys: report.keys,
    data: bytesText(report.dataBytes),
  };
}

/** Returns a line about a split that is in progress or has failed, or else nothing. */
async function splitText({ shard, report }: ShardView, { connections, signal }: Invocation): Promise<string> {
  const { cluster, handover } = report?.replication ?? {};
  const { split = null, phase, reason, from, number } = handover ?? {};
  if (split === null || phase === 'completed' || from !== cluster) return '';
  const what = `The split of the hash slots ${rangeText(split.slots)} from shard ${shard} to shard ${split.shard}`;
  if (phase !== 'open' && phase !== 'given') return `${what} was given up, because ${reason}.\n`;
  const target = await attempt(clientOf(connections.withEndpoints(split.endpoints), signal).status());
  const stranded = phase === 'given' ? `${givenText(shard, split)}\n` : '';
  if (target instanceof Error) return `${what} waits for the new shard: ${target.message}\n${stranded}`;
  if (phase === 'given') return `${what} is being handed over.\n${stranded}`;
  if (target.following === null || target.target?.number !== number)
    return `${what} waits, because the cluster at ${split.endpoints.join(',')} was not seeded for it.\n`;
  const progress = target.problem?.detail ?? `the new shard lags by ${Math.round(target.following.lagMs)} ms`;
  return `${what} is in progress: ${progress}.\n`;
}
