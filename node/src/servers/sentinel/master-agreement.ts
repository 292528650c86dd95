/**
 * Chooses the roles that the Redis port presents, and the master that the Sentinel port names.
 *
 * In the topology `single-master`, all replicas must name the same master. Each applies the rules of
 * `named-master.ts`, and in addition adopts the choice of the leader. The leader adopts the choice of the
 * master, which alone knows when it is no longer ready. No safety property depends on this agreement, so it
 * stays out of the log.
 */
import { settingOf, TOPOLOGY_SETTING } from '../../kv/state/settings.ts';
import type { PeerQueryApi, ReplicaApi, ReplicaStatus } from '../../replica/replica-api.ts';
import type { Arrangement } from '../resp/replication-roles.ts';
import { adoptedMaster, type Endpoint, fixedMaster, type NamedMaster, nextMaster } from './named-master.ts';

/** The answer to this query is the id of the master, or nothing. */
const QUERY = 'master';

export interface MasterAgreementOptions {
  readonly replica: Pick<ReplicaApi, 'status' | 'definitions'>;
  /** A replica that is cut off stays ready, but must not call back the clients that it has disconnected. */
  readonly availability?: { readonly isCutOff: boolean };
  readonly queries: PeerQueryApi;
  /** Undefined if the Sentinel port is off. `masterAddress` leads to all replicas, and is named instead. */
  readonly sentinel: { readonly masterAddress: Endpoint | undefined } | undefined;
  /** Monotonic time in milliseconds. */
  readonly clock: () => number;
}

export class MasterAgreement {
  readonly #options: MasterAgreementOptions;
  #named: NamedMaster | undefined;
  #isAsking = false;

  constructor(options: MasterAgreementOptions) {
    this.#options = options;
    const { queries, sentinel, replica } = options;
    this.#named = sentinel?.masterAddress && fixedMaster(sentinel.masterAddress);
    queries.handle(QUERY, () => {
      const id = this.named(replica.status())?.id;
      return id === undefined ? [] : [String(id)];
    });
  }

  /** Applies the local rules to the current status, and returns the resulting master. */
  named(status: ReplicaStatus): NamedMaster | undefined {
    this.#named = nextMaster(this.#named, this.#viewOf(status), this.#options.clock());
    return this.#named;
  }

  readonly arrange = (status: ReplicaStatus): Arrangement => {
    const kind = this.#wanted();
    if (kind !== 'single-master') return { kind };
    const named = this.#named;
    // The successor of a lost master takes the role before any Sentinel sends clients to it.
    const isHealthy = named !== undefined && named.unhealthySinceMs === undefined;
    return { kind, master: isHealthy ? named.id : (status.leader ?? named?.id) };
  };

  /** Must be called every `REVIEW_INTERVAL_MS`. */
  review(): void {
    if (this.#wanted() !== 'single-master') return;
    const { replica, queries } = this.#options;
    const status = replica.status();
    const named = this.named(status);
    const asked = status.leader === status.id ? named?.id : status.leader;
    if (this.#isAsking || asked === undefined || asked === status.id) return;
    this.#isAsking = true;
    queries.ask(asked, [QUERY], ([id] = []) => {
      this.#isAsking = false;
      if (id !== undefined)
        this.#named = adoptedMaster(this.#named, this.#viewOf(replica.status()), Number(id));
    });
  }

  #viewOf(status: ReplicaStatus): ReplicaStatus {
    return this.#options.availability?.isCutOff === true ? { ...status, ready: false } : status;
  }

  /** Only a Sentinel port that names single replicas shows that clients do not use a load balancer. */
  #wanted(): Arrangement['kind'] {
    const { replica, sentinel } = this.#options;
    const value = settingOf(replica.definitions, TOPOLOGY_SETTING);
    if (value === 'standalone' || value === 'multi-master') return value;
    if (sentinel?.masterAddress !== undefined) return 'standalone';
    return value === 'auto' && sentinel === undefined ? 'standalone' : 'single-master';
  }
}
