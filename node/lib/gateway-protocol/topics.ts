/** The subscriptions of a connection, as a gateway and a replica exchange them. */
import { LISTED_TOPICS_BYTES_MAX, TOPICS_PIECE_BYTES } from './limits.ts';

/** A frame names a kind by its index in this list. */
export const TOPIC_KIND_CODES = ['channel', 'pattern', 'shard'] as const;

type Kind = (typeof TOPIC_KIND_CODES)[number];

export type Topic = readonly [kind: Kind, name: string];
export type TopicChange = readonly [kind: Kind, name: string, isSubscribed: boolean];

/** The approximate size of an encoded topic, without its name. */
const ENCODING_BYTES = 16;

export function encodedBytes(topics: Iterable<Topic | TopicChange>): number {
  let bytes = 0;
  for (const [, name] of topics) bytes += ENCODING_BYTES + name.length;
  return bytes;
}

export function countShardChannels(topics: readonly Topic[]): number {
  return topics.filter(([kind]) => kind === 'shard').length;
}

/** Divides topics or changes into the lists for single frames. */
export function* inPieces<Item extends Topic | TopicChange>(items: Iterable<Item>): Generator<Item[], void> {
  let piece: Item[] = [];
  let bytes = 0;
  for (const item of items) {
    piece.push(item);
    bytes += ENCODING_BYTES + item[1].length;
    if (bytes < TOPICS_PIECE_BYTES) continue;
    yield piece;
    piece = [];
    bytes = 0;
  }
  if (piece.length > 0) yield piece;
}

export class TopicSet implements Iterable<Topic> {
  size = 0;
  nameBytes = 0;
  /** Most connections never subscribe, so each set is created when it is needed. */
  readonly #names: Partial<Record<Kind, Set<string>>> = {};

  constructor(topics: Iterable<Topic> = []) {
    for (const [kind, name] of topics) this.apply([kind, name, true]);
  }

  /** Whether a state may list these topics. */
  get isListable(): boolean {
    return this.nameBytes + ENCODING_BYTES * this.size <= LISTED_TOPICS_BYTES_MAX;
  }

  apply([kind, name, isSubscribed]: TopicChange): void {
    const names = (this.#names[kind] ??= new Set());
    const sizeBefore = names.size;
    if (isSubscribed) names.add(name);
    else names.delete(name);
    const change = names.size - sizeBefore;
    this.size += change;
    this.nameBytes += change * name.length;
  }

  *[Symbol.iterator](): Iterator<Topic> {
    for (const kind of TOPIC_KIND_CODES) for (const name of this.#names[kind] ?? []) yield [kind, name];
  }
}
