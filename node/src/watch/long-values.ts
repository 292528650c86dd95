/**
 * The store reports a long string as a version that can be read later, so that a change costs nothing for the
 * length of the value unless somebody watches its key. This file turns such a change into an event.
 */
import {
  type LongValue,
  REPORTED_BYTES_MAX,
  type ReportedValue,
} from '../kv/database/changes/change-listener.ts';
import { ChangeEvent } from './change-event.ts';

/** The values of a change in which at least one is a `LongValue`. */
export interface LongChange {
  readonly value: ReportedValue;
  readonly previous: ReportedValue | undefined;
}

/** Reads the long values of events, up to a limit for each revision. */
export class LongValueReader {
  readonly #revisionBytesMax: number;
  #revision = 0;
  #revisionBytes = 0;

  constructor(revisionBytesMax: number) {
    this.#revisionBytesMax = revisionBytesMax;
  }

  /**
   * Returns the event with its values. Returns undefined if the revision is too large, or a value can no
   * longer be read.
   */
  complete(event: ChangeEvent, long: LongChange, wantsPrevious: boolean): ChangeEvent | undefined {
    const { kind, key, revision, createRevision, version, expiresAtMs, valueType } = event;
    if (revision !== this.#revision) {
      this.#revision = revision;
      this.#revisionBytes = 0;
    }
    const wanted = wantsPrevious ? long.previous : undefined;
    const value = this.#read(long.value);
    const previous = wanted === undefined || omittedLength(wanted) > 0 ? undefined : this.#read(wanted);
    const previousLength = wanted === undefined ? 0 : omittedLength(wanted);
    if (value === undefined || (wanted !== undefined && previous === undefined && previousLength === 0))
      return undefined;
    const complete = new ChangeEvent(
      kind,
      key,
      value,
      previous,
      revision,
      createRevision,
      version,
      expiresAtMs,
      valueType,
    );
    complete.omittedValueBytes = omittedLength(long.value);
    complete.omittedPreviousBytes = previousLength;
    return complete;
  }

  #read(value: string | LongValue): string | undefined {
    if (typeof value === 'string') return value;
    if (omittedLength(value) > 0) return '';
    this.#revisionBytes += value.readBytes;
    return this.#revisionBytes > this.#revisionBytesMax ? undefined : value.read();
  }
}

/** Returns the length of a value that is too long for an event, and 0 for any other. */
function omittedLength({ length }: ReportedValue): number {
  return length > REPORTED_BYTES_MAX ? length : 0;
}
