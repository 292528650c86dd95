/** `paxosctl status`: the state of every member, reachable or not. */
import { setTimeout as pause } from 'node:timers/promises';
import { divergenceAdvice } from '../../lib/admin-api/divergence.ts';
import { haltAdvice } from '../../lib/admin-api/halt.ts';
import { loadingText } from '../../lib/admin-api/loading.ts';
import type { ReplicaStatus } from '../../lib/admin-api/replica-status.ts';
import { unfinishedNote } from '../../lib/upgrade/unfinished.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import type { Column, Row } from '../../lib/cli/output.ts';
import { capacityNotes } from '../cluster/capacity-notes.ts';
import { replicationNotes } from '../cluster/replication-notes.ts';
import { noteSlowedGateways } from '../cluster/shard-notes.ts';
import { showShards } from '../cluster/shard-summary.ts';
import { type Reached, StillLoading, type Survey, survey, type Unreached } from '../client/cluster-status.ts';

const WATCH_INTERVAL_MS = 1_000;
/** Moves to the top left corner and clears everything below. */
const CLEAR_SCREEN = '\u001b[H\u001b[J';

/** A replica that lost its disk does not know its cluster. */
const NO_CLUSTER =
  'These replicas belong to no cluster. If there is one, name its other replicas with --endpoints.';

const COLUMNS: readonly Column[] = [
  { field: 'id' },
  // `stranger` is the value in JSON.
  { field: 'role', names: { stranger: 'unjoined' } },
  { field: 'leader' },
  { field: 'ballot' },
  { field: 'chosen', align: 'right' },
  { field: 'applied', align: 'right' },
  { field: 'lagSlots', heading: 'LAG', align: 'right' },
  { field: 'ready' },
  { field: 'release' },
  { field: 'version', align: 'right' },
  { field: 'endpoint' },
  { field: 'reasons' },
];

export const STATUS: Command = {
  name: 'status',
  operands: [],
  summary: 'Show the role, progress and readiness of every replica',
  notes:
    'Contacts --endpoints and discovers the other members from there. Exits with 1 if there is no leader.\n' +
    'ROLE: a "learner" does not vote. A "loading" replica is still reading its data after a restart. ' +
    'A "deposed" leader has not yet noticed that it was replaced. A ' +
    'member is "lost" if a replica with a different disk responds at its address. A "halted" replica ' +
    'cannot apply an entry of the log. A "diverged" replica has stopped because a quorum has other data.\n' +
    'LAG: how many slots (log positions) the replica is behind the leader.\n' +
    'VERSION: the cluster version that the replicas have agreed on. A note says if an upgrade is unfinished.\n' +
    'For a standby cluster, or a primary that has taken part in a switchover, further lines show the role ' +
    'of the cluster, the lag of a standby, and any problem that keeps it from following.\n' +
    'If a database other than 0 has keys, a line shows the number of keys in each database.\n' +
    'In a sharded cluster, the replicas and the exit code are those of the shard at --endpoints, and a ' +
    'second table shows all shards.',
  options: [{ name: 'watch', help: 'refresh every second until Ctrl-C' }],
  async run(invocation: Invocation): Promise<ExitCode> {
    if (!invocation.line.has('watch')) return await showOnce(invocation, '');
    const { signal, output } = invocation;
    while (!signal.aborted) {
      try {
        await showOnce(invocation, output.streams.outIsTerminal ? CLEAR_SCREEN : '');
      } catch (error) {
        // Keep watching until the cluster responds again.
        if (!(error instanceof CommandFailure) || signal.aborted) break;
        output.printError(`${error.message}\n`);
      }
      // Ctrl-C aborts the pause, and the loop condition then ends the loop.
      await pause(WATCH_INTERVAL_MS, undefined, { signal }).catch(() => undefined);
    }
    return EXIT.ok;
  },
};

async function showOnce(invocation: Invocation, before: string): Promise<ExitCode> {
  const { connections, output, signal } = invocation;
  const found = await survey(connections, signal);
  if (before !== '' && !output.json) output.streams.out(before);
  output.rows(rowsOf(found), COLUMNS);
  output.note(votersText(found));
  for (const note of replicationNotes(joinedReplicas(found)[0]?.replication)) output.note(note);
  for (const note of capacityNotes(joinedReplicas(found))) output.note(note);
  const replicas = joinedReplicas(found);
  for (const note of [databasesText(found), unfinishedNote(replicas, Date.now())])
    if (note !== undefined) output.note(note);
  const progress = found.reached.map(({ status }) => ({ ...status, name: status.id }));
  const advice = haltAdvice(progress, found.unreached.length);
  for (const note of [advice, divergenceAdvice(progress)]) if (note !== undefined) output.note(note);
  noteSlowedGateways(found, output);
  await showShards(invocation, found);
  if (found.leader !== undefined) return EXIT.ok;
  output.note('No reachable replica is the leader.');
  return EXIT.no;
}

