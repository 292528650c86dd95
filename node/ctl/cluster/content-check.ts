/** Starts a content check, and collects the content digests that the replicas compute at its slot. */
import { setTimeout as pause } from 'node:timers/promises';
import { MalformedResponse } from '../../lib/admin-api/response-fields.ts';
import { type ContentChecksStatus, parseContentChecks } from '../../lib/admin-api/content-checks.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import type { Connections } from '../client/connections.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { jsonObject, problemOf, Refusal } from '../client/problem.ts';

const PATH = '/v1/content-checks';
const POLL_MS = 100;

export interface ContentAnswer {
  /** Undefined if the replica has none for the slot. */
  readonly digest: string | undefined;
  /** Why there is no digest; otherwise empty. */
  readonly reason: string;
  /** True if the replica passed the slot without a check. It would take part in a new check. */
  readonly wasSkipped?: boolean;
}

export interface ContentWait {
  /**
   * How long a replica may take to apply the slot. A check that is running is awaited for as long as it
   * takes.
   */
  readonly waitMs: number;
  readonly signal: AbortSignal;
  /** Receives the share of the data that the replica has hashed. */
  readonly progress?: (share: number) => void;
}

/** Resolves with the slot of the check. Throws `CommandFailure`. */
export async function startContentCheck(
  connections: Connections,
  endpoint: Endpoint,
  signal: AbortSignal,
): Promise<Slot> {
  const { status, body } = await connections.send('admin', endpoint, { method: 'POST', path: PATH, signal });
  if (status !== 202) throw new Refusal(endpoint, problemOf(status, body));
  const slot = jsonObject(body)?.['slot'];
  if (typeof slot !== 'number') throw refused(`${endpoint} did not name the slot of the content check`);
  return slot;
}

export async function contentDigestAt(
  connections: Connections,
  endpoint: Endpoint,
  slot: Slot,
  { waitMs, signal, progress }: ContentWait,
): Promise<ContentAnswer> {
  const deadlineMs = performance.now() + waitMs;
  while (!signal.aborted) {
    let status: ContentChecksStatus;
    try {
      status = await checksOf(connections, endpoint, signal);
    } catch (error) {
      if (!(error instanceof CommandFailure || error instanceof MalformedResponse)) throw error;
      return { digest: undefined, reason: error.message };
    }
    const check = status.checks.find((each) => each.slot === slot);
    if (check !== undefined) {
      if (check.digest !== null) return { digest: check.digest, reason: '' };
      progress?.(check.bytes / Math.max(1, check.estimatedBytes));
    } else if (status.applied >= slot) {
      const reason = `it skipped the content check at slot ${slot}: it restarted, received a snapshot or had too many checks`;
      return { digest: undefined, reason, wasSkipped: true };
    } else if (performance.now() > deadlineMs) {
      const reason = `it has applied slot ${status.applied} and has not reached the content check at slot ${slot}`;
      return { digest: undefined, reason };
    }
    await Promise.allSettled([pause(POLL_MS, undefined, { signal })]);
  }
  return { digest: undefined, reason: 'the content check was interrupted' };
}

async function checksOf(
  connections: Connections,
  endpoint: Endpoint,
  signal: AbortSignal,
): Promise<ContentChecksStatus> {
  const { status, body } = await connections.send('admin', endpoint, { path: PATH, signal });
  if (status !== 200) throw new Refusal(endpoint, problemOf(status, body));
  return parseContentChecks(jsonObject(body));
}
