/** The record of a string in pieces as commands see it: an ordinary string with its full length. */
import { KeyRecord } from '../../heap/key-record.ts';
import type { RecordHeap } from '../../heap/record-heap.ts';
import type { StoredType } from '../../heap/value-type.ts';
import { type PiecesPlace, piecesPlace, type StringPieces } from './string-pieces.ts';

export class LongStringRecord extends KeyRecord {
  readonly place: PiecesPlace;

  constructor(heap: RecordHeap, stored: KeyRecord<StoredType>, open: (place: PiecesPlace) => StringPieces) {
    const place = piecesPlace(stored.value);
    super(
      {
        valueOf: () => open(place).read(0, place.length),
        partOf: (_id, start, end) => open(place).read(start, end),
        isSame: (id, createSequence, modifyRevision) => heap.isSame(id, createSequence, modifyRevision),
      },
      stored.id,
      stored.key,
      'string',
      place.length,
      stored.createRevision,
      stored.modifyRevision,
      stored.version,
      stored.expiresAtMs,
      stored.createSequence,
    );
    this.place = place;
  }
}
