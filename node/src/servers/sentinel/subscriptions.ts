/** The channels and patterns of one connection to the Sentinel port. */
import { Glob } from '../../../lib/redis/glob.ts';
import { ErrorReply, type Reply } from '../../../lib/redis/reply.ts';
import { Confirmations } from '../resp/wire/client-reply.ts';
import { CHANNEL_BYTES_MAX, SUBSCRIPTIONS_MAX } from './limits.ts';
import type { SentinelEvent } from './named-master.ts';

/** The prefix of the commands: none for channels, and `p` for patterns. */
type Kind = '' | 'p';

const OVER_LIMIT = new ErrorReply(
  `ERR a connection to the Sentinel port may have ${SUBSCRIPTIONS_MAX} subscriptions of ${CHANNEL_BYTES_MAX} bytes each; use the Redis port for other channels`,
);

export class Subscriptions {
  readonly #names = { '': new Set<string>(), p: new Set<string>() };

  get count(): number {
    return this.#names[''].size + this.#names.p.size;
  }

  isOnly(channel: string): boolean {
    return this.count === 1 && this.#names[''].has(channel);
  }

  add(kind: Kind, names: readonly string[]): Confirmations | ErrorReply {
    const held = this.#names[kind];
    const added = new Set(names.filter((name) => !held.has(name)));
    if (this.count + added.size > SUBSCRIPTIONS_MAX || names.some((name) => name.length > CHANNEL_BYTES_MAX))
      return OVER_LIMIT;
    return new Confirmations(
      names.map((name) => {
        held.add(name);
        return [`${kind}subscribe`, name, this.count];
      }),
    );
  }

  /** Without names, it removes all subscriptions of this kind. */
  remove(kind: Kind, names: readonly string[]): Confirmations {
    const held = this.#names[kind];
    const removed = names.length > 0 ? names : [...held];
    if (removed.length === 0) return new Confirmations([[`${kind}unsubscribe`, null, this.count]]);
    return new Confirmations(
      removed.map((name) => {
        held.delete(name);
        return [`${kind}unsubscribe`, name, this.count];
      }),
    );
  }

  pushesFor({ channel, message }: SentinelEvent): Reply[][] {
    const pushes = this.#names[''].has(channel) ? [['message', channel, message]] : [];
    // Events are rare, and a compiled pattern can be much larger than its text, so none is kept.
    for (const pattern of this.#names.p) {
      if (new Glob(pattern).matches(channel)) pushes.push(['pmessage', pattern, channel, message]);
    }
    return pushes;
  }
}
