/**
 * `PUBLISH` as a command of the log, which it is in a transaction, in a script, or after an unanswered write
 * of its connection. Each replica delivers the message to its own subscribers. They are not part of the
 * replicated state, so the reply in the log is always 0.
 */
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import type { ChannelMessage } from '../../keyspace/channel-message.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COPIED_BYTES } from '../../limits.ts';

const PUBLISH = 608;
const SPUBLISH = 609;

export const PUBLISH_COMMANDS: readonly Command[] = [
  command({
    syntax: 'PUBLISH channel message',
    summary: 'Publish a message to a channel',
    difference: 'Returns 0 in a script',
    group: 'pubsub',
    code: PUBLISH,
    since: 3,
    flags: ['pubsub', 'loading', 'stale', 'fast', 'may_replicate'],
    isLogged: true,
    channels: ([channel]) => [channel],
    run: (keyspace, args) => publish(keyspace, messageOf(PUBLISH, args)),
  }),
  command({
    syntax: 'SPUBLISH shardchannel message',
    summary: 'Publish a message to a shard channel',
    difference: 'Returns 0 in a script',
    group: 'pubsub',
    code: SPUBLISH,
    since: 3,
    flags: ['pubsub', 'loading', 'stale', 'fast', 'may_replicate'],
    isLogged: true,
    channels: ([channel]) => [channel],
    run: (keyspace, args) => publish(keyspace, messageOf(SPUBLISH, args)),
  }),
];

export function isPublish(code: number): boolean {
  return code === PUBLISH || code === SPUBLISH;
}

/** The number of arguments must have been checked. */
export function messageOf(code: number, args: readonly string[]): ChannelMessage {
  const reader = new ArgumentReader(args);
  return { isSharded: code === SPUBLISH, channel: reader.next(), payload: reader.next() };
}

function publish(keyspace: Keyspace, message: ChannelMessage): number {
  keyspace.chargeWork((message.channel.length + message.payload.length) / COPIED_BYTES);
  keyspace.effects.addMessage(message);
  return 0;
}
