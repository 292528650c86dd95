/**
 * Lets a server put a query to its counterpart on another replica, outside of the log. A query is sent once,
 * so it is executed at most once. Every query ends: with the answer, or without one if the link goes down,
 * the peer takes too long, or this replica stops.
 */
import type { QueryMessage } from '../../codec/query-message.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { QUERY_MS_MAX } from '../limits.ts';
import type { PeerQueryApi, QueryHandler } from '../replica-api.ts';
import type { Outbox } from './outbox.ts';

type Core = Pick<Paxos, 'pausableMs'>;

interface OpenQuery {
  readonly peer: ReplicaId;
  readonly sentMs: number;
  readonly done: (answer: readonly string[] | undefined) => void;
}

export class PeerQueries implements PeerQueryApi {
  readonly #handlers = new Map<string, QueryHandler>();
  readonly #core: Core;
  readonly #outbox: Pick<Outbox, 'send'>;
  readonly #connected: ReadonlySet<ReplicaId>;
  readonly #open = new Map<number, OpenQuery>();
  #lastId = 0;
  #isClosed = false;

  constructor(core: Core, outbox: Pick<Outbox, 'send'>, connected: ReadonlySet<ReplicaId>) {
    this.#core = core;
    this.#outbox = outbox;
    this.#connected = connected;
  }

  get peers(): readonly ReplicaId[] {
    return this.#isClosed ? [] : [...this.#connected];
  }

  ask(peer: ReplicaId, words: readonly string[], done: OpenQuery['done']): void {
    this.#lastId += 1;
    const id = this.#lastId;
    if (!this.#isClosed && this.#outbox.send(peer, { kind: 'query', id, words }))
      this.#open.set(id, { peer, sentMs: this.#core.pausableMs, done });
    else done(undefined);
  }

  handle(name: string, handler: QueryHandler): void {
    this.#handlers.set(name, handler);
  }

  #answer(peer: ReplicaId, id: number, [name = '', ...words]: readonly string[]): void {
    const send = (answer: readonly string[]): void =>
      void this.#outbox.send(peer, { kind: 'answer', id, words: answer });
    const answer = this.#handlers.get(name)?.(words, send) ?? [];
    if (answer !== 'later') send(answer);
  }

  receive(peer: ReplicaId, { kind, id, words }: QueryMessage): void {
    if (kind === 'query') this.#answer(peer, id, words);
    else if (this.#open.get(id)?.peer === peer) this.#end(id, words);
  }

  /** Uses the core's `PausableClock`, so that a pause of this process does not count against a peer. */
  tick(): void {
    this.#abandon(({ sentMs }) => this.#core.pausableMs - sentMs >= QUERY_MS_MAX);
  }

  linkDown(peer: ReplicaId): void {
    this.#abandon((query) => query.peer === peer);
  }

  close(): void {
    this.#isClosed = true;
    this.#abandon(() => true);
  }

  #abandon(matches: (query: OpenQuery) => boolean): void {
    for (const [id, query] of this.#open) if (matches(query)) this.#end(id, undefined);
  }

  #end(id: number, answer: readonly string[] | undefined): void {
    const query = this.#open.get(id);
    this.#open.delete(id);
    query?.done(answer);
  }
}
