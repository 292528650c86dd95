/** How a blocking command describes what it waits for. `state/waits.ts` keeps the clients that wait. */
import type { ErrorReply, Reply } from '../../../lib/redis/reply.ts';
import type { Keyspace } from './keyspace.ts';

export type WaitPlan = PopPlan | GroupWaitPlan;

/** Returns undefined if the arguments do not ask to block. */
export type PlanWait = (args: readonly string[]) => WaitPlan | ErrorReply | undefined;

/** The plan of a command that removes the elements that it returns. */
export interface PopPlan {
  readonly type: 'list' | 'zset';
  /** The database of the keys, if it is not 0. The wrapper `kv.in` sets it. */
  readonly database?: number;
  /** The command pops from the first key that has elements. */
  readonly keys: readonly string[];
  /** The end of the collection from which it pops, in the terms of the type. */
  readonly end: string;
  /** The maximum number of elements to pop. */
  readonly count: number;
  /** 0 means no timeout. */
  readonly timeoutMs: number;
  /** The reply if there is no element and the command must not block, as in a transaction. */
  readonly nothing: Reply;
  /** Returns the number of elements of a key that has the type. */
  readonly length: (keyspace: Keyspace, key: string) => number;
  /** Pops elements, but leaves `left` of them for clients that have waited longer. The key has more. */
  take(keyspace: Keyspace, key: string, left: number): Reply;
}

export interface ClaimPlan {
  readonly idleMsMin: number;
  /** Returns the time of the log from which a read may claim an entry. It is infinite if none is pending. */
  readonly dueAtMs: (keyspace: Keyspace, key: string) => number;
}

/**
 * The plan of a stream consumer. Each group gets every entry, so a consumer competes only within its group.
 */
export interface GroupWaitPlan extends Pick<PopPlan, 'database' | 'keys' | 'count' | 'timeoutMs'> {
  readonly type: 'stream';
  /** The name of the group. */
  readonly end: string;
  /**
   * Counts the undelivered entries. It is infinite if the group is gone, since each consumer gets an error.
   */
  length(keyspace: Keyspace, key: string): number;
  /** Set if the consumer also waits for pending entries to become idle. */
  readonly claim: ClaimPlan | undefined;
  /** Returns the reply if there is one now. `offered` counts the entries that earlier clients may take. */
  read(keyspace: Keyspace, nowMs: number, offered: (key: string) => number): Reply | undefined;
}
