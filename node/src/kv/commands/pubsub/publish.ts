/**
 * `PUBLISH` as a logged command. Each replica delivers the message to its own subscribers. A script gets the
 * number of receivers from the replicated counts. Otherwise the reply in the log is 0, which the connection
 * replaces.
 */
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import type { Command, Context } from '../../declaration/command.ts';
import type { ChannelMessage } from '../../keyspace/channel-message.ts';
import { COPIED_BYTES } from '../../limits.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { countRelayGap, parseRelayGap, relayCursorOf, setRelayCursor } from '../../state/relay-cursors.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';

const PUBLISH = 608;
const SPUBLISH = 609;

export const PUBLISH_COMMANDS: readonly Command[] = [
  storeCommand({
    syntax: 'PUBLISH channel message',
    summary: 'Publish a message to a channel',
    group: 'pubsub',
    code: PUBLISH,
    flags: ['pubsub', 'loading', 'stale', 'fast', 'may_replicate'],
    shard: 'first',
    isLogged: true,
    channels: ([channel]) => [channel],
    run: (store, args, context) => publish(store, context, messageOf(PUBLISH, args)),
  }),
  storeCommand({
    syntax: 'SPUBLISH shardchannel message',
    summary: 'Publish a message to a shard channel',
    group: 'pubsub',
    code: SPUBLISH,
    flags: ['pubsub', 'loading', 'stale', 'fast', 'may_replicate'],
    shardChannels: 'first',
    isLogged: true,
    channels: ([channel]) => [channel],
    run: (store, args, context) => publish(store, context, messageOf(SPUBLISH, args)),
  }),
];

/** Only replicas of earlier releases log this command. They have checked the publisher's permissions. */
export const RELAYED_PUBLISH = storeCommand({
  syntax: 'kv.publish is-sharded channel message',
  summary: 'Publish a message while message logging is on',
  group: 'internal',
  code: INTERNAL.publish,
  flags: ['write'],
  run: (store, [isSharded, channel, payload], context) =>
    publish(store, context, { isSharded: isSharded === '1', channel, payload }),
});

/** Returns 0 and does nothing unless the cursor is as expected, so that no batch is published twice. */
export const FOREIGN_PUBLISH = storeCommand({
  syntax: 'kv.relay shard expected-cursor cursor gap [channel-or-message ...]',
  summary: 'Publish the next messages of another shard',
  group: 'internal',
  code: INTERNAL.relay,
  flags: ['write'],
  run(store, [shard, expected, cursor, gapText, ...texts], context) {
    const { definitions } = store.state;
    if (relayCursorOf(definitions, Number(shard)) !== expected) return 0;
    setRelayCursor(definitions, Number(shard), cursor);
    const gap = parseRelayGap(gapText);
    if (gap !== undefined) countRelayGap(definitions, gap);
    store.work.charge(texts.length / 2);
    for (let at = 0; at + 1 < texts.length; at += 2) {
      const [channel, payload] = [texts[at] as string, texts[at + 1] as string];
      publish(store, context, { isSharded: false, channel, payload, isForeign: true });
    }
    return 1;
  },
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
