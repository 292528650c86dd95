/** `paxosctl promote` makes a standby the primary after the loss of the old one. */
import { type ReplicationStatus, termText } from '../../lib/admin-api/replication.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, isExpected, refused, throwIfInterrupted } from '../../lib/cli/failure.ts';
import { type Output, timeText } from '../../lib/cli/output.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { isPermanent } from '../../src/replication/problems.ts';
import type { Destination } from '../archive/destination.ts';
import { markPromotion } from '../archive/promotion-markers.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { isRefusal } from '../client/problem.ts';
import { ArchivedLog } from '../replication/archived-log.ts';
import { attempt, throughElection } from '../replication/attempt.ts';
import { causeOf, failureText } from '../replication/cannot-follow.ts';
import { ClusterLink } from '../replication/cluster-link.ts';
import { PEER_OPTIONS, peerArchive, peerConnections } from '../replication/peer-options.ts';
import { replay } from '../replication/replay.ts';
import { ReplicationClient } from '../replication/replication-client.ts';
import { requireNoPrimary, requireQuietArchive } from '../replication/stopped-primary.ts';
import { requireUnsharded } from '../sharding/require-unsharded.ts';

export const PROMOTE: Command = {
  name: 'promote',
  operands: [],
  summary: 'Force the standby at --endpoints to become the primary',
  notes:
    'Loses the writes that have not reached the standby or the archive, and prints the time up to which the data is complete. It refuses while the old primary responds at --primary or at an address that the standby has recorded, or while its archive grows, but it cannot detect a primary that is only cut off. The old primary can return only as a newly seeded standby. The command is safe to repeat. If the primary still works, use switchover instead.',
  options: [
    {
      name: 'primary-is-stopped',
      help: 'confirm that the old primary is stopped and will stay so (required)',
    },
    { name: 'cluster-id', value: 'ID', help: 'refuse unless the standby has this cluster ID' },
    { name: 'term', value: 'P.H', help: 'refuse unless the standby has seen P promotions and handover H' },
    ...PEER_OPTIONS,
    {
      name: 'ignore-recorded',
      help: 'look for the old primary only at --primary, not at the addresses that the standby has recorded',
    },
    {
      name: 'archive-quiet',
      value: 'TIME',
      help: 'how long the archive must not grow; more than its --log-interval',
      fallback: '15s',
    },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, connections, output, signal } = invocation;
    if (!line.has('primary-is-stopped'))
      throw new CommandFailure(
        EXIT.usage,
        '--primary-is-stopped is missing: if the old primary still runs, both clusters will accept writes',
        'stop the old primary and pass --primary-is-stopped, or use paxosctl switchover',
      );
    const term = line.text('term');
    if (term !== undefined && !/^\d+\.\d+$/.test(term))
      throw new InvalidInput('--term', term, 'must be two numbers with a dot between them, such as 0.2');
    const quietMs = line.durationMs('archive-quiet', 0) ?? 0;
    const destination = peerArchive(line, signal);
    const peer = new ClusterLink(peerConnections(line), 'primary');
    const standby = new ReplicationClient(new ClusterLink(connections), signal);
    try {
      const status = await throughElection(() => standby.status(), signal);
      const expected = line.text('cluster-id') ?? status.cluster;
      if (expected !== status.cluster)
        throw refused(
          `--cluster-id is ${expected}, but --endpoints names cluster ${status.cluster}`,
          'check both options',
        );
      requireUnsharded(status);
      if (status.role === 'primary') return report(output, status, false);
      const current = termText(status.term);
      if (term !== undefined && term !== current)
        throw refused(
          `--term is ${term}, but the standby has reached term ${current}`,
          'the roles have changed meanwhile; check paxosctl status',
        );
      const recorded = line.has('ignore-recorded') ? [] : status.peerEndpoints;
      const isFenced = await requireNoPrimary(status, peer, recorded, signal);
      if (destination !== undefined && status.following !== null) {
        const log = new ArchivedLog(destination, status.following.primary, (message) => output.warn(message));
        await log.filesAround(status.following.slot).catch(unusableArchive);
        output.note('Checking that the archive no longer grows, and replaying the rest of it.');
        if (!isFenced) await requireQuietArchive(status, log, quietMs, signal);
        await throughElection(() => replayRest(standby, log, invocation), signal);
        // The primary may have returned meanwhile.
        await requireNoPrimary(status, peer, recorded, signal);
      }
      const { problem } = standby.latest ?? status;
      if (isPermanent(problem))
        output.warn(`the data may differ from that of the old primary: ${problem?.detail}`);
      if (status.role === 'fenced')
        output.warn('this cluster is fenced, so it lacks all writes of the cluster that has replaced it');
      if (destination !== undefined) await markArchive(destination, status);
      return report(output, await promote(standby, status, signal), true);
    } finally {
      peer.close();
    }
  },
};

