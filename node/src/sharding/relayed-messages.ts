/** The body of `POST /v1/shard/messages`. Each message is length 4 · channel · length 4 · payload. */
import { InvalidInput } from '../../lib/errors.ts';
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';

/** A length is an unsigned 32-bit integer, little-endian. */
const LENGTH_BYTES = 4;

export function encodeMessage({ channel, payload }: ChannelMessage): Buffer {
  const bytes = Buffer.allocUnsafe(2 * LENGTH_BYTES + channel.length + payload.length);
  let offset = 0;
  for (const text of [channel, payload]) {
    offset = bytes.writeUInt32LE(text.length, offset);
    offset += bytes.write(text, offset, 'latin1');
  }
  return bytes;
}

/** Throws `InvalidInput`. */
export function decodeMessages(body: Buffer, countMax: number): ChannelMessage[] {
  let offset = 0;
  const text = (): string => {
    const start = offset + LENGTH_BYTES;
    offset = start > body.length ? start : start + body.readUInt32LE(offset);
    if (offset > body.length)
      throw new InvalidInput('the length of the body', body.length, `must be at least ${offset}`);
    return body.toString('latin1', start, offset);
  };
  const messages: ChannelMessage[] = [];
  while (offset < body.length) {
    messages.push({ isSharded: false, channel: text(), payload: text(), isForeign: true });
    if (messages.length > countMax)
      throw new InvalidInput('the number of messages', messages.length, `must be at most ${countMax}`);
  }
  return messages;
}
