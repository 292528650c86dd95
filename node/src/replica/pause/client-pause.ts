/**
 * `CLIENT PAUSE` for the whole cluster. A pause begins in three steps:
 *
 * 1. It is announced in the log, and the servers of each replica start to hold requests back.
 * 2. The replicas that can be reached finish the writes that they have already admitted.
 * 3. It is enforced in the log, which then refuses the writes of any other replica (PauseStopsWrites).
 */
import { endOf, pauseOf, type PauseMode } from '../../kv/state/client-pause.ts';
import type { ReadonlyDefinitions } from '../../kv/state/definitions.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { Failure, type Outcome, type PauseApi, type PeerQueryApi, type ReplicaApi } from '../replica-api.ts';

const QUERY = 'finish-writes';

/**
 * After one round through the log, a replica has applied the announcement. The second follows its admitted
 * writes, and the third those that first had to open their gateway's session.
 */
const FINISHING_ROUNDS = 3;

const EARLIER_FAILED = new Failure('notDone', 'an earlier CLIENT PAUSE or CLIENT UNPAUSE has failed');

export interface ClientPauseOptions {
  readonly definitions: () => ReadonlyDefinitions;
  readonly isPrimary: () => boolean;
  readonly logTimeMs: () => number;
  readonly write: ReplicaApi['write'];
  readonly queries: PeerQueryApi;
}

type Done = (failure: Failure | undefined) => void;

export class ClientPause implements PauseApi {
  mode: PauseMode | undefined;
  readonly #options: ClientPauseOptions;
  readonly #held = new Set<() => void>();
  /** The changes run one at a time, so that those of a transaction keep their order. The first is running. */
  readonly #changes: { readonly run: (ended: Done) => void; readonly done: Done }[] = [];

  constructor(options: ClientPauseOptions) {
    this.#options = options;
    options.definitions().onChange('setting', () => this.review());
    options.queries.handle(QUERY, (_words, answer) => {
      this.#finishOwnWrites(FINISHING_ROUNDS, () => answer([]));
      return 'later';
    });
    this.review();
  }

  get remainingMs(): number {
    const pause = this.mode && pauseOf(this.#options.definitions());
    return pause === undefined ? 0 : Math.max(0, endOf(pause) - this.#options.logTimeMs());
  }

  hold(resume: () => void): () => void {
    this.#held.add(resume);
    return () => this.#held.delete(resume);
  }

  begin(mode: PauseMode, durationMs: number, done: Done): void {
    this.#enqueue((ended) => this.#begin(mode, durationMs, ended), done);
  }

  end(done: Done): void {
    this.#enqueue((ended) => this.#log(['end'], ended, () => ended(undefined)), done);
  }

  /** Must be called when the cluster's role has changed. A standby only records the pause of its primary. */
  review(): void {
    const { definitions, isPrimary } = this.#options;
    this.mode = isPrimary() ? pauseOf(definitions())?.mode : undefined;
    if (this.mode !== undefined) return;
    for (const resume of this.#held) resume();
    this.#held.clear();
  }

  #enqueue(run: (ended: Done) => void, done: Done): void {
    if (this.#changes.push({ run, done }) === 1) run(this.#ended);
  }

  /** After a failure, the waiting changes fail at once, instead of each after its own timeout. */
  readonly #ended = (failure: Failure | undefined): void => {
    const [first, ...dropped] = this.#changes.splice(0, failure === undefined ? 1 : Infinity);
    const [next] = this.#changes;
    first?.done(failure);
    for (const { done } of dropped) done(EARLIER_FAILED);
    next?.run(this.#ended);
  };

  #begin(mode: PauseMode, durationMs: number, done: Done): void {
    const enforce = (): void =>
      this.#log(['enforce', mode, String(durationMs)], done, (isPaused) => {
        if (isPaused) done(undefined);
        // Another client has ended the pause meanwhile.
        else this.#begin(mode, durationMs, done);
      });
    this.#log(['announce', mode], done, () => this.#finishAllWrites(enforce));
  }

  #log(args: readonly string[], failed: Done, applied: (isPaused: boolean) => void): void {
    const settle = (_token: number, outcome: Outcome): void =>
      outcome instanceof Failure ? failed(outcome) : applied(outcome === 1);
    this.#options.write(INTERNAL.pause, args, { settle }, 0);
  }

  /** A query ends within a second, also without an answer. */
  #finishAllWrites(done: () => void): void {
    const { queries } = this.#options;
    const { peers } = queries;
    let awaited = peers.length + 1;
    const finished = (): void => {
      awaited -= 1;
      if (awaited === 0) done();
    };
    for (const peer of peers) queries.ask(peer, [QUERY], finished);
    this.#finishOwnWrites(FINISHING_ROUNDS, finished);
  }

  #finishOwnWrites(rounds: number, done: () => void): void {
    const settle = (_token: number, outcome: Outcome): void =>
      rounds === 1 || outcome instanceof Failure ? done() : this.#finishOwnWrites(rounds - 1, done);
    this.#options.write(INTERNAL.nop, [], { settle }, 0);
  }
}
