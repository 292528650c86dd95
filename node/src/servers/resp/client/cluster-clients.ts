/**
 * Lists, closes and unblocks the Redis clients of all replicas, and answers the queries of the other replicas
 * for that. A replica that does not answer is treated as one without clients. Permissions are checked only by
 * the replica that received the command.
 *
 *     query                                 answer
 *     list · after id · filter              lines · [the id after which the next page begins]
 *     lines · id ...                        lines
 *     kill · filter                         number of clients, or nothing if none matches
 *     kill-aged · filter with an age        the same
 *     unblock · id · `timeout` or `error`   number of clients, or nothing if the client is not there
 *     delay-jobs                            nothing
 */
import type { ReplicaId } from '../../../paxos/ballot.ts';
import type { PeerQueryApi } from '../../../replica/replica-api.ts';
import {
  AWAIT_JOB_DELAY_MS,
  CLIENT_PAGE_BYTES,
  CLIENT_PAGES_MS_MAX,
  QUERIED_FILTER_BYTES_MAX,
  QUERIED_IDS_MAX,
} from '../limits.ts';
import type { CountingRole } from '../topology.ts';
import { type ClientFilter, filterOfWords, filterWords } from './client-filter.ts';
import { idInLine } from './client-line.ts';
import { JobDeliveries } from './quirks/job-deliveries.ts';
import { killAll, LocalClients, type Unblocking } from './local-clients.ts';

type TextListener = (text: string) => void;

/**
 * The clients that a replica lists, of its own and of its peers. Each node of the cluster port lists its own
 * cluster clients, as in Redis Cluster, and the master adds those of all Redis ports.
 */
const LISTED: Readonly<Record<CountingRole, { readonly own: ClientFilter; readonly peers?: ClientFilter }>> =
  {
    all: { own: {}, peers: {} },
    only: { own: { ports: 'both' }, peers: { ports: 'both' } },
    master: { own: { ports: 'both' }, peers: { ports: 'redis' } },
    replica: { own: { ports: 'cluster' } },
    leaderless: { own: { ports: 'both' } },
  };

export class ClusterClients {
  readonly local: LocalClients;
  readonly jobs = new JobDeliveries();
  /** The number of requests to delay jobs that some replica has not answered yet. */
  #unconfirmedDelays = 0;
  readonly #queries: PeerQueryApi;
  /** For each role and type whose list is being collected: the requests that wait for the next collection. */
  readonly #waiting = new Map<string, TextListener[]>();

  constructor(clock: () => number, queries: PeerQueryApi = withoutPeers()) {
    this.local = new LocalClients(clock);
    this.#queries = queries;
    this.#handleQueries();
  }

  /**
   * Collects the lines of all clients, or of those of one type. The list can have many megabytes, so
   * concurrent requests share a collection. They do not join one that has begun, which could miss a recent
   * client.
   */
  list(role: CountingRole, type: string | undefined, done: TextListener): void {
    const waiting = this.#waiting.get(`${role} ${type}`);
    if (waiting === undefined) this.#collectFor(role, type, [done]);
    else waiting.push(done);
  }

  /** Collects the lines of these clients, in this order. */
  listIds(role: CountingRole, ids: readonly number[], done: TextListener): void {
    const lines = new Map(ids.map((id) => [id, role === 'all' ? this.local.line(id) : '']));
    const missing = [...lines.keys()].filter((id) => !this.local.has(id));
    const finish = (text: string): void => {
      for (const line of text.split(/^/m)) if (line !== '') lines.set(idInLine(line), line);
      done(ids.map((id) => lines.get(id)).join(''));
    };
    if (role !== 'all' || missing.length > QUERIED_IDS_MAX) return this.list(role, undefined, finish);
    if (missing.length === 0) return finish('');
    const words = ['lines', ...missing.map(String)];
    this.#gather((peer, got) => this.#queries.ask(peer, words, (answer) => got(answer?.[0] ?? '')), finish);
  }

  /** Closes the matching clients of the other replicas. The filter must name an id, an address or a user. */
  killRemote(filter: ClientFilter, done: (count: number) => void): void {
    const words = [filter.ageSecondsMin === undefined ? 'kill' : 'kill-aged', ...filterWords(filter)];
    if (words.some((word) => word.length > QUERIED_FILTER_BYTES_MAX)) return done(0);
    // Connections to different replicas can come from the same address.
    this.#count(words, filter.id !== undefined, done);
  }

