/** Subscribing, and asking who has subscribed. `PUBLISH` is in `kv/commands/pubsub/publish.ts`, since the log can hold it. */
import { PATTERN_TOO_LONG } from '../../kv/commands/support/scan-options.ts';
import { quotable } from '../../kv/error-replies.ts';
import { Glob } from '../../redis/glob.ts';
import { PATTERN_BYTES_MAX } from '../../kv/limits.ts';
import { ErrorReply } from '../../redis/reply.ts';
import { matches } from '../../pubsub/subscriptions.ts';
import { Confirmations } from '../wire/client-reply.ts';
import { subscriberOf } from '../client/client-subscriber.ts';
import type { ChannelKind } from '../client/push-modes.ts';
import {
  type ConnectionCommand,
  connectionCommand,
  containerCommand,
  type Subcommand,
} from './connection-command.ts';

const FLAGS = 'pubsub noscript loading stale';

export const PUBSUB_COMMANDS: readonly ConnectionCommand[] = [
  subscribeCommand('SUBSCRIBE', 'channel'),
  subscribeCommand('PSUBSCRIBE', 'pattern'),
  subscribeCommand('SSUBSCRIBE', 'shard'),
  unsubscribeCommand('UNSUBSCRIBE', 'channel'),
  unsubscribeCommand('PUNSUBSCRIBE', 'pattern'),
  unsubscribeCommand('SUNSUBSCRIBE', 'shard'),
  containerCommand('PUBSUB', 'pubsub loading stale', [
    ...questions('', 'channel', 'channels'),
    {
      name: 'NUMPAT',
      arity: 2,
      usage: '',
      help: 'Return how many different patterns have subscribers in the cluster.',
      run: ({ server }) => server.replica.broker.subscriptions.nameCount('pattern'),
    },
    ...questions('SHARD', 'shard', 'shard channels'),
  ]),
];

function subscribeCommand(command: string, kind: ChannelKind): ConnectionCommand {
  return connectionCommand(command, -2, FLAGS, (caller, names) => {
    if (kind === 'pattern' && names.some((name) => name.length > PATTERN_BYTES_MAX)) return PATTERN_TOO_LONG;
    const subscriber = subscriberOf(caller);
    return new Confirmations(
      names.map((name) => {
        subscriber.add(kind, name);
        return [command.toLowerCase(), name, subscriber.count(kind)];
      }),
    );
  });
}

function unsubscribeCommand(command: string, kind: ChannelKind): ConnectionCommand {
  return connectionCommand(command, -1, FLAGS, (caller, args) => {
    const subscriber = subscriberOf(caller);
    const names = args.length > 0 ? args : [...subscriber.names(kind)];
    return new Confirmations(
      (names.length > 0 ? names : [null]).map((name) => {
        if (name !== null) subscriber.remove(kind, name);
        return [command.toLowerCase(), name, subscriber.count(kind)];
      }),
    );
  });
}

function questions(prefix: string, kind: ChannelKind, what: string): Subcommand[] {
  return [
    {
      name: `${prefix}CHANNELS`,
      arity: -2,
      usage: '[<pattern>]',
      help: `Return the ${what} that have subscribers in the cluster.`,
      run: ({ server }, [name = '', pattern = '*', ...rest]) => {
        if (rest.length > 0)
          return new ErrorReply(
            `ERR unknown subcommand or wrong number of arguments for '${quotable(name)}'. Try PUBSUB HELP.`,
          );
        if (pattern.length > PATTERN_BYTES_MAX) return PATTERN_TOO_LONG;
        const glob = new Glob(pattern);
        return server.replica.broker.subscriptions.names(kind).filter((channel) => matches(glob, channel));
      },
    },
    {
      name: `${prefix}NUMSUB`,
      arity: -2,
      usage: '[<channel> ...]',
      help: `Return how many subscribers these ${what} have in the cluster.`,
      run: ({ server }, args) =>
        args.slice(1).flatMap((name) => [name, server.replica.broker.subscriptions.count(kind, name)]),
    },
  ];
}
