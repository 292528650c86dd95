/**
 * `PUBLISH` as a logged command. It goes through the log in a transaction, in a script, when its
 * connection has a write in flight, or while message logging is on. Each replica delivers the message to its
 * own subscribers. A script gets the number of receivers from the replicated counts. Otherwise the reply in
 * the log is 0, which the connection replaces.
 */
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { type ChannelMessage, messageOfKind } from '../../keyspace/channel-message.ts';
import { COPIED_BYTES } from '../../limits.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';

const PUBLISH = 608;
const SPUBLISH = 609;

export const PUBLISH_COMMANDS: readonly Command[] = [
  storeCommand({
    syntax: 'PUBLISH channel message',
    summary: 'Publish a message to a channel',
    group: 'pubsub',
    code: PUBLISH,
    since: 3,
    flags: ['pubsub', 'loading', 'stale', 'fast', 'may_replicate'],
    isLogged: true,
    channels: ([channel]) => [channel],
    run: (store, args, context) => publish(store, context, messageOf(PUBLISH, args)),
  }),
  storeCommand({
    syntax: 'SPUBLISH shardchannel message',
    summary: 'Publish a message to a shard channel',
    group: 'pubsub',
    code: SPUBLISH,
    since: 3,
    flags: ['pubsub', 'loading', 'stale', 'fast', 'may_replicate'],
    isLogged: true,
    channels: ([channel]) => [channel],
    run: (store, args, context) => publish(store, context, messageOf(SPUBLISH, args)),
  }),
];

/**
 * Logs a message that would otherwise bypass the log. Its replica has checked the publisher's permissions.
 */
export const RELAYED_PUBLISH = storeCommand({
  syntax: 'kv.publish kind channel message',
  summary: 'Publish a message while message logging is on',
  group: 'internal',
  code: INTERNAL.publish,
  since: 5,
  flags: ['write'],
  run: (store, [kind, channel, payload], context) =>
    publish(store, context, messageOfKind(Number(kind), channel, payload)),
});

export function isPublish(code: number): boolean {
  return code === PUBLISH || code === SPUBLISH;
}

/** The number of arguments must have been checked. */
export function messageOf(code: number, args: readonly string[]): ChannelMessage {
  const reader = new ArgumentReader(args);
  return { isSharded: code === SPUBLISH, channel: reader.next(), payload: reader.next() };
}

function publish(store: StoreScope, { isInScript }: Context, message: ChannelMessage): number {
  const { keyspace } = store;
  const receivers = isInScript === true ? store.rules.countReceivers(store, message) : 0;
  keyspace.chargeWork((message.channel.length + message.payload.length) / COPIED_BYTES);
  keyspace.effects.addMessage(message);
  return receivers;
}