/** The leader comes first, and then those that have applied the most. */
function joinedReplicas({ reached, leader }: Survey): ReplicaStatus[] {
  return reached
    .filter(({ status }) => status.role !== 'stranger')
    .toSorted((a, b) => Number(b === leader) - Number(a === leader) || b.status.applied - a.status.applied)
    .map(({ status }) => status);
}

function votersText({ members, reached }: Survey): string {
  const voters = members.filter(({ voter }) => voter);
  const present = voters.filter(({ id }) => reached.some(({ status }) => status.id === id));
  const halted = reached.filter(({ status }) => status.halt !== undefined).length;
  if (voters.length === 0) return NO_CLUSTER;
  const quorum = Math.floor(voters.length / 2) + 1;
  return `${present.length} of ${voters.length} voters reachable (quorum: ${quorum})${halted === 0 ? '' : `, ${halted} halted`}`;
}

/** Returns the leader's keys by database, unless only database 0 has any. */
function databasesText({ leader }: Survey): string | undefined {
  const databases = leader?.status.databases ?? [];
  if (databases.every(({ db }) => db === 0)) return undefined;
  return `Keys: ${databases.map(({ db, keys }) => `${keys} in database ${db}`).join(', ')}`;
}

export function rowsOf(found: Survey): Row[] {
  const rows = [
    ...found.reached.map((each) => reachedRow(found, each)),
    ...found.unreached.map((each) => unreachedRow(found, each)),
  ];
  return rows.toSorted((a, b) => (String(a['endpoint']) < String(b['endpoint']) ? -1 : 1));
}

function reachedRow(found: Survey, { endpoint, status }: Reached): Row {
  const { id, leader, ballot, chosen, applied, revision, keys, digest, ready, release, version } = status;
  return {
    id,
    role: stoppedRole(status) ?? roleOf(found, status.id, status.role),
    leader: leader ?? null,
    ballot,
    chosen,
    applied,
    lagSlots: lagOf(found, id) ?? null,
    ready,
    reasons: status.unreadyReasons,
    release,
    version: version ?? null,
    supports: status.supports,
    endpoint,
    cluster: status.cluster ?? null,
    voter: found.members.find((member) => member.id === id)?.voter ?? false,
    revision,
    keys,
    databases: status.databases,
    usage: status.usage,
    writesRefused: status.writesRefused ?? null,
    replication: status.replication ?? null,
    digest,
    uptimeMs: Math.round(status.uptimeMs),
    ...(status.unfinishedMigration !== undefined && { unfinishedMigration: status.unfinishedMigration }),
    ...(status.halt === undefined ? {} : { halt: status.halt }),
    ...(status.divergence === undefined ? {} : { divergence: status.divergence }),
    ...(status.slowedGateways.length > 0 && { slowedGateways: status.slowedGateways }),
  };
}

function unreachedRow(found: Survey, { endpoint, member, failure, isLost }: Unreached): Row {
  const loading = failure instanceof StillLoading ? failure.loading : undefined;
  return {
    id: member?.id ?? null,
    role: isLost ? 'lost' : 'unreachable',
    leader: null,
    ballot: null,
    chosen: null,
    applied: null,
    lagSlots: (member === undefined ? undefined : lagOf(found, member.id)) ?? null,
    ready: null,
    reasons: [failure.message.split('\n')[0]],
    release: null,
    version: null,
    endpoint,
    cluster: null,
    voter: member?.voter ?? null,
    ...(loading && { role: 'loading', reasons: [loadingText(loading)], loading }),
  };
}

/** At most one replica is shown as the leader. */
function roleOf(found: Survey, id: string, role: string): string {
  if (role === 'leader') return found.leader?.status.id === id ? 'leader' : 'deposed';
  const member = found.members.find((each) => each.id === id);
  return member?.voter === false ? 'learner' : role;
}

/** The lag as reported by the leader. */
function lagOf({ leader }: Survey, id: string): number | undefined {
  return leader?.status.members.find((member) => member.id === id)?.lagSlots;
}

function stoppedRole({ halt, divergence }: ReplicaStatus): 'halted' | 'diverged' | undefined {
  if (divergence !== undefined) return 'diverged';
  return halt === undefined ? undefined : 'halted';
}
