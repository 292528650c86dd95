/**
 * The commands that manage and list subscriptions. `PUBLISH` is in `kv/commands/pubsub/publish.ts`, because
 * it can go through the log.
 */
import { refuseLongPattern } from '../../../kv/commands/support/scan-options.ts';
import { tooManyPatterns } from '../../../kv/commands/pubsub/channel-patterns.ts';
import { keySlot } from '../../../../lib/redis/key-slot.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { Confirmations } from '../wire/client-reply.ts';
import { subscriberOf } from '../client/client-subscriber.ts';
import type { ChannelKind } from '../client/push-modes.ts';
import { CHANNEL_MOVED } from '../cluster/port-refusals.ts';
import { servesSlot } from '../cluster/port-shards.ts';
import type { Caller } from '../client/caller.ts';
import { isHiddenChannel } from '../client/database-access.ts';
import {
  type ConnectionCommand,
  connectionCommand,
  containerCommand,
  type Subcommand,
  subcommand,
  type Run,
} from './connection-command.ts';
import { countPatterns, replyFromCounts } from './counted-subscriptions.ts';

const FLAGS = ['pubsub', 'noscript', 'loading', 'stale'] as const;

/** This much fits every memory budget, so most subscriptions need not read the status of the replica. */
const UNCHECKED_BYTES_MAX = 16 * 1024 * 1024;

/**
 * The arguments of a command whose channels are all at other shards. Unlike any other empty list, it does not
 * stand for all channels.
 */
export const NO_CHANNELS: readonly string[] = [];

export const PUBSUB_COMMANDS: readonly ConnectionCommand[] = [
  connectionCommand({
    syntax: 'SUBSCRIBE channel ...',
    summary: 'Subscribe to channels',
    group: 'pubsub',
    flags: FLAGS,
    shard: 'first',
    isGuarded: true,
    run: subscribe('subscribe', 'channel'),
  }),
  connectionCommand({
    syntax: 'PSUBSCRIBE pattern ...',
    summary: 'Subscribe to the channels that match patterns',
    group: 'pubsub',
    flags: FLAGS,
    shard: 'first',
    isGuarded: true,
    run: subscribe('psubscribe', 'pattern'),
  }),
  connectionCommand({
    syntax: 'SSUBSCRIBE shardchannel ...',
    summary: 'Subscribe to shard channels',
    group: 'pubsub',
    flags: FLAGS,
    shardChannels: 'all',
    isGuarded: true,
    run: subscribe('ssubscribe', 'shard'),
  }),
  connectionCommand({
    syntax: 'UNSUBSCRIBE [channel ...]',
    summary: 'Unsubscribe from channels',
    group: 'pubsub',
    flags: FLAGS,
    run: unsubscribe('unsubscribe', 'channel'),
  }),
  connectionCommand({
    syntax: 'PUNSUBSCRIBE [pattern ...]',
    summary: 'Unsubscribe from patterns',
    group: 'pubsub',
    flags: FLAGS,
    run: unsubscribe('punsubscribe', 'pattern'),
  }),
  connectionCommand({
    syntax: 'SUNSUBSCRIBE [shardchannel ...]',
    summary: 'Unsubscribe from shard channels',
    group: 'pubsub',
    flags: FLAGS,
    shardChannels: 'all',
    shard: 'any',
    run: unsubscribe('sunsubscribe', 'shard'),
  }),
  containerCommand({
    syntax: 'PUBSUB subcommand [arg ...]',
    summary: 'Inspect subscriptions',
    difference:
      'Counts the subscribers of all replicas, and behind a gateway those of all shards. On the cluster port, the master counts them for its shard',
    group: 'pubsub',
    flags: ['pubsub', 'loading', 'stale'],
    subcommands: [
      ...channelQueries('', 'channel', 'channels'),
      subcommand({
        syntax: 'NUMPAT',
        summary: 'Return the number of unique patterns that have subscribers in the cluster',
        run: countPatterns,
      }),
      ...channelQueries('SHARD', 'shard', 'shard channels'),
    ],
  }),
];

