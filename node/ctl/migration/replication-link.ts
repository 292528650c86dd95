/**
 * The replica side of the Redis replication protocol: a snapshot followed by a stream of writes, with offsets
 * in bytes.
 */
import { ErrorReply } from '../../lib/redis/reply.ts';
import { refused } from '../../lib/cli/failure.ts';
import type { ImportedKey } from '../records/import-lines.ts';
import { damaged } from '../../lib/redis/rdb/encodings.ts';
import { asFailure } from '../redis/byte-input.ts';
import type { RdbReader } from '../rdb/rdb-reader.ts';
import type { RedisCommand } from '../redis/redis-connection.ts';
import { readCommand } from '../redis/resp-input.ts';
import type { SourceConnection } from './source.ts';

/** Redis's `repl-timeout`. It sends a PING every ten seconds. */
export const SILENCE_MS_MAX = 60_000;
/** Valkey sends the expiry times of hash fields only to replicas of this release or later. */
const VALKEY_RELEASE = '9.0.0';

/** A position in the replication history of a Redis server. */
export interface Position {
  readonly replicationId: string;
  readonly offset: number;
}

export class ReplicationLink {
  /** The position after the last complete transaction that was read. */
  position: Position;
  /** True if the source cannot resume from the requested position. */
  readonly beginsWithSnapshot: boolean;
  readonly #connection: SourceConnection;
  #arrival: Promise<unknown> | undefined;

  /** Returns the error reply if the source does not accept replicas. */
  static async open(connection: SourceConnection, from?: Position): Promise<ReplicationLink | ErrorReply> {
    // A source that refuses one of these still works.
    await connection.attempt(['REPLCONF', 'capa', 'eof', 'capa', 'psync2']);
    await connection.attempt(['REPLCONF', 'version', VALKEY_RELEASE]);
    connection.silenceMsMax = SILENCE_MS_MAX;
    const reply = await connection.attempt(
      from === undefined ? ['PSYNC', '?', '-1'] : ['PSYNC', from.replicationId, String(from.offset + 1)],
    );
    if (reply instanceof ErrorReply) return reply;
    const [kind, replicationId = from?.replicationId, offset = from?.offset] =
      typeof reply === 'string' ? reply.split(' ') : [];
    if ((kind !== 'FULLRESYNC' && kind !== 'CONTINUE') || replicationId === undefined || offset === undefined)
      throw refused(`unexpected reply to PSYNC from the source: ${JSON.stringify(reply)}`);
    const link = new ReplicationLink(
      connection,
      { replicationId, offset: Number(offset) },
      kind === 'FULLRESYNC',
    );
    // The source assumes offset 0 until the first acknowledgement, so we would count as caught up.
    if (link.position.offset === 0) link.acknowledge(link.position);
    return link;
  }

  private constructor(connection: SourceConnection, position: Position, beginsWithSnapshot: boolean) {
    this.#connection = connection;
    this.position = position;
    this.beginsWithSnapshot = beginsWithSnapshot;
  }

  /** `reader` must read from this connection. */
  async *snapshot(reader: RdbReader): AsyncGenerator<ImportedKey> {
    const { input } = this.#connection;
    await this.#connection.skipEmptyLines();
    // Either the length of the snapshot or, if that is not known yet, the marker that will follow it.
    const header = await input.read((cursor) => cursor.line());
    if (!header.startsWith('$')) throw refused(`the source sent no snapshot: ${header}`);
    const mark = /^\$EOF:(.*)/.exec(header)?.[1] ?? '';
    yield* reader.keys();
    if ((await input.read((cursor) => cursor.text(mark.length))) !== mark)
      throw asFailure(damaged('its end is not marked'));
  }

  /** Waits up to `waitMs`, and returns whether a command has begun to arrive. */
  async hasNext(waitMs: number): Promise<boolean> {
    const { input } = this.#connection;
    if (this.#arrival === undefined && input.bufferedBytes > 0) return true;
    this.#arrival ??= input.peek(1);
    const timeout = Promise.withResolvers<false>();
    const timer = setTimeout(() => timeout.resolve(false), waitMs);
    const arrived = await Promise.race([this.#arrival, timeout.promise]).finally(() => clearTimeout(timer));
    if (arrived !== false) this.#arrival = undefined;
    return arrived !== false;
  }

  /** Reads one command or a whole transaction. Call it only after `hasNext` has returned true. */
  async next(): Promise<RedisCommand[]> {
    const { input } = this.#connection;
    const start = input.offset;
    const first = await readCommand(input);
    const commands: RedisCommand[] = [];
    if (first[0] === 'MULTI') {
      for (let words = await readCommand(input); words[0] !== 'EXEC'; words = await readCommand(input))
        commands.push(words);
    } else commands.push(first);
    const { replicationId, offset } = this.position;
    this.position = { replicationId, offset: offset + input.offset - start };
    return commands;
  }

  /**
   * Keeps the link alive and reports the stored position, which is undefined while the snapshot is being
   * copied.
   */
  acknowledge(stored: Position | undefined): void {
    if (stored === undefined) this.#connection.sendEmptyLine();
    else this.#connection.send([['REPLCONF', 'ACK', String(acknowledgedOffset(stored))]]);
  }
}

/**
 * `FAILOVER` promotes the first replica whose offset equals the master's, so ours must never be equal. One
 * byte less is enough for `WAIT`, because the master sends `REPLCONF GETACK` after the write. No offset is
 * less than 0, but 1 is within the first command and so confirms no write.
 */
function acknowledgedOffset({ offset }: Position): number {
  return offset === 0 ? 1 : offset - 1;
}
