/**
 * Passes a standby's request to keep the log on to the other replicas. The standby may have to continue at
 * any of them, but behind a load balancer it cannot ask each one.
 */
import { CLUSTER_ID } from '../../../lib/admin-api/replication.ts';
import type { Slot } from '../../paxos/ballot.ts';
import type { PeerQueryApi } from '../../replica/replica-api.ts';
import type { LogRetention } from '../../storage/snapshot/log-retention.ts';

/** Its words are the slot and, if it is known, the cluster ID of the standby. The answer is empty. */
const QUERY = 'retain';
/** Peers learn of a standby's progress this often. Until then, they only keep a little more than it needs. */
const SHARE_INTERVAL_MS = 1_000;

export class SharedRetention {
  readonly #local: Pick<LogRetention, 'hold'>;
  readonly #queries: PeerQueryApi;
  /** The slot that was sent for each standby in the current interval. */
  readonly #shared = new Map<string | undefined, Slot>();

  constructor(local: Pick<LogRetention, 'hold'>, queries: PeerQueryApi) {
    this.#local = local;
    this.#queries = queries;
    queries.handle(QUERY, ([from = '', standby]) => {
      const isValid = /^\d{1,15}$/.test(from) && (standby === undefined || CLUSTER_ID.test(standby));
      if (isValid) local.hold(standby, Number(from));
      return [];
    });
  }

  /** See `LogRetention.hold`. */
  hold(standby: string | undefined, from: Slot): void {
    this.#local.hold(standby, from);
    if (from >= (this.#shared.get(standby) ?? Infinity)) return;
    if (this.#shared.size === 0) setTimeout(() => this.#shared.clear(), SHARE_INTERVAL_MS).unref();
    this.#shared.set(standby, from);
    const words = [QUERY, String(from), ...(standby === undefined ? [] : [standby])];
    // The standby's next request makes up for a lost query.
    for (const peer of this.#queries.peers) this.#queries.ask(peer, words, () => undefined);
  }
}
