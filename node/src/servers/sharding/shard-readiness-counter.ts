/**
 * Counts the requests of one connection that a sharded cluster refuses. It also runs in a cluster without
 * shards, to show whether the applications are ready. A command with one key is not hashed unless it is part
 * of a transaction.
 */
import { CROSS_DATABASE, CROSS_SLOT } from '../../kv/sharding/refusals.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import type { Client } from '../resp/client/client.ts';
import type { CommandEntry } from '../resp/commands/command-entry.ts';
import type { ConnectionParts } from '../resp/dispatch/connection-parts.ts';
import { innerRequestOf } from './inner-request.ts';
import type { RefusalCount, RefusalCounts } from './refusal-counts.ts';
import { currentDatabase, type Place, placeOf, subscribesToShardedEvents } from './request-place.ts';

export class ShardReadinessCounter {
  readonly #parts: ConnectionParts;
  readonly #client: Client;
  readonly #transaction: ConnectionParts['transaction'];
  readonly #counts: RefusalCounts;
  readonly #isRedisPort: boolean;
  /** Counts each use of database 0. It is undefined if the connection may use it in a sharded cluster. */
  readonly #shardedData: RefusalCount | undefined;
  /** Where the watched and queued keys belong. */
  #transactionPlace: number | 'otherDatabase' | 'several' | undefined;

  constructor(parts: ConnectionParts, counts: RefusalCounts) {
    const { connection, server, transaction } = parts;
    this.#parts = parts;
    this.#client = connection.client;
    this.#transaction = transaction;
    this.#counts = counts;
    this.#isRedisPort = server.mode === 'plain';
    this.#shardedData = this.#isRedisPort && !this.#client.isResumable ? this.#counts.redisPort : undefined;
  }

  /** Must be called once for each request, before it takes effect. */
  note(entry: CommandEntry, args: readonly string[]): void {
    if (entry.reach !== 'key' || this.#transaction.open) this.#examine(entry, args);
    else if (this.#client.database === 0) this.#shardedData?.add();
  }

  #examine(entry: CommandEntry, args: readonly string[]): void {
    const inner = innerRequestOf(entry, args);
    if (inner !== undefined) return this.note(...inner);
    const database = currentDatabase(this.#parts);
    const hasOneKey = entry.reach === 'key' || (args.length === 1 && entry.data?.keys.first === 1);
    const isCompared = this.#transaction.open && this.#transactionPlace !== 'several';
    if (!hasOneKey || isCompared) this.notePlaced(entry, args, placeOf(entry, args, database));
    else if (database === 0) this.#shardedData?.add();
  }

  /** Like `note`, for a request whose place is known. */
  notePlaced(entry: CommandEntry, args: readonly string[], own: Place): void {
    const { open, isWatching } = this.#transaction;
    if (!open && !isWatching) this.#transactionPlace = undefined;
    const place = open || entry.transaction === 'watch' ? this.#addToTransaction(own) : own;
    if (place === CROSS_DATABASE) this.#counts.crossDatabase.add();
    else if (place instanceof ErrorReply) this.#counts.crossSlot.add();
    else if (place !== undefined && place !== 'otherDatabase') this.#shardedData?.add();
    else if (subscribesToShardedEvents(entry, args)) this.#shardedData?.add();
    else if (this.#isRedisPort && entry.name === 'sync') this.#counts.redisPort.add();
  }

  /** Returns an error for the first command that belongs elsewhere than the earlier ones. */
  #addToTransaction(place: Place): Place {
    if (typeof place !== 'number' && place !== 'otherDatabase') return place;
    const earlier = (this.#transactionPlace ??= place);
    if (earlier === place || earlier === 'several') return place;
    this.#transactionPlace = 'several';
    return earlier === 'otherDatabase' || place === 'otherDatabase' ? CROSS_DATABASE : CROSS_SLOT;
  }
}
