/**
 * `PUBLISH` as a command of the log: in a transaction, in a script, or behind a write of its connection. Each replica delivers the message to
 * its own subscribers. These are no part of the state, so the reply that all replicas agree on is 0.
 */
import { command, type Command } from '../../declaration/command.ts';
import type { ChannelMessage } from '../../keyspace/channel-message.ts';
import { COPIED_BYTES } from '../../limits.ts';

const PUBLISH = 608;
const SPUBLISH = 609;

export const PUBLISH_COMMANDS: readonly Command[] = [
  publishCommand(PUBLISH, 'PUBLISH'),
  publishCommand(SPUBLISH, 'SPUBLISH'),
];

export function isPublish(code: number): boolean {
  return code === PUBLISH || code === SPUBLISH;
}

export function messageOf(code: number, args: readonly string[]): ChannelMessage {
  return { isSharded: code === SPUBLISH, channel: args[0] as string, payload: args[1] as string };
}

function publishCommand(code: number, name: string): Command {
  const publish = command(code, name, 3, 'pubsub loading stale fast may_replicate', '', (keyspace, args) => {
    const message = messageOf(code, args);
    keyspace.chargeWork((message.channel.length + message.payload.length) / COPIED_BYTES);
    keyspace.effects.addMessage(message);
    return 0;
  });
  // Every replica must execute it, though it changes no key.
  return { ...publish, access: 'write' };
}
