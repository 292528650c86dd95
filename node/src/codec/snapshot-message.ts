/**
 * How a snapshot reaches a replica that is behind the log. A peer whose log no longer holds the requested
 * entries offers its snapshot instead. The replica asks for it piece by piece, a few at a time and in any
 * order.
 */
import type { Slot } from '../paxos/ballot.ts';
import type { FrameReader, FrameWriter } from './frame.ts';

/**
 * Sent instead of entries: the sender has a snapshot of `bytes` bytes that covers everything up to `slot`.
 */
export interface SnapshotOffer {
  readonly kind: 'snapshotOffer';
  readonly slot: Slot;
  readonly bytes: number;
}

/** Send `length` bytes, from `offset` on, of the snapshot of everything up to exactly `slot`. */
export interface SnapshotFetch {
  readonly kind: 'snapshotFetch';
  readonly slot: Slot;
  readonly offset: number;
  readonly length: number;
}

/** The requested bytes. They are empty if the sender no longer has that snapshot. */
export interface SnapshotPiece {
  readonly kind: 'snapshotChunk';
  readonly slot: Slot;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/**
 * The offset of the data in a `snapshotChunk` frame, after the kind, slot and offset. See `writePieceHead`.
 */
export const PIECE_HEAD_BYTES = 13;

export type SnapshotMessage = SnapshotOffer | SnapshotFetch | SnapshotPiece;

export function isSnapshotMessage(message: { readonly kind: string }): message is SnapshotMessage {
  return ['snapshotOffer', 'snapshotFetch', 'snapshotChunk'].includes(message.kind);
}

export function writeSnapshotMessage(message: SnapshotMessage, writer: FrameWriter): void {
  writer.uint48(message.slot);
  switch (message.kind) {
    case 'snapshotOffer':
      return writer.uint48(message.bytes);
    case 'snapshotFetch':
      writer.uint48(message.offset);
      return writer.uint32(message.length);
    case 'snapshotChunk':
      writer.uint48(message.offset);
      return writer.bytes(message.bytes);
  }
}

export function readSnapshotMessage(kind: SnapshotMessage['kind'], reader: FrameReader): SnapshotMessage {
  const slot = reader.uint48();
  switch (kind) {
    case 'snapshotOffer':
      return { kind, slot, bytes: reader.uint48() };
    case 'snapshotFetch':
      return { kind, slot, offset: reader.uint48(), length: reader.uint32() };
    case 'snapshotChunk':
      return { kind, slot, offset: reader.uint48(), bytes: reader.rest() };
  }
}
