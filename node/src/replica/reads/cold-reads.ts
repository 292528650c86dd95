/**
 * Lets reads wait for the disk without holding up other clients. A plain read simply begins. If it misses a
 * block, it is abandoned, which is safe because it changes nothing, and is repeated when the block has arrived.
 * Scripts, transactions and searches cannot be abandoned, so they wait only for their declared keys.
 */
import type { Context } from '../../kv/declaration/command.ts';
import { fetchColdKeys } from '../../kv/execution/cold-keys.ts';
import type { PausedRead } from '../../kv/execution/paused-command.ts';
import { commandByCode } from '../../kv/execution/registry.ts';
import { BLOCK_IS_MISSING, type BlockReader } from '../../kv/heap/cold/block-reader.ts';
import { Arrival } from '../../kv/heap/cold/fetch-queue.ts';
import type { Store } from '../../kv/store.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import { leadingNumber } from '../../kv/wrappers/wrapped-arguments.ts';
import { clientArgumentsStart } from '../../kv/wrappers/wrapped-commands.ts';
import type { Reply } from '../../../lib/redis/reply.ts';
import type { ReadGuard } from '../apply/read-guard.ts';
import { connectionOf, type ReplySink } from '../replica-api.ts';

/** This is enough to descend two trees. The next attempt reads synchronously, so that every read ends. */
const WAITS_MAX = 8;
/** The keys of this many reads behind a waiting one are fetched too, so that a pipeline overlaps its reads. */
const FOLLOWERS_FETCHED = 8;

export interface ColdRead extends QueuedCommand {
  readonly sink: ReplySink;
  readonly token: number;
  /** How often it has waited for the disk. */
  waits: number;
}

export class ColdReads<Read extends ColdRead> {
  /** The reads of each connection, in order. The first one waits for the disk. */
  readonly #waiting = new Map<object, Read[]>();
  readonly #guard: ReadGuard;
  readonly #resume: (reads: Read[]) => void;
  /** Most reads miss nothing, so they share one. */
  #arrival = new Arrival();

  /** `resume` gets reads that must run before any later one of their connection. */
  constructor(guard: ReadGuard, resume: (reads: Read[]) => void) {
    this.#guard = guard;
    this.#resume = resume;
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  /** Keeps a read back if an earlier one of its connection waits, because it must not see an older state. */
  holdsBack(read: Read, store: Store): boolean {
    const earlier = this.isEmpty ? undefined : this.#waiting.get(connectionOf(read.sink, read.token));
    if (earlier === undefined) return false;
    if (earlier.push(read) <= 1 + FOLLOWERS_FETCHED) fetchColdKeys(store.databases, read, new Arrival());
    return true;
  }

  /** Like `ReadGuard.begin`, but returns undefined if the read waits. */
  begin(read: Read, store: Store, context: Context): Reply | PausedRead | undefined {
    const tier = store.mover?.tier;
    if (tier === undefined || tier.figures.runs === 0 || read.waits === WAITS_MAX)
      return this.#guard.begin(store, read.code, read.args, context);
    const isRepeatable = canBeRepeated(read, store);
    const reply = isRepeatable ? this.#attempt(read, store, context, tier.reader) : undefined;
    if (reply !== undefined) return reply;
    const arrival = this.#arrival;
    this.#arrival = new Arrival();
    fetchColdKeys(store.databases, read, arrival);
    if (arrival.pending === 0) return this.#guard.begin(store, read.code, read.args, context);
    this.#wait(read, arrival);
    return undefined;
  }

  /** Returns all waiting reads, which are then never resumed. */
  takeAll(): Read[] {
    return [...this.#waiting.values()].flatMap((reads) => reads.splice(0));
  }

  #attempt(read: Read, store: Store, context: Context, reader: BlockReader): Reply | PausedRead | undefined {
    reader.interrupting = this.#arrival;
    try {
      return this.#guard.begin(store, read.code, read.args, context);
    } catch (error) {
      if (error !== BLOCK_IS_MISSING) throw error;
      return undefined;
    } finally {
      reader.interrupting = undefined;
    }
  }

  #wait(read: Read, arrival: Arrival): void {
    const connection = connectionOf(read.sink, read.token);
    const reads = [read];
    read.waits += 1;
    this.#waiting.set(connection, reads);
    arrival.onDone = () => {
      this.#waiting.delete(connection);
      this.#resume(reads);
    };
  }
}

/** An eviction policy would count each attempt as a use of the key. */
function canBeRepeated({ code, args }: QueuedCommand, store: Store): boolean {
  const start = clientArgumentsStart(code, args);
  const command = commandByCode(start === 0 ? code : leadingNumber(args[start - 1]));
  return command?.scope === 'keyspace' && !command.usesIndexes && !store.usage.isActive;
}
