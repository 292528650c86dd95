/** The input of the encoder. Each function starts a new iteration, because some parts are read twice. */
import type { FilterHeader } from '../../bloom/filter-header.ts';
import type { Integer } from '../../integer.ts';
import type { ProducerState } from '../stream-producers.ts';
import type { Text } from './pieces.ts';

export type SourceValue =
  | { readonly type: 'string'; readonly text: Text }
  | { readonly type: 'json'; readonly text: Text }
  | SourceList
  | ({ readonly type: 'set' } & Counted<Text>)
  | ({ readonly type: 'zset' } & Counted<SourceMember>)
  | SourceFilter
  | SourceHash
  | SourceStream;

export interface Counted<Item> {
  readonly length: number;
  readonly all: () => Iterable<Item>;
}

export interface SourceList extends Counted<Text> {
  readonly type: 'list';
  readonly from: (index: number) => Iterable<Text>;
}

export interface SourceFilter {
  readonly type: 'bloom';
  readonly header: FilterHeader;
  /** The bytes of all layers, one after the other. */
  readonly text: Text;
}

export interface SourceMember {
  readonly member: Text;
  readonly score: number;
}

/** An undefined item stands for an expired field, which `length` does not count. */
export interface SourceHash extends Counted<SourceField | undefined> {
  readonly type: 'hash';
  /** The earliest expiry time of a field, or 0 if no field has one. */
  readonly firstExpiryMs: number;
}

export interface SourceField {
  readonly name: Text;
  readonly payload: Text;
  /** It is 0 if the field does not expire. */
  readonly expiryMs: number;
}

/** Each ID consists of 16 big-endian bytes. Entries and pending entries ascend by ID. */
export interface SourceStream extends Counted<SourceEntry> {
  readonly type: 'stream';
  readonly lastId: string;
  readonly highestDeletedId: string;
  readonly added: Integer;
  readonly groups: Counted<SourceGroup>;
  /** Whether a group has entries that `XNACK` has released. */
  readonly hasReleased: boolean;
  /** It is missing if the stream has never been used with `XADD … IDMP`. */
  readonly producers?: SourceProducers;
}

export interface SourceProducers extends ProducerState, Counted<SourceProducer> {}

/** The messages of a producer, oldest first. */
interface SourceProducer extends Counted<{ readonly name: string; readonly id: string }> {
  readonly name: string;
}

export interface SourceEntry {
  readonly id: string;
  /** The approximate size, which determines where a block of entries ends. */
  readonly bytes: number;
  /** Returns alternating names and values. */
  readonly fields: () => readonly Text[];
}

export interface SourceGroup {
  readonly name: string;
  readonly lastId: string;
  readonly entriesRead: Integer | undefined;
  readonly pending: Counted<SourcePending>;
  readonly consumers: Counted<SourceConsumer>;
  /** The pending entries that have no consumer, in the order in which `XNACK` has released them. */
  readonly released: Counted<SourcePending>;
}

export interface SourceConsumer {
  readonly name: string;
  readonly seenMs: number;
  readonly activeMs: number | undefined;
  readonly pending: Counted<SourcePending>;
}

export interface SourcePending {
  readonly id: string;
  readonly deliveredMs: number;
  readonly deliveries: Integer;
}
