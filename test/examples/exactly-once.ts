import { Redis } from 'ioredis';

interface Address {
  readonly host: string;
  readonly port: number;
}

/** Longer than a replica takes to report that the outcome is unknown. */
const ANSWER_MS_MAX = 7_000;
const PAUSE_MS = 50;

/** Executes commands exactly once, through any replica that responds. Await each call before the next. */
export class ExactlyOnce {
  readonly #replicas: readonly Redis[];
  #turn = 0;
  #session: string | undefined;
  #sequence = 0;

  constructor(replicas: readonly Address[]) {
    this.#replicas = replicas.map((address) => {
      // Retries are handled by `#untilAnswered`, not by ioredis. In RESP3, the replies of wrapped commands
      // would have other shapes than ioredis returns for the same commands.
      const client = new Redis({
        ...address,
        protocol: 2,
        maxRetriesPerRequest: 0,
        commandTimeout: ANSWER_MS_MAX,
      });
      // ioredis reconnects by itself. Meanwhile, requests go to the next replica.
      return client.on('error', () => undefined);
    });
  }

  /** Executes one command, such as `do('INCR', 'visits')`. */
  async do(...command: readonly string[]): Promise<unknown> {
    return await this.#once((client, key) => client.call('PXKV.ONCE', [...key, ...command]));
  }

  /** Executes several commands atomically, and returns the reply of EXEC. */
  async transaction(...commands: readonly (readonly string[])[]): Promise<unknown> {
    return await this.#once(async (client, key) => {
      // Sent in one turn of the event loop, so that no other command on this connection comes in between.
      const replies = await Promise.all([
        client.call('MULTI'),
        ...commands.map(([name = '', ...args]) => client.call(name, args)),
        client.call('PXKV.ONCE', [...key, 'EXEC']),
      ]);
      return replies.at(-1);
    });
  }

  close(): void {
    for (const client of this.#replicas) client.disconnect();
  }

  async #once(send: (client: Redis, key: readonly string[]) => Promise<unknown>): Promise<unknown> {
    // A lost OPEN leaves at most an unused session, so it is safe to repeat.
    this.#session ??= String(await this.#untilAnswered((client) => client.call('PXKV.SESSION', ['OPEN'])));
    this.#sequence += 1;
    const key = [this.#session, String(this.#sequence)];
    return await this.#untilAnswered((client) => send(client, key));
  }

  async #untilAnswered(send: (client: Redis) => Promise<unknown>): Promise<unknown> {
    for (;;) {
      const client = this.#replicas[this.#turn % this.#replicas.length] as Redis;
      try {
        return await send(client);
      } catch (error) {
        if (isFinal(error)) throw error;
        // No reply, no leader or an unknown outcome: send the same request to the next replica.
        this.#turn += 1;
        client.disconnect(true);
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      }
    }
  }
}

/** Whether a retry would get the same error, as with NOSESSION or an error of the command. */
function isFinal(error: unknown): boolean {
  return (
    error instanceof Error &&
    error.name === 'ReplyError' &&
    !/^(?:UNKNOWNOUTCOME|CLUSTERDOWN) /.test(error.message)
  );
}
