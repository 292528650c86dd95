/**
 * Publishes the messages of one other shard in this one. Each batch enters the log together with its cursor,
 * so that any later leader continues without a repetition (invariant MessagesAtMostOnce), or logs a gap.
 */
import { NO_CURSOR, relayCursorOf } from '../kv/state/relay-cursors.ts';
import { INTERNAL } from '../kv/wrappers/internal-codes.ts';
import { isBefore } from '../pubsub/message-history.ts';
import { isUnloggedChannel } from '../pubsub/unlogged-channels.ts';
import type { Outcome, ReplicaApi } from '../replica/replica-api.ts';
import { type Cursor, cursorText, parseCursor, type RelayedBatch } from './relayed-messages.ts';

/** A batch that the log refuses this often in a row, for example for its size, must not block later ones. */
export const REFUSALS_MAX = 20;
/** Fewer failed requests in a row are normal when a replica of the other shard stops. */
export const FAILURES_MAX = 20;

/** No cluster has this ID, so the other shard reports a gap and continues at the end of its messages. */
const UNKNOWN_POSITION: Cursor = { cluster: '0', slot: 0, count: 0 };

export interface MessageReaderOptions {
  readonly shard: number;
  /** Where to begin if the log has no cursor. */
  readonly first: Cursor;
  /** The logged cursor of a restored or recovered shard. Its old group may have published later messages. */
  readonly outdated?: string | undefined;
  readonly replica: Pick<ReplicaApi, 'broker' | 'definitions' | 'write'>;
  readonly fetch: (after: Cursor) => Promise<RelayedBatch>;
  /** Called for each failure of `fetch` from the `FAILURES_MAX`th in a row. */
  readonly failing: (error: Error) => void;
  readonly lost: (reason: string) => void;
}

export class MessageReader {
  readonly #options: MessageReaderOptions;
  /** The shard has no message between these two cursors. Logging that would keep idle shards busy. */
  #quiet: { readonly logged: string; readonly end: Cursor } | undefined;
  #refusals = 0;
  #failures = 0;

  constructor(options: MessageReaderOptions) {
    this.#options = options;
  }

  /** Handles one batch. */
  async step(): Promise<'published' | 'idle' | 'failed'> {
    const { shard, first, outdated, replica, fetch, failing, lost } = this.#options;
    const logged = relayCursorOf(replica.definitions, shard);
    const stored = logged === NO_CURSOR ? first : parseCursor(logged);
    const cursor = logged === outdated ? UNKNOWN_POSITION : stored;
    const batch = await fetch(this.#quiet?.logged === logged ? this.#quiet.end : cursor).catch(
      (error: unknown) => error as Error,
    );
    this.#failures = batch instanceof Error ? this.#failures + 1 : 0;
    if (batch instanceof Error) {
      if (this.#failures >= FAILURES_MAX) failing(batch);
      return 'failed';
    }
    if (logged !== NO_CURSOR && batch.gap === undefined && !isBefore(cursor, batch.quietSince)) {
      this.#quiet = { logged, end: batch.end };
      return 'idle';
    }
    const isRefused = this.#refusals >= REFUSALS_MAX && batch.messages.length > 0;
    const gap = isRefused ? 'messages' : batch.gap;
    // Only subscribers behind gateways get the keyspace notifications of other shards.
    const texts = (isRefused ? [] : batch.messages)
      .filter(({ channel }) => replica.broker.logged.isOn || !isUnloggedChannel(channel))
      .flatMap(({ channel, payload }) => [channel, payload]);
    const args = [String(shard), logged, cursorText(batch.end), gap ?? '', ...texts];
    const outcome = await new Promise<Outcome>((resolve) => {
      replica.write(INTERNAL.relay, args, { settle: (_token, result) => resolve(result) }, 0);
    });
    this.#refusals = typeof outcome === 'number' ? 0 : this.#refusals + 1;
    if (outcome !== 1) return 'failed';
    if (logged === outdated) lost('this shard was restored or recovered');
    else if (gap === 'messages' || (gap === 'events' && replica.broker.logged.isOn))
      lost(isRefused ? 'this shard could not log them' : 'that shard no longer has them');
    return texts.length > 0 ? 'published' : 'idle';
  }
}
