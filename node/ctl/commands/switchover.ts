/** `paxosctl switchover` exchanges the roles of a primary and its standby. */
import { setMaxListeners } from 'node:events';
import { type Handover, isInProgress, type ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import type { Output } from '../../lib/cli/output.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { throughElection } from '../replication/attempt.ts';
import { ClusterLink } from '../replication/cluster-link.ts';
import { peerAccessOptions, peerConnections } from '../replication/peer-options.ts';
import { ReplicationClient } from '../replication/replication-client.ts';
import { Switchover, type SwitchoverOptions } from '../replication/switchover.ts';
import { requireUnsharded } from '../sharding/require-unsharded.ts';

export const SWITCHOVER: Command = {
  name: 'switchover',
  operands: [],
  summary: 'Make a standby the primary, and the primary at --endpoints its standby',
  notes:
    "Loses no write. It begins only if the standby is current and has all its voters. If any key has a TTL, the standby's clock must not be ahead of the primary's. Repeat the command to continue an interrupted switchover. The credentials of --endpoints are never sent to --to. Exits with 4 if the roles are unchanged, and with 5 if the switchover is still in progress.",
  options: [
    ...peerAccessOptions('to', 'standby', 'cluster secret'),
    { name: 'cancel', help: 'undo an unfinished switchover, unless the standby has already taken over' },
    { name: 'wait', value: 'TIME', help: 'how long to wait for the switchover', fallback: '60s' },
  ],
  async run({ line, connections, output, signal: interrupted }: Invocation): Promise<ExitCode> {
    if (!line.has('to'))
      throw new CommandFailure(
        EXIT.usage,
        '--to is missing',
        'pass the admin endpoints of the standby with --to',
      );
    const waitMs = line.durationMs('wait') ?? 0;
    const ended = new AbortController();
    const signal = AbortSignal.any([interrupted, ended.signal]);
    // Each request in flight adds a listener.
    setMaxListeners(0, signal);
    const source = new ReplicationClient(new ClusterLink(connections), signal);
    const target = new ReplicationClient(new ClusterLink(peerConnections(line, 'to'), 'to'), signal);
    try {
      await findReplicas(source.link, target.link, signal);
      await (line.has('cancel') ? cancel : switchOver)({ source, target, waitMs, signal }, output);
      return EXIT.ok;
    } finally {
      ended.abort();
      target.link.close();
    }
  },
};

/** If no named replica of one cluster responds, the other cluster may know more of its addresses. */
async function findReplicas(source: ClusterLink, target: ClusterLink, signal: AbortSignal): Promise<void> {
  const [ofSource, ofTarget] = await Promise.all([
    source.discover('leader', signal),
    target.discover('leader', signal),
  ]);
  for (const [link, own, other] of [
    [source, ofSource, ofTarget],
    [target, ofTarget, ofSource],
  ] as const) {
    const recorded = other.results[0]?.status.replication?.peerEndpoints;
    if (own.results.length === 0 && recorded !== undefined) link.useRecorded(recorded);
  }
}

async function switchOver(options: SwitchoverOptions, output: Output): Promise<void> {
  // In this order, a standby that has just taken over is never seen with a primary that has not given yet.
  const standby = await throughElection(() => options.target.status(), options.signal);
  const primary = await throughElection(() => options.source.status(), options.signal);
  requireUnsharded(primary);
  const [from, to] = [primary.cluster, standby.cluster];
  if (primary.following?.primary === to && (await options.target.status()).role === 'primary') {
    output.result(
      { primary: to, standby: from, switched: false, pauseMs: null },
      `Cluster ${to} is already the primary, and cluster ${from} is its standby.`,
    );
    return;
  }
  const switchover = new Switchover(options);
  let handover = unfinished(primary);
  if (handover === undefined) {
    requirePair(primary, standby);
    const opening = await switchover.prepare(primary, standby);
    handover = await switchover.finish(
      { number: (primary.handover?.number ?? 0) + 1, from, to },
      { opening },
    );
  } else {
    if (handover.to !== to)
      throw refused(
        `a switchover to cluster ${handover.to} is in progress, but --to is cluster ${to}`,
        'finish or cancel that switchover first',
      );
    output.note('Continuing the switchover that is in progress.');
    handover = await switchover.finish(handover, {});
  }
  if (handover.phase !== 'completed')
    throw refused(
      `the switchover was given up, because ${handover.reason}`,
      `cluster ${from} is still the primary; correct this and repeat the command`,
    );
  const { pauseMs = null } = switchover;
  const paused = pauseMs === null ? '' : ` Writes paused for at most ${pauseMs} ms.`;
  output.result(
    { primary: to, standby: from, switched: true, pauseMs },
    `Cluster ${to} is now the primary, and cluster ${from} is its standby.${paused}`,
  );
  if (!(await switchover.isFollowedBack()))
    output.warn('the new standby does not follow yet; check that paxosctl follow runs for it');
}

async function cancel(options: SwitchoverOptions, output: Output): Promise<void> {
  const primary = await throughElection(() => options.source.status(), options.signal);
  requireUnsharded(primary);
  const handover = unfinished(primary);
  if (handover === undefined) requirePrimary(primary);
  else if ((await new Switchover(options).finish(handover, { isCancelled: true })).phase === 'completed')
    throw refused(
      `it is too late to cancel: cluster ${handover.to} has become the primary`,
      'switch over in the other direction',
    );
  const what = handover === undefined ? 'No switchover is in progress' : 'The switchover is cancelled';
  output.result(
    { primary: primary.cluster, cancelled: handover !== undefined },
    `${what}. Cluster ${primary.cluster} is the primary.`,
  );
}

function unfinished({ cluster, role, handover }: ReplicationStatus): Handover | undefined {
  return role !== 'fenced' && handover?.from === cluster && isInProgress(handover) ? handover : undefined;
}

function requirePrimary({ cluster, role }: ReplicationStatus): void {
  if (role !== 'primary')
    throw refused(
      `--endpoints must name the primary, but cluster ${cluster} has the role ${role}`,
      'paxosctl status shows the role of a cluster',
    );
}

function requirePair(primary: ReplicationStatus, { cluster, role, following }: ReplicationStatus): void {
  requirePrimary(primary);
  if (following?.primary === primary.cluster) return;
  const found = following === null ? `has the role ${role}` : `follows cluster ${following.primary}`;
  throw refused(
    `--to must name a standby of cluster ${primary.cluster}, but cluster ${cluster} ${found}`,
    role === 'giving'
      ? 'finish the previous switchover first, by repeating its command'
      : 'check --to, or create a standby with paxosctl seed',
  );
}
