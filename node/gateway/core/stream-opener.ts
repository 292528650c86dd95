/** Opens the streams of one connection, and numbers them across all shards. */
import type { Opening } from '../../lib/gateway-protocol/frames.ts';
import type { ApplicationSocket } from './gateway-io.ts';
import type { KeptTopics } from './kept-topics.ts';
import type { Link } from './link.ts';
import type { Shard } from './shards.ts';
import type { Stream, StreamOwner } from './stream.ts';

export type StreamStart = Pick<Opening, 'replayFrom' | 'answered' | 'blockedMs' | 'isAbandoned'> & {
  /** Whether no earlier stream can have received an unanswered request. */
  readonly isSettled: boolean;
};

export class StreamOpener {
  readonly #connection: number;
  readonly #socket: ApplicationSocket;
  #attempts = 0;
  /** One bit for each shard at which a stream has been opened. */
  #reachedShards = 0;

  constructor(connection: number, socket: ApplicationSocket) {
    this.#connection = connection;
    this.#socket = socket;
  }

  /** The number of streams that have been opened. */
  get attempts(): number {
    return this.#attempts;
  }

  hasReached({ number }: Shard): boolean {
    return (this.#reachedShards & (1 << number)) !== 0;
  }

  open(
    shard: Shard,
    link: Link,
    owner: StreamOwner,
    state: string,
    start: StreamStart,
    topics: KeptTopics,
  ): Stream {
    const { isSettled, isAbandoned, ...progress } = start;
    this.#attempts += 1;
    this.#reachedShards |= 1 << shard.number;
    shard.hasSessions = true;
    const opening: Opening = {
      connection: this.#connection,
      attempt: this.#attempts,
      remoteAddress: this.#socket.remoteAddress,
      localAddress: this.#socket.localAddress,
      state,
      ...progress,
      ...(isSettled && { isSettled }),
      ...(isAbandoned === true && { isAbandoned }),
    };
    return link.open(owner, opening, topics);
  }
}
