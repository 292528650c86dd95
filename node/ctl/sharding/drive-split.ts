/** Runs a replicator in this process until a split has ended, and reports its progress. */
import { setMaxListeners } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { type Handover, isInProgress, type ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { scheduleInBackground } from '../../lib/logging/log-throttle.ts';
import { Logger } from '../../lib/logging/logger.ts';
import type { SplitTarget } from '../../lib/sharding/ownership.ts';
import { isTargetOf } from '../../src/replication/plan/next-split-step.ts';
import type { Connections } from '../client/connections.ts';
import { attempt } from '../replication/attempt.ts';
import { ClusterLink } from '../replication/cluster-link.ts';
import type { ReplicationClient } from '../replication/replication-client.ts';
import { Replicator } from '../replication/replicator.ts';
import { clientOf, type Group } from './shard-groups.ts';

const POLL_MS = 200;
/** How often it says why the new shard has not appeared yet. */
const REMIND_MS = 30_000;

export interface DriveOptions {
  readonly source: Group;
  readonly split: SplitTarget;
  readonly archiver?: Connections | undefined;
  /** An open split is aborted if its target has not responded within this time. */
  readonly appearMsMax: number;
  readonly print: (line: string) => void;
  readonly signal: AbortSignal;
}

/** Returns the split as it has ended. Throws `CommandFailure`, or an `AbortError`. */
export async function driveSplit(options: DriveOptions): Promise<Handover> {
  const ended = new AbortController();
  const signal = AbortSignal.any([options.signal, ended.signal]);
  // Each request in flight adds a listener.
  setMaxListeners(0, signal);
  const source = clientOf(options.source.connections, signal);
  const watching = untilEnded(source, { ...options, signal }).finally(() => ended.abort());
  try {
    const [handover] = await Promise.all([watching, attempt(move(source, { ...options, signal }))]);
    return handover;
  } finally {
    ended.abort();
  }
}

async function untilEnded(
  client: ReplicationClient,
  { source, split, signal }: DriveOptions,
): Promise<Handover> {
  for (;;) {
    const status = await attempt(client.status());
    if (!(status instanceof Error)) {
      const { cluster, handover } = status;
      if (cluster !== source.status.cluster || handover?.number !== split.number)
        throw new CommandFailure(
          EXIT.unknown,
          'the source has begun another split, or was replaced',
          'paxosctl shards status shows the result',
        );
      if (!isInProgress(handover)) return handover;
    }
    await pause(POLL_MS, undefined, { signal });
  }
}

/** It ends only when the signal aborts. */
async function move(client: ReplicationClient, options: DriveOptions): Promise<void> {
  const { source, split, archiver, print, signal } = options;
  const target = source.connections.withEndpoints(split.endpoints);
  await untilAppeared(client, clientOf(target, signal), options);
  const logger = new Logger({
    format: 'text',
    level: 'info',
    write: (line) => print(line),
    clockMs: Date.now,
    schedule: scheduleInBackground,
  });
  await new Replicator({
    own: new ClusterLink(target),
    peer: new ClusterLink(source.connections),
    archiver: archiver && new ClusterLink(archiver),
    destination: undefined,
    renewCredentials: () => undefined,
    logger,
    signal,
  }).run();
}

/** Nothing is written to a cluster at the target's addresses until it is known to belong to the split. */
async function untilAppeared(
  source: ReplicationClient,
  target: ReplicationClient,
  { split: { shard, number }, appearMsMax, print, signal, ...options }: DriveOptions,
): Promise<void> {
  const beganMs = performance.now();
  for (let remindAtMs = beganMs + REMIND_MS; ; await pause(POLL_MS, undefined, { signal })) {
    const found = await attempt(target.status());
    const status = source.latest ?? options.source.status;
    if (!(found instanceof Error) && belongsTo(status, found)) return;
    const why =
      found instanceof Error ? found.message : `cluster ${found.cluster} was not seeded for this split`;
    if (performance.now() > remindAtMs) {
      remindAtMs = performance.now() + REMIND_MS;
      print(`Waiting for shard ${shard}: ${why}`);
    }
    const reason = `the new shard did not appear within ${appearMsMax / 1_000} s (${why})`;
    if (performance.now() - beganMs > appearMsMax && status.handover?.phase === 'open')
      await attempt(source.submit(options.source.status.cluster, { step: 'abort', number, reason }));
  }
}

function belongsTo(source: ReplicationStatus, target: ReplicationStatus): boolean {
  return source.handover?.phase === 'given'
    ? source.handover.to === target.cluster
    : isTargetOf(source, target);
}
