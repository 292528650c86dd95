/**
 * `PUBLISH` as a command of the log: in a transaction, in a script, or behind a write of its connection. Each replica delivers the message to
 * its own subscribers. These are no part of the state, so the reply that all replicas agree on is 0.
 */
import { type Command } from '../../declaration/command.ts';
import type { ChannelMessage } from '../../keyspace/channel-message.ts';
import { COPIED_BYTES } from '../../limits.ts';
import { command } from '../../declaration/declaration.ts';
import { type Keyspace } from '../../keyspace/keyspace.ts';

const PUBLISH = 608;
const SPUBLISH = 609;

export const PUBLISH_COMMANDS: readonly Command[] = [
  command({
    syntax: 'PUBLISH channel message',
    summary: 'Send a message',
    difference: 'returns 0 in a script',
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
    summary: 'Send a message to a shard channel',
    difference: 'returns 0 in a script',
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

export function messageOf(code: number, args: readonly string[]): ChannelMessage {
  return { isSharded: code === SPUBLISH, channel: args[0] as string, payload: args[1] as string };
}

/** It changes no key, but is logged so that every replica executes it. */
function publish(keyspace: Keyspace, message: ChannelMessage): number {
  keyspace.chargeWork((message.channel.length + message.payload.length) / COPIED_BYTES);
  keyspace.effects.addMessage(message);
  return 0;
}
