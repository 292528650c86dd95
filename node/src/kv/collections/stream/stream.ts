/**
 * A stream during a command: its entries in id order, and metadata that outlives deleted entries, which is
 * why an empty stream is kept. A short stream is packed into the value of its record, and a long one stores
 * its entries in a sequence.
 *
 *     own        last id 16 · highest deleted id 16 · entries ever added 8
 *     packed     own · entries, each with its length in front
 *     entry      id 16 · fields and values, each with its length in front
 *
 * A stream with consumer groups is never packed. A second sequence holds them (`stream-group.ts`), and its
 * size (8) follows `own`. Neither is a stream with producers (`stream-producers.ts`). It always has the second
 * sequence, even an empty one, and a third, whose own part comes last.
 *
 *     const stream = new Stream(keyspace, key);
 *     stream.add(id, fields);
 *     stream.save();
 */
import { addIntegers, type Integer } from '../../../../lib/redis/integer.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { ElementMeter } from '../../metering/element-meter.ts';
import { CollectionRecord, type Opening } from '../collection-record.ts';
import { type Contents, packedElements, packedValue } from '../../pages/collection-value.ts';
import { lengthBytes, lengthText, textsIn, withLength } from '../../pages/entry-text.ts';
import {
  entryLength,
  type LongEntry,
  type NewEntry,
  SHORT_ENTRY_BYTES_MAX,
  type StoredEntry,
} from '../../pages/long-entry.ts';
import type { Sequence } from '../../pages/sequence.ts';
import { SortedRows } from '../sorted/sorted-rows.ts';
import { type GroupPosition, StreamGroup } from './stream-group.ts';
import { eightBytes, FIRST_ID, idAfter, integerAt, type StreamId } from './stream-id.ts';
import { StreamProducers } from './stream-producers.ts';

/** The layout above. */
const ID_BYTES = FIRST_ID.length;
export const DELETED_AT = ID_BYTES;
export const ADDED_AT = 2 * ID_BYTES;
export const OWN_BYTES = ADDED_AT + 8;
export const PRODUCERS_AT = OWN_BYTES + 8;

/** Entries that exceed this total size move into a sequence, because each change rewrites a packed stream. */
const PACKED_BYTES_MAX = 512;
/** The overhead of an entry in a sequence, beyond its bytes and its length prefix: its share of the page. */
const ENTRY_BYTES = 7;
export interface StreamEntry {
  readonly id: StreamId;
  /** Alternating fields and values. Those of a long entry are read when they are first used. */
  readonly fields: readonly string[];
}

export class Stream {
  readonly #record: CollectionRecord;
  /** Set while the stream is packed. */
  #packed: string[] | undefined;
  /** Set while the entries are stored in a sequence. */
  #sequence: Sequence | undefined;
  /** Set while the stream has consumer groups or producers. */
  #groupRows: SortedRows | undefined;
  #producers: StreamProducers | undefined;
  /** The size of the entries, excluding the groups and the producers. */
  #bytes: number;
  /** The id of the newest entry ever added, unless it was set higher. The next id must be greater. */
  lastId = FIRST_ID;
  highestDeletedId = FIRST_ID;
  /** The number of entries ever added, unless it was set explicitly. */
  added: Integer = 0;

  /** An absent key is an empty stream. Refuses the command if the value has another type. */
  constructor(keyspace: Keyspace, key: string, opening: Opening = 'present') {
    this.#record = new CollectionRecord(keyspace, key, 'stream', opening);
    const { packed: value, places } = this.#record;
    this.#bytes = places?.bytes ?? 0;
    if (places !== undefined) {
      this.#sequence = keyspace.collections.sequence(places.roots[0]);
      this.#readOwn(places.own);
      if (places.roots.length === 1) return;
      const groupBytes = Number(integerAt(places.own, OWN_BYTES));
      this.#groupRows = new SortedRows(keyspace.collections.sequence(places.roots[1]), groupBytes);
      this.#bytes -= groupBytes;
      if (places.roots.length === 2) return;
      const sequence = keyspace.collections.sequence(places.roots[2]);
      this.#producers = new StreamProducers(sequence, places.own.slice(PRODUCERS_AT));
      this.#bytes -= this.#producers.rows.bytes;
      return;
    }
    const packed = value === undefined ? '' : (packedElements(value) ?? '');
    this.#packed = textsIn(packed, OWN_BYTES);
    if (packed !== '') this.#readOwn(packed);
  }

  /** See `Effects.addStreamEvent`. */
  notify(event: string): void {
    this.#record.keyspace.effects.addStreamEvent(event, this.#record.key);
  }

  get exists(): boolean {
    return this.#record.exists;
  }

