/**
 * Asks all shards for what `INFO`, `MEMORY STATS` and `PUBSUB` report to the clients of gateways. Libraries
 * send `INFO` on every new connection, so a survey neither fails nor hangs because of another shard.
 */
import { listOf, number, object, parseResponse, texts } from '../../../lib/admin-api/response-fields.ts';
import { shardOf, type ShardView } from '../../../lib/admin-api/shards.ts';
import type { SubscriptionQuery } from '../../pubsub/subscription-query.ts';
import { Failure } from '../../replica/replica-api.ts';
import type { PollingDirectory } from '../polling-directory.ts';
import { RefusedByShard } from '../shard-client.ts';
import { NameBatches } from './name-batches.ts';
import { QueryQueue } from './query-queue.ts';
import { addUp, type ClusterFigures, lastKnown, SHARD_FIGURES, type ShardFigures } from './shard-figures.ts';

/** How long clients wait for a shard. `CLIENT LIST` waits as long for a replica. */
const PATIENCE_MS = 1_000;
/** Nobody waits for a shard while its request is overdue, so a long timeout spares them further attempts. */
const TIMEOUT_MS = 10_000;
/** The limit on a query for subscribers and on its answer. The admin port accepts no larger request. */
export const SUBSCRIBERS_BYTES_MAX = 8 * 1024 * 1024;
const TOO_LARGE_STATUS = 413;

const SUBSCRIBERS = object({ names: texts, counts: listOf(number) });

export interface SurveyedFigures extends ClusterFigures {
  /** The shards whose figures are the last known ones, or are missing. */
  readonly staleShards: readonly number[];
}

export type SurveyRefusal = 'tooLarge' | 'busy';

type Subscribers = ReadonlyMap<string, number> | SurveyRefusal;

/** Measures this replica's shard after all writes that have been acknowledged. */
export type Measure = () => Promise<ShardFigures | Failure>;

interface Queues {
  readonly figures: QueryQueue<ShardFigures>;
  readonly subscribers: QueryQueue<Subscribers>;
}

export class ShardSurvey {
  readonly #directory: PollingDirectory;
  readonly #measure: Measure;
  readonly #queues = new Map<number, Queues>();
  readonly #nameBatches = new NameBatches((query) => this.#askForSubscribers(query));
  readonly #lastFigures = new Map<number, ShardFigures>();

  constructor(directory: PollingDirectory, measure: Measure) {
    this.#directory = directory;
    this.#measure = measure;
  }

  async figures(): Promise<SurveyedFigures> {
    const answers = new Map<number, ShardFigures | undefined>();
    const repeated = new Set<number>();
    let due = this.#directory.shards.map(({ shard }) => shard);
    while (due.length > 0) {
      await Promise.all(due.map(async (shard) => answers.set(shard, await this.#askForFigures(shard))));
      // A split may be newer than the map, or its target may have taken the range since it answered.
      due = [...answers.values()]
        .flatMap((answer) => answer?.successor ?? [])
        .filter(
          (shard) => !repeated.has(shard) && (!answers.has(shard) || answers.get(shard)?.slots === null),
        );
      for (const shard of due) repeated.add(shard);
    }
    const known = [...answers].flatMap(
      ([shard, answer]) =>
        answer ?? lastKnown(this.#lastFigures.get(shard), this.#viewOf(shard)?.report ?? null) ?? [],
    );
    const stale = [...answers.keys()].filter((shard) => answers.get(shard) === undefined);
    return { ...addUp(known), staleShards: stale.toSorted((left, right) => left - right) };
  }

  /** Counts the subscribers of the other shards, perhaps of more names than the query lists. */
  subscribers(query: SubscriptionQuery): Promise<Subscribers> {
    return 'names' in query ? this.#nameBatches.ask(query.kind, query.names) : this.#askForSubscribers(query);
  }

  /** A shard that does not answer has no subscribers. */
  async #askForSubscribers(query: SubscriptionQuery): Promise<Subscribers> {
    const text = JSON.stringify(query);
    if (Buffer.byteLength(text) > SUBSCRIBERS_BYTES_MAX) return 'tooLarge';
    const queues = this.#directory.shards
      .filter(({ shard, isReachable }) => isReachable && !this.#isOwn(shard))
      .map(({ shard }) => this.#queuesOf(shard).subscribers);
    if (!queues.every((queue) => queue.hasRoomFor(text))) return 'busy';
    const total = new Map<string, number>();
    for (const answer of await Promise.all(queues.map((queue) => queue.ask(text)))) {
      if (typeof answer === 'string') return answer;
      for (const [name, count] of answer ?? []) total.set(name, (total.get(name) ?? 0) + count);
    }
    return total;
  }

  async #askForFigures(shard: number): Promise<ShardFigures | undefined> {
    const view = this.#viewOf(shard);
    const isDown = view !== undefined && !(view.isReachable && view.report?.hasQuorum === true);
    return isDown ? undefined : await this.#queuesOf(shard).figures.ask('');
  }

  #queuesOf(shard: number): Queues {
    const queues = this.#queues.get(shard) ?? {
      figures: new QueryQueue(() => this.#fetchFigures(shard), PATIENCE_MS),
      subscribers: new QueryQueue((query) => this.#fetchSubscribers(shard, query), PATIENCE_MS),
    };
    this.#queues.set(shard, queues);
    return queues;
  }

  /** Whatever the cause of an error, the shard is reported as stale. The poller logs an unreachable one. */
  async #fetchFigures(shard: number): Promise<ShardFigures | undefined> {
    const figures = this.#isOwn(shard)
      ? await this.#measure()
      : await this.#request(shard, '/v1/shard/figures')
          .then((response) => parseResponse(SHARD_FIGURES, response))
          .catch(() => undefined);
    if (figures === undefined || figures instanceof Failure) return undefined;
    this.#lastFigures.set(shard, figures);
    return figures;
  }

  async #fetchSubscribers(shard: number, query: string): Promise<Subscribers | undefined> {
    try {
      const { names, counts } = parseResponse(
        SUBSCRIBERS,
        await this.#request(shard, '/v1/shard/subscribers', query),
      );
      return new Map(names.map((name, index) => [name, counts[index] ?? 0]));
    } catch (error) {
      return error instanceof RefusedByShard && error.status === TOO_LARGE_STATUS ? 'tooLarge' : undefined;
    }
  }

  async #request(shard: number, path: string, body?: string): Promise<unknown> {
    const link = this.#directory.linkTo(shard);
    if (link === undefined) throw new Error(`the address of shard ${shard} is unknown`);
    const content = body === undefined ? {} : { method: 'POST', body };
    return JSON.parse((await link.send({ path, timeoutMs: TIMEOUT_MS, ...content })).body.toString('utf8'));
  }

  #viewOf(shard: number): ShardView | undefined {
    return this.#directory.shards.find((view) => view.shard === shard);
  }

  #isOwn(shard: number): boolean {
    return shardOf(this.#directory.own?.replication) === shard;
  }
}