async function replayRest(
  standby: ReplicationClient,
  log: ArchivedLog,
  { output, signal }: Invocation,
): Promise<void> {
  const { cluster, following: start, problem } = await standby.status();
  if (start?.primary !== log.archive.cluster || isPermanent(problem)) return;
  const failure = await attempt(
    replay((position) => log.read(position), { standby, cluster, start, signal }),
  );
  throwIfInterrupted(signal);
  if (!(failure instanceof Error) || isPermanent(standby.latest?.problem ?? null)) return;
  // Any other failure can be corrected, so the rest of the log is given up only on request.
  if (causeOf(failure) !== 'gap' && causeOf(failure) !== 'history') unusableArchive(failure);
  output.warn(`${failure.message}; paxosctl archive list shows whether newer data can be restored`);
}

function unusableArchive(cause: unknown): never {
  if (!isExpected(cause)) throw cause;
  throw new CommandFailure(
    cause instanceof CommandFailure ? cause.exitCode : EXIT.refused,
    `the standby was not promoted, because it cannot replay the rest of the archive: ${failureText(cause)}`,
    'correct this, or omit --archive to give up the writes that only the archive has',
    { cause },
  );
}

async function markArchive(destination: Destination, { cluster, term }: ReplicationStatus): Promise<void> {
  const failure = await attempt(markPromotion(destination, { cluster, promotions: term.promotions }));
  if (failure instanceof Error)
    throw refused(
      `the standby was not promoted, because the promotion cannot be marked in ${destination.url}: ${failureText(failure)}`,
      'correct this, or omit --archive. Without the marker, the old primary accepts writes if it starts again and cannot reach this cluster',
    );
}

async function promote(
  standby: ReplicationClient,
  { cluster, term }: ReplicationStatus,
  signal: AbortSignal,
): Promise<ReplicationStatus> {
  const outcome = await attempt(
    throughElection(() => standby.submit(cluster, { step: 'promote', term }), signal),
  );
  if (isRefusal(outcome, 401, 403)) throw outcome;
  if (outcome instanceof Error)
    throw new CommandFailure(
      EXIT.unknown,
      `the standby may or may not have been promoted: ${outcome.message}`,
      'repeat the command',
    );
  // A step that was sent twice is refused the second time.
  if (outcome.status.role === 'primary') return outcome.status;
  throw refused(
    `the standby refused the promotion: ${outcome.refusal}`,
    'check paxosctl status, and repeat the command',
  );
}

function report(output: Output, status: ReplicationStatus, promoted: boolean): ExitCode {
  const { cluster, promotion } = status;
  const completeThrough = promotion === null ? null : timeText(promotion.completeThroughMs);
  output.result(
    { cluster, promoted, completeThrough },
    `Cluster ${cluster} is ${promoted ? 'now' : 'already'} the primary.${keptText(promotion)}`,
  );
  return EXIT.ok;
}

function keptText(promotion: ReplicationStatus['promotion']): string {
  if (promotion === null) return '';
  const { atMs, completeThroughMs } = promotion;
  return completeThroughMs === 0
    ? ` It was fenced before its promotion at ${timeText(atMs)}, and does not know since when it lacks writes.`
    : ` Its promotion at ${timeText(atMs)} kept every write that was acknowledged before ${timeText(completeThroughMs)}.`;
}