  get length(): number {
    return this.#packed?.length ?? this.#entries().length;
  }

  /** Equals `bytesBetween` for all entries, but visits none. */
  get bytes(): number {
    return this.#packed === undefined
      ? this.#bytes - this.length * ENTRY_BYTES
      : this.bytesBetween(0, this.length);
  }

  /** How many entries have a lower id. */
  countBefore(id: StreamId): number {
    if (this.#packed === undefined) return this.#entries().find(comparison(id)).position;
    // An entry begins with its id.
    const position = this.#packed.findIndex((entry) => entry >= id);
    return position === -1 ? this.#packed.length : position;
  }

  /** How many entries have this id or a lower one. */
  countThrough(id: StreamId): number {
    const next = idAfter(id);
    return next === undefined ? this.length : this.countBefore(next);
  }

  has(id: StreamId): boolean {
    return (
      this.#packed?.some((entry) => entry.startsWith(id)) ?? this.#entries().find(comparison(id)).isFound
    );
  }

  entry(id: StreamId): StreamEntry | undefined {
    return this.has(id) ? this.at(this.countBefore(id)) : undefined;
  }

  at(position: number): StreamEntry | undefined {
    if (position < 0 || position >= this.length) return undefined;
    return this.#entryOf(this.#packed?.[position] ?? this.#entries().get(position));
  }

  /** Iterates from a position in the given direction. The stream must not change during the iteration. */
  *from(position: number, direction: 1 | -1): Generator<StreamEntry> {
    if (this.#packed === undefined)
      for (const entry of this.#entries().from(position, direction)) yield this.#entryOf(entry);
    else
      for (let at = position; at >= 0 && at < this.#packed.length; at += direction)
        yield this.#entryOf(this.#packed[at] as string);
  }

  #entryOf(entry: StoredEntry): StreamEntry {
    const { meter } = this.#record.keyspace.collections;
    if (typeof entry !== 'string') return new LongStreamEntry(entry, meter);
    return { id: entry.slice(0, ID_BYTES), fields: fieldsIn(entry, ID_BYTES, meter) };
  }

  /** Returns the size of the entries in the range [from, to), including their length prefixes. */
  bytesBetween(from: number, to: number): number {
    if (this.#packed !== undefined)
      return this.#packed.slice(from, to).reduce((sum, entry) => sum + entry.length, 0);
    const { length } = this.#entries();
    // Measure either the range or the rest, whichever has fewer entries.
    if (to - from <= length / 2) return this.#entries().bytesBetween(from, to);
    const others = this.#entries().bytesBetween(0, from) + this.#entries().bytesBetween(to, length);
    return this.bytes - others;
  }

  /** `id` must be greater than `lastId`. `fields` are alternating fields and values. */
  add(id: StreamId, fields: readonly string[]): void {
    const entry = newEntryOf(id, fields);
    this.lastId = id;
    this.added = addIntegers(this.added, 1) ?? this.added;
    if (this.#packed !== undefined) {
      const length = this.#packed.reduce((sum, each) => sum + each.length, entryLength(entry));
      if (typeof entry === 'string' && length <= PACKED_BYTES_MAX) {
        this.#packed.push(entry);
        return;
      }
      this.#spread(this.#packed);
    }
    this.#entries().insert(this.#entries().length, entry);
    this.#bytes += bytesOf(entry);
  }

  /** Returns whether there was such an entry. */
  delete(id: StreamId): boolean {
    if (!this.has(id)) return false;
    const position = this.countBefore(id);
    this.remove(position, position + 1);
    if (id > this.highestDeletedId) this.highestDeletedId = id;
    return true;
  }

  /** Removes the entries in the range [from, to). */
  remove(from: number, to: number): void {
    if (this.#packed !== undefined) {
      this.#packed.splice(from, to - from);
      return;
    }
    this.#bytes -= this.bytesBetween(from, to) + (to - from) * ENTRY_BYTES;
    this.#entries().remove(from, to);
  }

  get groupCount(): number {
    return this.#groupRows === undefined ? 0 : StreamGroup.count(this.#groupRows);
  }

  groups(): Iterable<StreamGroup> {
    return this.#groupRows === undefined ? [] : StreamGroup.all(this.#groupRows);
  }

  group(name: string): StreamGroup | undefined {
    return this.#groupRows === undefined ? undefined : StreamGroup.find(this.#groupRows, name);
  }

  /** Creates a group. No group with this name may exist. */
  createGroup(name: string, position: GroupPosition): StreamGroup {
    return StreamGroup.create(this.#openGroupRows(), name, position);
  }

  /** It is undefined unless the stream has been used with `IDMP` or `XCFGSET`. */
  get producers(): StreamProducers | undefined {
    return this.#producers?.isUsed === true ? this.#producers : undefined;
  }

  /** The stream must be saved afterwards. */
  openProducers(): StreamProducers {
    const producers = this.#extend();
    producers.beginUse();
    return producers;
  }

  /** See `StreamGroup.release`. The third sequence tells `DUMP` that it must look for released entries. */
  release(group: StreamGroup, id: StreamId, deliveries: Integer): void {
    this.#extend();
    group.release(id, deliveries);
  }

  #extend(): StreamProducers {
    this.#openGroupRows();
    return (this.#producers ??= new StreamProducers(this.#record.sequence()));
  }

  #openGroupRows(): SortedRows {
    if (this.#packed !== undefined) this.#spread(this.#packed);
    return (this.#groupRows ??= new SortedRows(this.#record.sequence()));
  }

  /** Writes the stream to its record. This is the last call on the stream. */
  save(): void {
    if (this.#groupRows?.sequence.length === 0 && this.#producers === undefined) {
      this.#groupRows.sequence.abandon();
      this.#groupRows = undefined;
    }
    if (this.length === 0 && this.#packed === undefined && this.#groupRows === undefined) {
      this.#entries().abandon();
      this.#packed = [];
    }
    const bytes = this.#bytes + (this.#groupRows?.bytes ?? 0) + (this.#producers?.rows.bytes ?? 0);
    this.#record.save(this.#contents(bytes));
  }

  #contents(bytes: number): Contents {
    const own = this.lastId + this.highestDeletedId + eightBytes(this.added);
    if (this.#packed !== undefined)
      return packedValue(this.#packed.reduce((text, entry) => text + withLength(entry), own));
    const { root } = this.#entries();
    const rows = this.#groupRows;
    if (rows === undefined) return { bytes, roots: [root], own };
    const roots = [root, rows.sequence.root];
    if (this.#producers !== undefined) roots.push(this.#producers.rows.sequence.root);
    return { bytes, roots, own: own + eightBytes(rows.bytes) + (this.#producers?.own ?? '') };
  }

  #entries(): Sequence {
    return this.#sequence as Sequence;
  }

  #spread(entries: readonly string[]): void {
    this.#packed = undefined;
    this.#sequence = this.#record.sequence();
    for (const entry of entries) {
      this.#sequence.insert(this.#sequence.length, entry);
      this.#bytes += bytesOf(entry);
    }
  }

  #readOwn(own: string): void {
    this.lastId = own.slice(0, DELETED_AT);
    this.highestDeletedId = own.slice(DELETED_AT, ADDED_AT);
    this.added = integerAt(own, ADDED_AT);
  }
}

/** Returns the accounted size of an entry in a sequence. */
function bytesOf(entry: NewEntry): number {
  const length = entryLength(entry);
  return lengthBytes(length) + length + ENTRY_BYTES;
}

/** Returns the size of fields and values in an entry, including their length prefixes. */
export function fieldsBytes(fields: readonly string[]): number {
  let bytes = 0;
  for (const { length } of fields) bytes += lengthBytes(length) + length;
  return bytes;
}

/** Joins the short fields, and keeps each long one as a part of its own. */
function newEntryOf(id: StreamId, fields: readonly string[]): NewEntry {
  let parts: string[] | undefined;
  let text: string = id;
  for (const field of fields) {
    text += lengthText(field.length);
    if (field.length <= SHORT_ENTRY_BYTES_MAX) text += field;
    else {
      (parts ??= []).push(text, field);
      text = '';
    }
  }
  return parts === undefined ? text : [...parts, text];
}

function fieldsIn(text: string, from: number, meter: ElementMeter): string[] {
  const fields = textsIn(text, from);
  meter.visited(fields.length);
  return fields;
}

class LongStreamEntry implements StreamEntry {
  readonly id: StreamId;
  readonly #entry: LongEntry;
  readonly #meter: ElementMeter;
  #fields: readonly string[] | undefined;

  constructor(entry: LongEntry, meter: ElementMeter) {
    this.id = entry.slice(0, ID_BYTES);
    this.#entry = entry;
    this.#meter = meter;
  }

  get fields(): readonly string[] {
    return (this.#fields ??= fieldsIn(this.#entry.slice(ID_BYTES), 0, this.#meter));
  }
}

function comparison(id: StreamId): (bytes: Buffer, start: number) => number {
  return (bytes, start) => {
    for (let index = 0; index < ID_BYTES; index += 1) {
      const order = (bytes[start + index] as number) - id.charCodeAt(index);
      if (order !== 0) return order;
    }
    return 0;
  };
}
