/**
 * The store reports a long string as a version that can be read later, so that the cost of a change does not
 * depend on the length of the value. Such a change waits as an `UnreadEvent`, and is read when a subscriber
 * can take it.
 */
import { REPORTED_BYTES_MAX, type ReportedValue } from '../kv/database/changes/change-listener.ts';
import { ChangeEvent } from './change-event.ts';

/** The values of a change in which at least one is a `LongValue`. */
export interface LongChange {
  readonly value: ReportedValue;
  readonly previous: ReportedValue | undefined;
}

/** An event whose long values are still in the store. Subscribers never receive one. */
class UnreadEvent extends ChangeEvent {
  /** The number of bytes that `read` copies. */
  readonly unreadBytes: number;
  /** The part of them that the history has already counted towards the size of the revision. */
  readonly reservedBytes: number;
  readonly #long: LongChange;
  /** Lets watches share one copy, which the queue of a slow watch must not keep in memory. */
  #copy: WeakRef<ChangeEvent> | undefined;

  constructor(event: ChangeEvent, long: LongChange) {
    const { kind, key, revision, createRevision, version, expiresAtMs, valueType } = event;
    const value = typeof long.value === 'string' ? long.value : '';
    const previous =
      typeof long.previous === 'string' && omittedLength(long.previous) === 0 ? long.previous : undefined;
    super(kind, key, value, previous, revision, createRevision, version, expiresAtMs, valueType);
    this.#long = long;
    this.reservedBytes = typeof long.value === 'string' ? 0 : (long.value.reservedBytes ?? 0);
    this.unreadBytes = unreadLength(long.value) + unreadLength(long.previous ?? '');
  }

  /** Returns the event with its values, or undefined if one of them can no longer be read. */
  read(): ChangeEvent | undefined {
    const shared = this.#copy?.deref();
    if (shared !== undefined) return shared;
    const long = this.#long;
    const [value, previous] = [textOf(long.value), textOf(long.previous ?? '')];
    if (value === undefined || previous === undefined) return undefined;
    const omittedPreviousBytes = omittedLength(long.previous ?? '');
    const event = new ChangeEvent(
      this.kind,
      this.key,
      value,
      long.previous === undefined || omittedPreviousBytes > 0 ? undefined : previous,
      this.revision,
      this.createRevision,
      this.version,
      this.expiresAtMs,
      this.valueType,
    );
    event.omittedValueBytes = omittedLength(long.value);
    event.omittedPreviousBytes = omittedPreviousBytes;
    event.isShared = this.isShared;
    if (this.isShared) this.#copy = new WeakRef(event);
    return event;
  }
}

/** `event` has no values, because `long` has them. */
export function unreadEvent(event: ChangeEvent, long: LongChange, wantsPrevious: boolean): ChangeEvent {
  return new UnreadEvent(event, wantsPrevious ? long : { value: long.value, previous: undefined });
}

/**
 * Reads a value that a client has written as a whole, so that it counts towards the queues of live watches.
 * A slow watch then ends while it can still resume from the history.
 */
export function withWrittenValue(long: LongChange): LongChange {
  const { value, previous } = long;
  if (typeof value === 'string' || value.reservedBytes === undefined) return long;
  return { value: value.read() ?? value, previous };
}

export function unreadBytesOf(events: readonly ChangeEvent[]): number {
  let bytes = 0;
  for (const event of events) if (event instanceof UnreadEvent) bytes += event.unreadBytes;
  return bytes;
}

/**
 * Replaces each `UnreadEvent` in the array with the event that it stands for. Returns false if they are
 * larger than `bytesMax` together, or one of them can no longer be read.
 */
export function readLongValues(events: ChangeEvent[], bytesMax: number): boolean {
  let bytes = 0;
  for (const event of events)
    if (event instanceof UnreadEvent) bytes += event.unreadBytes - event.reservedBytes;
  if (bytes > bytesMax) return false;
  for (let index = 0; index < events.length; index += 1) {
    const event = events[index];
    if (!(event instanceof UnreadEvent)) continue;
    const read = event.read();
    if (read === undefined) return false;
    events[index] = read;
  }
  return true;
}

function textOf(value: ReportedValue): string | undefined {
  if (typeof value === 'string') return value;
  return omittedLength(value) > 0 ? '' : value.read();
}

function unreadLength(value: ReportedValue): number {
  return typeof value === 'string' || omittedLength(value) > 0 ? 0 : value.length;
}

/** Returns the length of a value that is too long for an event, and 0 for any other. */
function omittedLength({ length }: ReportedValue): number {
  return length > REPORTED_BYTES_MAX ? length : 0;
}
