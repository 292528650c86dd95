/**
 * The response to `GET /v1/shard/messages`: a list of texts, each of which is length 4 · bytes. They are the
 * cursors `end` and `quietSince`, the kind of a gap, and then the channel and the payload of each message.
 */
import { InvalidInput } from '../../lib/errors.ts';
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import { parseRelayGap } from '../kv/state/relay-cursors.ts';
import type { MessagePosition } from '../pubsub/message-history.ts';
import type { OutgoingBatch } from '../pubsub/outgoing-messages.ts';

/** A length is an unsigned 32-bit integer, little-endian. */
const LENGTH_BYTES = 4;

export interface Cursor extends MessagePosition {
  /** A restored or recovered shard has another cluster ID, and other positions. Empty if it is not known. */
  readonly cluster: string;
}

export interface RelayedBatch extends OutgoingBatch {
  readonly end: Cursor;
}

export function cursorText({ cluster, slot, count }: Cursor): string {
  return `${cluster}.${slot}.${count}`;
}

/** Throws `InvalidInput`. */
export function parseCursor(text: string): Cursor {
  const [, cluster, slot, count] = /^([\da-f]{0,32})\.(\d{1,15})\.(\d{1,15})$/.exec(text) ?? [];
  if (cluster === undefined) throw new InvalidInput('cursor', text, 'must have the form CLUSTER.SLOT.COUNT');
  return { cluster, slot: Number(slot), count: Number(count) };
}

export function encodeBatch(cluster: string, { end, quietSince, gap, messages }: OutgoingBatch): Buffer {
  const texts = [
    ...[end, quietSince].map(({ slot, count }) => cursorText({ cluster, slot, count })),
    gap ?? '',
    ...messages.flatMap(({ channel, payload }) => [channel, payload]),
  ];
  const bytes = Buffer.allocUnsafe(texts.reduce((sum, text) => sum + LENGTH_BYTES + text.length, 0));
  let offset = 0;
  for (const text of texts) {
    offset = bytes.writeUInt32LE(text.length, offset);
    offset += bytes.write(text, offset, 'latin1');
  }
  return bytes;
}

/** Throws `InvalidInput`. */
export function decodeBatch(body: Buffer): RelayedBatch {
  let offset = 0;
  const text = (): string => {
    const start = offset + LENGTH_BYTES;
    offset = start > body.length ? start : start + body.readUInt32LE(offset);
    if (offset > body.length)
      throw new InvalidInput('the length of the body', body.length, `must be at least ${offset}`);
    return body.toString('latin1', start, offset);
  };
  const head = { end: parseCursor(text()), quietSince: parseCursor(text()), gap: parseRelayGap(text()) };
  const messages: ChannelMessage[] = [];
  while (offset < body.length) messages.push({ isSharded: false, channel: text(), payload: text() });
  return { ...head, messages };
}
