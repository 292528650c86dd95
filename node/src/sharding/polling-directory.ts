/** The directory of a running replica. It has no timer and no connection unless the cluster is sharded. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import type { HttpRequest } from '../../lib/admin-api/http-client.ts';
import { callerHeaders } from '../../lib/admin-api/shard-callers.ts';
import type { ShardReport, ShardView } from '../../lib/admin-api/shards.ts';
import { containsSlot, type KnownShard } from '../../lib/sharding/ownership.ts';
import type { Observer } from '../events/replica-events.ts';
import {
  Failure,
  type ReplicaApi,
  type ReplicationApi,
  type RoutingApi,
  type ServingGateApi,
} from '../replica/replica-api.ts';
import { type Spread, spreadChange } from './change-spreading.ts';
import { DisplacementGuard, type LowerShard } from './displacement-guard.ts';
import { ShardClient, type ShardCredentials } from './shard-client.ts';
import type { ShardDirectory } from './shard-directory.ts';
import { addressOf, shardsToLearn, shardsToPoll, shardViews } from './shard-map.ts';
import { ShardPoller } from './shard-poller.ts';
import { shardReader } from './shard-reader.ts';
import { routingTag, shardReport } from './shard-report.ts';

/** Changes of the members and of their health cause no event, and are found this late at most. */
const REVIEW_MS = 500;
/** A `learn` step that had no effect must not fill the log. */
const LEARN_RETRY_MS = 10_000;
/** A client waits while a script is searched for. */
const SCRIPT_TIMEOUT_MS = 1_000;
/** Each search needs a connection to every shard. */
const SEARCHES_MAX = 16;

export interface PollingDirectoryOptions extends ShardCredentials {
  readonly replica: Pick<ReplicaApi, 'status'>;
  readonly replication: Pick<ReplicationApi, 'submit' | 'onOwnershipChange'>;
  readonly routing: Pick<RoutingApi, 'hasQuorum' | 'onChange'>;
  readonly gate: ServingGateApi;
  readonly loadBalancer: ShardReport['loadBalancer'] | undefined;
  readonly observe: Observer;
}

