/** Subscriber counts by kind and name. The patterns of the simulator are prefixes with a final star. */
import { OK, type Reply } from '../../lib/redis/reply.ts';

export class NaiveSubscribers {
  readonly #counts = new Map<string, number>();

  /** With the arguments of `kv.subscribers`. */
  update(args: readonly string[]): Reply {
    for (let index = 0; index < args.length; index += 3)
      this.#counts.set(`${args[index]} ${args[index + 1]}`, Number(args[index + 2]));
    return OK;
  }

  add(kind: string, name: string): void {
    this.#counts.set(`${kind} ${name}`, this.#count(kind, name) + 1);
  }

  /** Returns the replies of `PUBLISH` and `SPUBLISH`. */
  receivers(channel: string): [number, number] {
    let receivers = this.#count('channel', channel);
    for (let length = 0; length <= channel.length; length += 1)
      receivers += this.#count('pattern', `${channel.slice(0, length)}*`);
    return [receivers, this.#count('shard', channel)];
  }

  #count(kind: string, name: string): number {
    return this.#counts.get(`${kind} ${name}`) ?? 0;
  }
}
