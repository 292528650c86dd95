/**
 * The pub/sub messages between replicas, none of which is written to disk. A text is length 4 · bytes, and a
 * list runs to the end of its frame. `docs/internals/protocol.md` lists the fields.
 */
import { Corruption } from '../../lib/errors.ts';
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import type { Ballot, Slot } from '../paxos/ballot.ts';
import type { FrameReader, FrameWriter } from './frame.ts';

/**
 * `redirect` is the ID of a client that receives invalidations on behalf of other clients. `gateway` has an
 * empty name, and counts the subscribers that rely on message logging.
 */
export const SUBSCRIPTION_KINDS = ['channel', 'pattern', 'shard', 'redirect', 'gateway'] as const;
export type SubscriptionKind = (typeof SUBSCRIPTION_KINDS)[number];

/**
 * Pub/sub messages that a replica of release 0.6.0 sends to the leader of `ballot`, around the log. See
 * `replica/pubsub/older-publishers.ts`.
 */
export interface MessageBatch {
  readonly ballot: Ballot;
  readonly process: number;
  readonly number: number;
  readonly messages: readonly ChannelMessage[];
}

/** A batch with its position: after `slot` of the log, and after `offset` bytes of messages in its ballot. */
export interface Published extends MessageBatch {
  readonly kind: 'published';
  readonly slot: Slot;
  readonly offset: number;
}

/** The current number of the sender's clients that have this subscription. */
export interface SubscriberCount {
  readonly kind: SubscriptionKind;
  readonly name: string;
  readonly count: number;
}

export type PubSubMessage =
  | (MessageBatch & { readonly kind: 'publish' })
  /** The sender is no longer the leader, and has not distributed this batch. */
  | { readonly kind: 'publishDeclined'; readonly process: number; readonly number: number }
  | Published
  | { readonly kind: 'publishedAck'; readonly ballot: Ballot; readonly offset: number }
  | { readonly kind: 'subscriptions'; readonly number: number; readonly counts: readonly SubscriberCount[] }
  | { readonly kind: 'subscriptionsAck'; readonly number: number }
  /** An invalidation for a client of the receiver. An empty list of keys means all keys. */
  | { readonly kind: 'invalidate'; readonly client: number; readonly keys: readonly string[] };

/** Ordered by their numeric codes. */
export const PUBSUB_KINDS: readonly PubSubMessage['kind'][] = [
  'publish',
  'publishDeclined',
  'published',
  'publishedAck',
  'subscriptions',
  'subscriptionsAck',
  'invalidate',
];
const KIND_SET: ReadonlySet<string> = new Set(PUBSUB_KINDS);

/** The maximum overhead of a list element, beyond the bytes of its strings. */
export const ELEMENT_BYTES = 9;

export function isPubSubMessage(message: { readonly kind: string }): message is PubSubMessage {
  return KIND_SET.has(message.kind);
}

export function messageBytes({ channel, payload }: ChannelMessage): number {
  return ELEMENT_BYTES + channel.length + payload.length;
}

/** Returns an upper bound for the size of the list at the end of a message. */
export function listBytes(message: PubSubMessage): number {
  if ('messages' in message) return message.messages.reduce((sum, each) => sum + messageBytes(each), 0);
  if ('counts' in message)
    return message.counts.reduce((sum, { name }) => sum + ELEMENT_BYTES + name.length, 0);
  return 'keys' in message ? message.keys.reduce((sum, key) => sum + ELEMENT_BYTES + key.length, 0) : 0;
}

export function writePubSubMessage(message: PubSubMessage, writer: FrameWriter): void {
  switch (message.kind) {
    case 'publish':
      return writeBatch(message, writer);
    case 'publishDeclined':
      writer.uint48(message.process);
      return writer.uint48(message.number);
    case 'published':
      writer.uint48(message.slot);
      writer.uint48(message.offset);
      return writeBatch(message, writer);
    case 'publishedAck':
      writer.ballot(message.ballot);
      return writer.uint48(message.offset);
    case 'subscriptions':
      writer.uint48(message.number);
      for (const { kind, name, count } of message.counts) {
        writer.byte(SUBSCRIPTION_KINDS.indexOf(kind));
        writer.text(name);
        writer.uint32(count);
      }
      return;
    case 'subscriptionsAck':
      return writer.uint48(message.number);
    case 'invalidate':
      writer.uint48(message.client);
      for (const key of message.keys) writer.text(key);
  }
}

export function readPubSubMessage(kind: PubSubMessage['kind'], reader: FrameReader): PubSubMessage {
  switch (kind) {
    case 'publish':
      return { kind, ...readBatch(reader) };
    case 'publishDeclined':
      return { kind, process: reader.uint48(), number: reader.uint48() };
    case 'published':
      return { kind, slot: reader.uint48(), offset: reader.uint48(), ...readBatch(reader) };
    case 'publishedAck':
      return { kind, ballot: reader.ballot(), offset: reader.uint48() };
    case 'subscriptions':
      return { kind, number: reader.uint48(), counts: readList(reader, () => readCount(reader)) };
    case 'subscriptionsAck':
      return { kind, number: reader.uint48() };
    case 'invalidate':
      return { kind, client: reader.uint48(), keys: readList(reader, () => reader.text()) };
  }
}

function writeBatch(batch: MessageBatch, writer: FrameWriter): void {
  writer.ballot(batch.ballot);
  writer.uint48(batch.process);
  writer.uint48(batch.number);
  for (const { isSharded, channel, payload } of batch.messages) {
    writer.byte(isSharded ? 1 : 0);
    writer.text(channel);
    writer.text(payload);
  }
}

function readBatch(reader: FrameReader): MessageBatch {
  return {
    ballot: reader.ballot(),
    process: reader.uint48(),
    number: reader.uint48(),
    messages: readList(reader, () => ({
      isSharded: reader.byte() === 1,
      channel: reader.text(),
      payload: reader.text(),
    })),
  };
}

function readCount(reader: FrameReader): SubscriberCount {
  const kind = SUBSCRIPTION_KINDS[reader.byte()];
  if (kind === undefined) throw new Corruption('a frame has an unknown kind of subscription');
  return { kind, name: reader.text(), count: reader.uint32() };
}

function readList<Element>(reader: FrameReader, readElement: () => Element): Element[] {
  const elements: Element[] = [];
  while (!reader.isAtEnd) elements.push(readElement());
  return elements;
}
