/**
 * Stores consecutive events of the history in reusable memory outside of the JavaScript heap. As strings they
 * would each live for seconds, so the garbage collector would copy them twice and retain several times their
 * size.
 */
import { lasting, reportedBytes } from '../kv/database/changes/change-listener.ts';
import { VALUE_TYPES, type ValueType } from '../kv/heap/value-type.ts';
import { ChangeEvent, type ChangeKind } from './change-event.ts';
import type { LongChange } from './long-values.ts';

const KINDS: readonly ChangeKind[] = ['put', 'delete', 'expire', 'evict', 'clear'];

/** The indexes of an event's numeric fields. */
const REVISION = 0;
const CREATE_REVISION = 1;
const VERSION = 2;
const EXPIRES_AT = 3;
/** Combines the database, the type and the kind, with the kind as the least significant part. */
const TAG = 4;
/**
 * The offsets at which the key, the value and the previous value begin, and at which the previous value ends.
 * The end is `ABSENT` if there was no previous value.
 */
const KEY_START = 5;
const VALUE_START = 6;
const PREVIOUS_START = 7;
const PREVIOUS_END = 8;
const NUMBERS = 9;
const ABSENT = -1;

const TAGS_PER_DATABASE = VALUE_TYPES.length * KINDS.length;

/** The size of an event without its key and values. */
export const EVENT_BYTES = NUMBERS * Float64Array.BYTES_PER_ELEMENT;

/** The first buffer for keys and values holds a few hundred keys, so that it rarely has to grow. */
const TEXT_BYTES_MIN = 16 * 1024;

/** The memory of the objects that attach long values to an event. */
const LONG_CHANGE_BYTES = 96;

export function longBytes({ value, previous }: LongChange): number {
  return LONG_CHANGE_BYTES + reportedBytes(value, previous);
}

export class HistoryChunk {
  /** The size at which the chunk is full. */
  readonly bytesMax: number;
  /** Position of its first event. */
  first = 0;
  count = 0;
  /** The size of the chunk's events, including their keys and values. */
  bytes = 0;
  readonly #numbers: Float64Array;
  /**
   * Grows with its content. The events of collections have no values, so a buffer of `bytesMax` would stay
   * almost empty, and yet be resident if the allocator makes it from memory that has been used before.
   */
  #texts = Buffer.alloc(0);
  #textsEnd = 0;
  /** The last event, if its strings did not fit. This way the largest values are never copied. */
  #overflow: ChangeEvent | undefined;
  /** The values of the events about long strings, by position. */
  readonly #long = new Map<number, LongChange>();

  constructor(eventsMax: number, bytesMax: number) {
    this.#numbers = new Float64Array(eventsMax * NUMBERS);
    this.bytesMax = bytesMax;
  }

  get isFull(): boolean {
    return this.count * NUMBERS === this.#numbers.length || this.bytes >= this.bytesMax;
  }

  /** Empties the chunk for reuse at `position`. */
  beginAt(position: number): void {
    this.first = position;
    this.count = 0;
    this.bytes = 0;
    this.#textsEnd = 0;
    this.#overflow = undefined;
    this.#long.clear();
  }

  /** The chunk must not be full. The arguments are those of a `ChangeEvent`, and its database. */
  add(
    kind: ChangeKind,
    key: string,
    value: string,
    previous: string | Uint8Array | undefined,
    revision: number,
    createRevision: number,
    version: number,
    expiresAtMs: number,
    type: ValueType,
    database: number,
  ): void {
    const numbers = this.#numbers;
    const at = this.count * NUMBERS;
    const textBytes = key.length + value.length + (previous?.length ?? 0);
    this.count += 1;
    this.bytes += textBytes + EVENT_BYTES;
    numbers[at + REVISION] = revision;
    // Searching the lists takes a call each, which the most common values can do without.
    const typeIndex = type === VALUE_TYPES[0] ? 0 : VALUE_TYPES.indexOf(type);
    const kindIndex = kind === KINDS[0] ? 0 : KINDS.indexOf(kind);
    numbers[at + TAG] = database * TAGS_PER_DATABASE + typeIndex * KINDS.length + kindIndex;
    const textsEnd = this.#textsEnd + textBytes;
    if (textsEnd > this.bytesMax) {
      this.#overflow = new ChangeEvent(
        kind,
        key,
        value,
        lasting(previous),
        revision,
        createRevision,
        version,
        expiresAtMs,
        type,
      );
      return;
    }
    if (textsEnd > this.#texts.length) this.#growTexts(textsEnd);
    numbers[at + CREATE_REVISION] = createRevision;
    numbers[at + VERSION] = version;
    numbers[at + EXPIRES_AT] = expiresAtMs;
    numbers[at + KEY_START] = this.#textsEnd;
    numbers[at + VALUE_START] = this.#write(key);
    numbers[at + PREVIOUS_START] = this.#write(value);
    numbers[at + PREVIOUS_END] = previous === undefined ? ABSENT : this.#write(previous);
  }

  /** Attaches its values to the event that was added last. */
  addLong(long: LongChange): void {
    this.#long.set(this.first + this.count - 1, long);
    this.bytes += longBytes(long);
  }

  longAt(position: number): LongChange | undefined {
    return this.#long.get(position);
  }

  at(position: number): ChangeEvent {
    return (
      this.#overflowAt(position) ??
      new ChangeEvent(
        this.#kindAt(position),
        this.#text(position, KEY_START),
        this.#text(position, VALUE_START),
        this.#number(position, PREVIOUS_END) === ABSENT ? undefined : this.#text(position, PREVIOUS_START),
        this.#number(position, REVISION),
        this.#number(position, CREATE_REVISION),
        this.#number(position, VERSION),
        this.#number(position, EXPIRES_AT),
        VALUE_TYPES[Math.floor(this.#number(position, TAG) / KINDS.length) % VALUE_TYPES.length],
      )
    );
  }

  revisionAt(position: number): number {
    return this.#number(position, REVISION);
  }

  databaseAt(position: number): number {
    return Math.floor(this.#number(position, TAG) / TAGS_PER_DATABASE);
  }

  /** Returns undefined for a clear, which has no key. */
  keyAt(position: number): string | undefined {
    const overflow = this.#overflowAt(position);
    if (overflow !== undefined) return overflow.key;
    return this.#kindAt(position) === 'clear' ? undefined : this.#text(position, KEY_START);
  }

  #growTexts(neededBytes: number): void {
    const bytes = Math.max(neededBytes, 2 * this.#texts.length, TEXT_BYTES_MIN);
    const texts = Buffer.allocUnsafeSlow(Math.min(bytes, this.bytesMax));
    this.#texts.copy(texts, 0, 0, this.#textsEnd);
    this.#texts = texts;
  }

  /** Returns where the text ends. */
  #write(text: string | Uint8Array): number {
    if (typeof text !== 'string') this.#texts.set(text, this.#textsEnd);
    else if (text.length > 0) this.#texts.latin1Write(text, this.#textsEnd, text.length);
    this.#textsEnd += text.length;
    return this.#textsEnd;
  }

  #overflowAt(position: number): ChangeEvent | undefined {
    return position === this.first + this.count - 1 ? this.#overflow : undefined;
  }

  #kindAt(position: number): ChangeKind {
    return KINDS[this.#number(position, TAG) % KINDS.length] as ChangeKind;
  }

  #text(position: number, startField: number): string {
    return this.#texts.latin1Slice(
      this.#number(position, startField),
      this.#number(position, startField + 1),
    );
  }

  #number(position: number, field: number): number {
    return this.#numbers[(position - this.first) * NUMBERS + field] as number;
  }
}