  unblock(id: number, how: Unblocking, done: (count: number) => void): void {
    if (this.local.has(id)) done(this.local.unblock(id, how));
    else this.#count(['unblock', String(id), how], true, done);
  }

  /** Has all replicas delay their jobs: see `JobDeliveries`. */
  delayJobs(): void {
    // A replica that only disconnects its clients serves them again when they reconnect.
    this.jobs.delay();
    this.#unconfirmedDelays += 1;
    this.#count(['delay-jobs'], false, () => (this.#unconfirmedDelays -= 1));
  }

  /**
   * Whether a connection that began to close `elapsedMs` ago should wait for the answers of other replicas.
   */
  awaitsJobDelay(elapsedMs: number): boolean {
    return this.#unconfirmedDelays > 0 && elapsedMs < AWAIT_JOB_DELAY_MS;
  }

  #handleQueries(): void {
    const { local } = this;
    this.#queries.handle('delay-jobs', () => {
      this.jobs.delay();
      return [];
    });
    this.#queries.handle('list', ([afterId, ...filter]) => {
      const { text, lastId } = local.page(filterOfWords(filter), Number(afterId), CLIENT_PAGE_BYTES);
      return lastId === undefined ? [text] : [text, String(lastId)];
    });
    this.#queries.handle('lines', (ids) => [ids.map((id) => local.line(Number(id))).join('')]);
    for (const name of ['kill', 'kill-aged'])
      this.#queries.handle(name, (filter, answer) => {
        const handles = local.matching(filterOfWords(filter));
        killAll(handles, () => answer(handles.length === 0 ? [] : [String(handles.length)]));
        return 'later';
      });
    this.#queries.handle('unblock', ([id, how]) =>
      local.has(Number(id)) ? [String(local.unblock(Number(id), how === 'error' ? 'error' : 'timeout'))] : [],
    );
  }

  #collectFor(role: CountingRole, type: string | undefined, listeners: readonly TextListener[]): void {
    const listed = LISTED[role];
    const key = `${role} ${type}`;
    const next: TextListener[] = [];
    this.#waiting.set(key, next);
    const own = this.local.page({ ...listed.own, type }).text;
    this.#gather(
      (peer, got) =>
        listed.peers === undefined ? got('') : this.#fetchPages(peer, { ...listed.peers, type }, got),
      (others) => {
        const text = own + others;
        this.#waiting.delete(key);
        if (next.length > 0) this.#collectFor(role, type, next);
        for (const listener of listeners) listener(text);
      },
    );
  }

  #fetchPages(peer: ReplicaId, filter: ClientFilter, done: TextListener): void {
    const endMs = performance.now() + CLIENT_PAGES_MS_MAX;
    let text = '';
    const fetchAfter = (id: string): void =>
      this.#queries.ask(peer, ['list', id, ...filterWords(filter)], ([page = '', lastId] = []) => {
        text += page;
        if (lastId === undefined || performance.now() > endMs) done(text);
        else fetchAfter(lastId);
      });
    fetchAfter('0');
  }

  /** Fetches a text from every peer at the same time, and concatenates the texts. */
  #gather(fetch: (peer: ReplicaId, got: TextListener) => void, done: TextListener): void {
    const { peers } = this.#queries;
    const texts = peers.map(() => '');
    let missing = peers.length;
    if (missing === 0) return done('');
    for (const [index, peer] of peers.entries()) {
      fetch(peer, (text) => {
        texts[index] = text;
        missing -= 1;
        if (missing === 0) done(texts.join(''));
      });
    }
  }

  /** Adds up the answers of the peers. If only one peer can have the client, its answer ends the wait. */
  #count(words: readonly string[], isUnique: boolean, done: (count: number) => void): void {
    const { peers } = this.#queries;
    let missing = peers.length;
    let total = 0;
    if (missing === 0) return done(0);
    for (const peer of peers) {
      this.#queries.ask(peer, words, (answer) => {
        if (missing === 0) return;
        const count = answer?.[0];
        total += Number(count ?? 0);
        missing = isUnique && count !== undefined ? 0 : missing - 1;
        if (missing === 0) done(total);
      });
    }
  }
}

function withoutPeers(): PeerQueryApi {
  return { peers: [], ask: (_peer, _words, done) => done(undefined), handle: () => undefined };
}
