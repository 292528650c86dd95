/**
 * Compares the content checks that a standby has replayed with those of the primary or of its backups. The
 * rolling digest covers only changes, whereas a content digest also covers data that was damaged at rest.
 */
import {
  type ContentCheckStatus,
  type ContentChecksStatus,
  parseContentChecks,
} from '../../lib/admin-api/content-checks.ts';
import { backoffMs, type BackoffPolicy } from '../../lib/retry/backoff.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import type { ClusterArchive } from '../archive/cluster-archive.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { CannotFollow, RESEED } from './cannot-follow.ts';
import { type ClusterLink, jsonOf } from './cluster-link.ts';

/** A backup appears some time after its check, and most checks never get one. */
const RETRY: BackoffPolicy = { initialMs: 500, maxMs: 600_000, jitter: 'none' };

export interface Witnesses {
  readonly standby: ClusterLink;
  readonly primary: ClusterLink;
  /** The endpoints that are known to belong to the primary. */
  readonly endpoints: readonly Endpoint[];
  readonly archive: ClusterArchive | undefined;
}

export class ContentAudit {
  /** The slot of the newest check that has agreed. It makes the earlier ones unnecessary. */
  #agreed = 0;
  #newest = 0;
  #attempts = 0;
  #retryAtMs = 0;

  /** Returns the slot of a further check that agrees, if any. Throws `CannotFollow` for one that differs. */
  async compare(
    { standby, primary, endpoints, archive }: Witnesses,
    signal: AbortSignal,
  ): Promise<Slot | undefined> {
    const ours = (await checksOf(standby, standby.endpoints, signal)).flatMap(
      ({ replayed = [] }) => replayed,
    );
    const finished = ours.filter(({ slot, digest }) => slot > this.#agreed && digest !== null);
    const slots = [...new Set(finished.map(({ slot }) => slot))].toSorted((a, b) => b - a);
    if (slots[0] === undefined || !this.#isDue(slots[0])) return undefined;
    const theirs: Check[] = (await checksOf(primary, endpoints, signal)).flatMap(({ checks }) => checks);
    const unknown = slots.filter((slot) => digestsAt(theirs, slot).length === 0);
    const backups = unknown.includes(slots[0]) ? await archive?.listBackups(unknown) : undefined;
    for (const { slot, contentDigest, confirmedBy = 0 } of backups ?? [])
      if (contentDigest !== undefined && confirmedBy > 0) theirs.push({ slot, digest: contentDigest });
    for (const slot of slots) {
      const [own, other] = [digestsAt(ours, slot), digestsAt(theirs, slot)];
      // One damaged replica is no reason to seed anew. The checks within its own cluster find it.
      if (own.some((digest) => digest !== null && other.includes(digest))) {
        this.#agreed = slot;
        return slot;
      }
      if (other.length === 0 || own.includes(null) || other.includes(null)) continue;
      throw new CannotFollow(
        'digest',
        `the content digest at slot ${slot} is ${own[0]} in the standby, but ${other[0]} in the primary`,
        `run paxosctl verify on the primary; ${RESEED}`,
      );
    }
    return undefined;
  }

  #isDue(newest: Slot): boolean {
    if (newest === this.#newest && performance.now() < this.#retryAtMs) return false;
    this.#attempts = newest === this.#newest ? this.#attempts + 1 : 0;
    this.#newest = newest;
    this.#retryAtMs = performance.now() + backoffMs(this.#attempts, RETRY);
    return true;
  }
}

type Check = Pick<ContentCheckStatus, 'slot' | 'digest'>;

function digestsAt(checks: readonly Check[], slot: Slot): (string | null)[] {
  return checks.filter((check) => check.slot === slot).map(({ digest }) => digest);
}

async function checksOf(
  link: ClusterLink,
  endpoints: readonly Endpoint[],
  signal: AbortSignal,
): Promise<readonly ContentChecksStatus[]> {
  const { results } = await link.askAll(
    { path: '/v1/content-checks', signal, parse: (answer) => jsonOf(answer, parseContentChecks) },
    endpoints,
  );
  return results;
}
