/**
 * Passes a change of users or settings from the shard that has made it to all others. Each shard that has made
 * the change names the shards that it knows. A shard that is split off later inherits the change, and one that
 * was split off earlier is known to its source, so an outdated map leaves no shard out.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { HttpRequest, HttpResponse } from '../../lib/admin-api/http-client.ts';
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { KNOWN_SHARDS_HEADER, ONE_SHARD } from '../../lib/admin-api/shard-changes.ts';
import { shardOf } from '../../lib/admin-api/shards.ts';
import { RefusedByShard } from './shard-client.ts';
import { splitTargets } from './shard-map.ts';
import type { ShardPoller } from './shard-poller.ts';

/** It outlasts an election or a handover. Most clients give up after 5 s. */
const PATIENCE_MS = 4_000;
const RETRY_MS = 100;
const NOT_FOUND = 404;
/** After a status from this one on, the shard may be available again in a moment. */
const SERVER_ERROR = 500;

export interface Spread {
  /** The bodies of the responses, by shard. */
  readonly answers: ReadonlyMap<number, Buffer>;
  /** Says which shards may lack the change, why, and what to do. It is undefined if all have it. */
  readonly shortfall: string | undefined;
}

type LinkTo = (shard: number) => Pick<ShardPoller, 'send'> | undefined;

export function shardsKnownTo(status: ReplicationStatus): number[] {
  return [...(status.ownership?.shards ?? []), ...splitTargets(status, ['given'])].map(({ shard }) => shard);
}

/** `own` must have been read after the change was applied here. The request must be safe to repeat. */
export async function spreadChange(
  own: ReplicationStatus,
  linkTo: LinkTo,
  request: HttpRequest,
): Promise<Spread> {
  const visited = new Set([shardOf(own)]);
  const answers = new Map<number, Buffer>();
  const causes: string[] = [];
  const visit = async (shard: number): Promise<void> => {
    if (visited.has(shard)) return;
    visited.add(shard);
    const outcome = await deliver(() => linkTo(shard), request);
    if (outcome instanceof Error) return void causes.push(`shard ${shard} (${causeOf(outcome)})`);
    answers.set(shard, outcome.body);
    const known = String(outcome.headers[KNOWN_SHARDS_HEADER.toLowerCase()]).match(/\d+/g) ?? [];
    await Promise.all(known.map((each) => visit(Number(each))));
  };
  await Promise.all(shardsKnownTo(own).map(visit));
  const shortfall = `the change was made on shard ${shardOf(own)}, but may be missing on ${causes.toSorted().join(' and ')}. Correct this, and send the change again, to a shard that lacks it`;
  return { answers, shortfall: causes.length === 0 ? undefined : shortfall };
}

async function deliver(link: () => ReturnType<LinkTo>, request: HttpRequest): Promise<HttpResponse | Error> {
  const deadlineMs = performance.now() + PATIENCE_MS;
  const headers = { 'Content-Type': 'application/json', ...ONE_SHARD };
  for (;;) {
    const timeoutMs = Math.ceil(Math.max(RETRY_MS, deadlineMs - performance.now()));
    const outcome =
      (await link()
        ?.send({ ...request, headers, timeoutMs })
        .catch((error: unknown) => error as Error)) ?? new Error('its address is unknown');
    const isFinal =
      !(outcome instanceof Error) || (outcome instanceof RefusedByShard && outcome.status < SERVER_ERROR);
    if (isFinal || performance.now() + RETRY_MS >= deadlineMs) return outcome;
    await pause(RETRY_MS);
  }
}

function causeOf(error: Error): string {
  if (error instanceof RefusedByShard && error.status === NOT_FOUND) return 'it has not been upgraded yet';
  return (/"detail":"((?:[^"\\]|\\.)*)/.exec(error.message)?.[1] ?? error.message).replaceAll(/\s+/g, ' ');
}