function subscribe(command: string, kind: ChannelKind): Run {
  return (caller, names) => {
    for (const pattern of kind === 'pattern' ? names : []) {
      const tooLong = refuseLongPattern(caller.server.replica.appliedRules, pattern);
      if (tooLong !== undefined) return tooLong;
    }
    const refusal = refuseMovedChannels(caller, kind, names) ?? refuseNames(caller, kind, names);
    if (refusal !== undefined) return refusal;
    const subscriber = subscriberOf(caller);
    return new Confirmations(
      names.map((name) => {
        subscriber.add(kind, name);
        return [command, name, countOf(caller, kind)];
      }),
    );
  };
}

function countOf(caller: Caller, kind: ChannelKind): number {
  return subscriberOf(caller).count(kind) + (kind === 'shard' ? caller.client.shardChannelsElsewhere : 0);
}

/** A hash slot can move while `SSUBSCRIBE` is queued in a transaction. No message would then arrive here. */
function refuseMovedChannels(
  { server }: Caller,
  kind: ChannelKind,
  names: readonly string[],
): ErrorReply | undefined {
  if (kind !== 'shard' || server.sharding?.isSharded !== true) return undefined;
  const { ownership } = server.sharding.replication;
  return names.every((name) => servesSlot(ownership, keySlot(name))) ? undefined : CHANNEL_MOVED;
}

/** Every replica holds the names of all subscriptions in the cluster, so they must fit the smallest one. */
function refuseNames(
  { server }: Caller,
  kind: ChannelKind,
  names: readonly string[],
): ErrorReply | undefined {
  const { subscriptions } = server.replica.broker;
  const addedBytes = subscriptions.bytesToAdd(kind, names);
  if (addedBytes === 0 || subscriptions.bytes + addedBytes <= UNCHECKED_BYTES_MAX) return undefined;
  const { budgetBytes } = server.topology.status().scriptMemory;
  const bytesMax = Math.min(budgetBytes, subscriptions.bytes + Math.max(0, server.reserve.roomBytes));
  if (subscriptions.bytes + addedBytes <= bytesMax) return undefined;
  return new ErrorReply(
    `OOM the subscriptions of the cluster would use more than ${bytesMax} bytes of memory: subscribe to fewer channels, or give the replicas more memory`,
  );
}

function unsubscribe(command: string, kind: ChannelKind): Run {
  return (caller, args) => {
    if (args === NO_CHANNELS) return new Confirmations([]);
    const subscriber = subscriberOf(caller);
    const names = args.length > 0 ? args : [...subscriber.names(kind)];
    return new Confirmations(
      (names.length > 0 ? names : [null]).map((name) => {
        if (name !== null) subscriber.remove(kind, name);
        return [command, name, countOf(caller, kind)];
      }),
    );
  };
}

function channelQueries(prefix: '' | 'SHARD', kind: ChannelKind, what: string): Subcommand[] {
  return [
    subcommand({
      syntax: `${prefix}CHANNELS [pattern]`,
      summary: `Return the ${what} that have subscribers in the cluster`,
      run: (caller, [name, pattern = '*', ...rest]) => {
        if (rest.length > 0) return tooManyPatterns(name);
        const tooLong = refuseLongPattern(caller.server.replica.appliedRules, pattern);
        if (tooLong !== undefined) return tooLong;
        return replyFromCounts(caller, { kind, pattern }, (counts) =>
          [...counts.keys()].filter(
            (channel) => !isHiddenChannel(caller.server.replica, caller.client, channel),
          ),
        );
      },
    }),
    subcommand({
      syntax: `${prefix}NUMSUB [channel ...]`,
      summary: `Return how many subscribers these ${what} have in the cluster`,
      ...(kind === 'shard' && { shardChannels: 'all' }),
      run: (caller, [, ...names]) =>
        replyFromCounts(caller, { kind, names }, (counts) =>
          names.flatMap((name) => [name, counts.get(name) ?? 0]),
        ),
    }),
  ];
}
