/** Fences this shard when another one turns out to serve its hash slots. */
import { parseReplicationStatus } from '../../lib/admin-api/replication-responses.ts';
import type { ReplicationStatus, StepOutcome } from '../../lib/admin-api/replication.ts';
import { isDisplacedBy } from '../../lib/sharding/displacement.ts';
import type { Observer } from '../events/replica-events.ts';
import { Failure, type ReplicationApi } from '../replica/replica-api.ts';
import type { ShardClient } from './shard-client.ts';
import type { Sighting } from './shard-poller.ts';

/** A linearizable read may have to wait for an election. */
const TIMEOUT_MS = 5_000;
/** Both shards may be accepting writes, so a failed attempt is repeated soon. */
const RETRY_MS = 100;
/** A step that had no effect must not fill the log. */
const REFUSED_RETRY_MS = 10_000;

export interface DisplacementGuardOptions {
  readonly client: Pick<ShardClient, 'send'>;
  readonly replication: Pick<ReplicationApi, 'submit'>;
  readonly observe: Observer;
}

export class DisplacementGuard {
  readonly #options: DisplacementGuardOptions;
  #notBeforeMs = 0;

  constructor(options: DisplacementGuardOptions) {
    this.#options = options;
  }

  /** Every replica checks, so that the step can be waiting when a restarted shard elects its leader. */
  review(own: ReplicationStatus, sightings: readonly Sighting[]): void {
    const rival = sightings.find(({ replication }) => isDisplacedBy(own, replication));
    if (rival === undefined || performance.now() < this.#notBeforeMs) return;
    this.#notBeforeMs = Infinity;
    void this.#check(own, rival.address).then((pauseMs) => (this.#notBeforeMs = performance.now() + pauseMs));
  }

  /** Returns the time until the next check. */
  async #check(own: ReplicationStatus, address: string): Promise<number> {
    const { replication, observe } = this.#options;
    // A report may come from a replica that has not applied `give` yet. If the read fails, nothing is proved.
    const other = await this.#read(address).catch(() => undefined);
    if (other === undefined || !isDisplacedBy(own, other)) return RETRY_MS;
    const step = { step: 'fence', lineage: own.lineage, promotions: own.term.promotions + 1 } as const;
    const outcome = await new Promise<StepOutcome | Failure>((done) => {
      replication.submit(own.cluster, step, done);
    });
    if (outcome instanceof Failure) return RETRY_MS;
    const isServing = outcome.status.ownership?.needsJoin === false;
    const conflict = `cluster ${other.cluster} at ${address} serves the hash slots of this shard`;
    const text = isServing
      ? `${conflict}, and this shard cannot fence itself at cluster version ${outcome.status.version}. Stop one of the two now`
      : `${conflict}, so this shard has stopped serving them. paxosctl shards status says what to do`;
    observe({ kind: 'notice', name: 'shard-displaced', text });
    return isServing ? REFUSED_RETRY_MS : RETRY_MS;
  }

  async #read(address: string): Promise<ReplicationStatus> {
    const { body } = await this.#options.client.send(address, {
      path: '/v1/replication',
      timeoutMs: TIMEOUT_MS,
    });
    return parseReplicationStatus(JSON.parse(body.toString('utf8')));
  }
}
