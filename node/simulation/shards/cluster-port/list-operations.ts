/**
 * Writes, reads and transactions on one list, to which each write appends a unique token. `Ledger` checks
 * that they are linearizable. This class adds the order within a connection, and the rules of `WATCH`.
 */
import { keySlot } from '../../../lib/redis/key-slot.ts';
import { Failure } from '../../../src/replica/replica-api.ts';
import { Ledger, type Lengths } from '../../groups/ledger.ts';
import { resultOf } from '../../groups/workload.ts';
import type { RunContext } from '../../run-context.ts';
import { Violation } from '../../violation.ts';
import type { Operation } from './cluster-client.ts';
import { ABORTED, type DirectConnection, type Done, type Result } from './direct-connection.ts';

export class ListOperations {
  readonly #key: string;
  readonly #slot: number;
  readonly #world: RunContext;
  readonly #ledger = new Ledger();
  /** The length that the replies on each connection have shown. */
  readonly #seen = new WeakMap<DirectConnection, number>();
  #tokens = 0;

  constructor(tag: string, world: RunContext) {
    this.#key = `${tag}list`;
    this.#slot = keySlot(tag);
    this.#world = world;
  }

  append(): Operation {
    return { slot: this.#slot, attempt: (connection, done) => this.#append(connection, done) };
  }

  read(): Operation {
    return { slot: this.#slot, attempt: (connection, done) => this.#read(connection, done) };
  }

  transaction(): Operation {
    return { slot: this.#slot, attempt: (connection, done) => this.#transact(connection, done) };
  }

  /**
   * Like many clients, it sends the transaction after `pauseMs`, without waiting for the reply to `WATCH`.
   */
  watchedTransaction(pauseMs: number): Operation {
    return { slot: this.#slot, attempt: (connection, done) => this.#watch(connection, pauseMs, done) };
  }

  #append(connection: DirectConnection, done: Done): void {
    const [token, before] = [this.#newToken(), this.#ledger.lengths];
    connection.send([['RPUSH', this.#key, token]], (results) => {
      const [position = null] = results;
      this.#world.count(`direct write ${resultOf(position)}`);
      this.#noteAppend(connection, token, position, before);
      done(results);
    });
  }

  #read(connection: DirectConnection, done: Done): void {
    const before = this.#ledger.lengths;
    connection.send([['LRANGE', this.#key, '0', '-1']], (results) => {
      const [tokens = null] = results;
      this.#world.count(`direct read ${resultOf(tokens)}`);
      if (!(tokens instanceof Failure)) {
        this.#ledger.read(0, tokens as string[], before);
        this.#noteLength(connection, (tokens as string[]).length, 0);
      }
      done(results);
    });
  }

  #transact(connection: DirectConnection, done: Done): void {
    const [token, before] = [this.#newToken(), this.#ledger.lengths];
    connection.send([['MULTI'], ['RPUSH', this.#key, token], ['EXEC']], (results) => {
      const [, queued, executed = null] = results;
      if (queued instanceof Failure && !(executed instanceof Failure))
        throw new Violation(`NotDoneMeansNotDone: ${connection.name} ran a transaction without ${token}`);
      const position = positionIn(executed);
      this.#world.count(`direct transaction ${resultOf(position)}`);
      this.#noteAppend(connection, token, position, before);
      done(results);
    });
  }

  #watch(connection: DirectConnection, pauseMs: number, done: Done): void {
    const { count } = this.#world;
    let watching: readonly Result[] = [];
    const commands = [
      ['WATCH', this.#key],
      ['LLEN', this.#key],
    ];
    connection.send(commands, (results) => (watching = results));
    if (pauseMs > 0) connection.pause(pauseMs);
    this.#transact(connection, (results) => {
      const [[watched, length], [, queued, executed = null]] = [watching, results];
      const position = positionIn(executed);
      if (executed === null) count('direct transaction lost a race');
      if (watched instanceof Failure && queued === 'QUEUED' && executed === ABORTED) count('missed WATCH');
      if (typeof position === 'string') {
        // As in Redis, a cluster without shards forgets a WATCH that it has redirected to its leader.
        if (watched instanceof Failure && connection.isSharded)
          throw new Violation(`WatchGuardsTransaction: ${connection.name} ran EXEC after a refused WATCH`);
        if (watched === 'OK' && typeof length === 'string' && Number(position) !== Number(length) + 1)
          throw new Violation(
            `WatchGuardsTransaction: ${connection.name} watched ${length} tokens, but wrote token ${position}`,
          );
      }
      done([...watching, ...results]);
    });
  }

  #noteAppend(connection: DirectConnection, token: string, position: Result, before: Lengths): void {
    if (position instanceof Failure) {
      if (position.kind === 'notDone') this.#ledger.refuse(token);
      return;
    }
    this.#ledger.acknowledge(0, token, Number(position), before, this.#world.time.now);
    this.#noteLength(connection, Number(position), 1);
  }

  /** A request that has itself added `added` tokens has left the list with this length. */
  #noteLength(connection: DirectConnection, length: number, added: number): void {
    const seen = this.#seen.get(connection) ?? 0;
    if (length - added < seen)
      throw new Violation(
        `RunsInOrder: a request of ${connection.name} found ${length - added} tokens, and an earlier one ${seen}`,
      );
    this.#seen.set(connection, length);
  }

  #newToken(): string {
    return `${this.#key}/${(this.#tokens += 1)}`;
  }
}

/** Returns the result of the only command in a transaction. A null reply means that it has not run. */
function positionIn(executed: Result): Result {
  if (executed === null) return ABORTED;
  return executed instanceof Failure ? executed : (executed[0] ?? null);
}