export class PollingDirectory implements ShardDirectory {
  shards: readonly ShardView[] = [];
  /** This replica's report as of the last review. */
  own: ShardReport | undefined;
  /** Whether this replica led a quorum at the last review. */
  isLeading = false;
  #isClosed = false;
  readonly #options: PollingDirectoryOptions;
  readonly #client: ShardClient;
  readonly #guard: DisplacementGuard;
  readonly #pollers = new Map<number, ShardPoller>();
  readonly #listeners: (() => void)[] = [];
  readonly #reviewListeners: (() => void)[] = [];
  readonly #searches = new Map<string, Promise<string | undefined>>();
  #announced = '';
  #proposed: { readonly news: string; readonly atMs: number } | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: PollingDirectoryOptions) {
    this.#options = options;
    this.#client = new ShardClient(options);
    this.#guard = new DisplacementGuard({
      ...options,
      reader: shardReader(this.#client),
      nowMs: () => performance.now(),
      changed: () => this.review(),
    });
    options.replication.onOwnershipChange(() => this.review());
    options.routing.onChange(() => this.review());
    this.review();
  }

  ownerOf(slot: number): ShardView | undefined {
    return this.shards.find(({ slots }) => containsSlot(slots, slot));
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Calls `listener` after each review, and so at least twice per second in a sharded cluster. */
  onReview(listener: () => void): void {
    this.#reviewListeners.push(listener);
  }

  linkTo(shard: number): Pick<ShardPoller, 'send' | 'sendUnchecked'> | undefined {
    return this.#pollers.get(shard);
  }

  findScript(sha1: string, done: (source: string | undefined) => void): void {
    const name = sha1.toLowerCase();
    if (!this.#searches.has(name) && this.#searches.size < SEARCHES_MAX && /^[0-9a-f]{40}$/.test(name))
      this.#searches.set(
        name,
        this.#search(name).finally(() => this.#searches.delete(name)),
      );
    void Promise.resolve(this.#searches.get(name)).then(done);
  }

  async spread(request: HttpRequest): Promise<Spread> {
    this.review();
    assert(this.own !== undefined, 'a replica that has applied a change has joined a cluster');
    return await spreadChange(this.own.replication, (shard) => this.linkTo(shard), request);
  }

  /** Brings `own` and `shards` up to date. */
  review(): void {
    if (this.#isClosed) return;
    const { replica, routing, loadBalancer = null } = this.#options;
    const status = replica.status();
    const own = shardReport(status, { hasQuorum: routing.hasQuorum, loadBalancer });
    if (own === undefined) return;
    if (own.replication.lineage !== this.own?.replication.lineage) this.#stopPolling();
    this.own = own;
    this.isLeading = own.hasQuorum && status.role === 'leader';
    const others = shardsToPoll(own.replication, this.#pollers);
    this.#reviewPollers(own, others);
    this.#guard.review(own.replication, this.#lowerShards(own, others));
    this.shards = shardViews(own, this.#pollers);
    if (this.shards.length === 0) this.#stopPolling();
    else this.#timer ??= setInterval(() => this.#tick(), REVIEW_MS).unref();
    this.#announce(own);
    for (const listener of this.#reviewListeners) listener();
  }

  #announce(own: ShardReport): void {
    const views = this.shards.map((view) => ({ ...view, report: view.report && routingTag(view.report) }));
    const state = JSON.stringify(views.length === 0 ? [] : [routingTag(own), views]);
    if (state === this.#announced) return;
    this.#announced = state;
    for (const listener of this.#listeners) listener();
  }

  close(): void {
    this.#isClosed = true;
    this.isLeading = false;
    this.#stopPolling();
    this.#client.close();
  }

  #lowerShards({ replication }: ShardReport, others: readonly KnownShard[]): LowerShard[] {
    const { ownership, target } = replication;
    const first = (target ?? ownership)?.slots.first ?? 0;
    const isOwner = (shard: number): boolean =>
      ownership?.shards.some((each) => each.shard === shard) === true;
    return others
      .filter(({ shard, firstSlot }) => (first === 0 ? isOwner(shard) : firstSlot < first))
      .map(({ shard, endpoints }) => {
        const { sighting, isSilent } = this.#pollers.get(shard) as ShardPoller;
        return { shard, addresses: endpoints.map(addressOf), sighting, isSilent };
      });
  }

  #reviewPollers({ replication }: ShardReport, wanted: readonly KnownShard[]): void {
    for (const [number, poller] of this.#pollers) {
      if (wanted.some(({ shard, endpoints }) => shard === number && !poller.isReplacedBy(endpoints)))
        continue;
      poller.close();
      this.#pollers.delete(number);
    }
    for (const { shard, endpoints } of wanted) {
      const poller = this.#pollers.get(shard) ?? this.#startPoller(replication.lineage, shard);
      poller.endpoints = endpoints;
      this.#pollers.set(shard, poller);
    }
  }

  #startPoller(lineage: string, shard: number): ShardPoller {
    return new ShardPoller({
      lineage,
      shard,
      client: this.#client,
      headers: () => (this.own === undefined ? {} : callerHeaders(this.own.replication)),
      changed: () => this.review(),
      isExpected: () => this.shards.some((view) => view.shard === shard),
      observe: this.#options.observe,
    });
  }

  #stopPolling(): void {
    for (const poller of this.#pollers.values()) poller.close();
    this.#pollers.clear();
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #tick(): void {
    this.review();
    if (this.own !== undefined) this.#learn(this.own);
  }

  /** The leader logs what it has heard, so that its shard finds the others after a restart. */
  #learn(own: ShardReport): void {
    const { replication } = this.#options;
    const shards = shardsToLearn(own, this.#pollers);
    if (shards.length === 0 || !this.isLeading) return;
    const news = JSON.stringify(shards);
    const atMs = performance.now();
    if (news === this.#proposed?.news && atMs - this.#proposed.atMs < LEARN_RETRY_MS) return;
    this.#proposed = { news, atMs };
    replication.submit(own.replication.cluster, { step: 'learn', shards }, (outcome) => {
      if (outcome instanceof Failure) this.#proposed = undefined;
    });
  }

  async #search(sha1: string): Promise<string | undefined> {
    const attempts = Array.from(this.#pollers.values(), async (poller) => {
      const { body } = await poller.send({ path: `/v1/shard/scripts/${sha1}`, timeoutMs: SCRIPT_TIMEOUT_MS });
      if (hash('sha1', body) !== sha1) throw new Error('the script has another digest');
      return body.toString('latin1');
    });
    // Whatever the reasons were, the client gets NOSCRIPT and can send the script itself.
    return await Promise.any(attempts).catch(() => undefined);
  }
}
