/**
 * Messages between replicas, byte by byte. One frame of a link is one message. All integers are
 * little-endian; a ballot is round 6 · replica 6; an entry is its log record (see `wal-record.ts`), whose
 * checksum is verified here before any of its fields is used.
 *
 *     kind                fields
 *     1  preVote          ballot
 *     2  preVoteReply     ballot · granted 1 · promised ballot
 *     3  prepare          ballot · first 6 · [transferred from: ballot]
 *     4  promise          ballot · chosen 6 · part 4 · parts 4 · entries
 *     5  refuse           refused ballot · promised ballot
 *     6  accept           ballot · from 6 · chosen 6 · entries
 *     7  accepted         ballot · mark 6 · gap 1 · clock ms 6
 *     8  heartbeat        ballot · from 6 · chosen 6 · round 6 · [lease ms 4]
 *     9  heartbeatReply   ballot · round 6 · mark 6 · clock ms 6 · [lease granted 1]
 *     10 readIndexRequest id 6 · promised ballot, left out if there is none
 *     11 readIndexReply   id 6 · index 6
 *     12 fetch            from 6
 *     13 chosen           entries
 *     14 forward          ballot · first request of the ballot 6 · bundle (see `command-batch.ts`)
 *     15 snapshotOffer    slot 6 · bytes 6
 *     16 snapshotFetch    slot 6 · offset 6 · length 4
 *     17 snapshotChunk    slot 6 · offset 6 · bytes
 *     18 campaignNow      ballot
 *     19 full
 *     20 logTime          ms 6
 *     21 to 27            see `pubsub-message.ts`
 *     28 behind           applied 6
 *     29 query, 30 answer see `query-message.ts`
 *     31 usage            see `usage-message.ts`
 */
import { Corruption } from '../../lib/errors.ts';
import { type Ballot, BALLOT_NONE, compareBallots, sameBallot, type Slot } from '../paxos/ballot.ts';
import type {
  Accept,
  Accepted,
  PreVote,
  PreVoteReply,
  Heartbeat,
  HeartbeatReply,
  Prepare,
  PromiseMessage,
  Refuse,
} from '../paxos/message.ts';
import { bundleHeader } from './command-batch.ts';
import { writeUint48 } from './bytes.ts';
import { BALLOT_BYTES, FrameReader, FrameWriter } from './frame.ts';
import type { Forward, PeerMessage } from './peer-message.ts';
import {
  isPubSubMessage,
  listBytes,
  PUBSUB_KINDS,
  readPubSubMessage,
  writePubSubMessage,
} from './pubsub-message.ts';
import { readQueryMessage, wordsBytes, writeQueryMessage } from './query-message.ts';
import { HINT_BYTES, readUsageMessage, writeUsageMessage } from './usage-message.ts';
import { validateMessage } from './validate-message.ts';
import { entryRecord } from './wal-record.ts';
import { readSnapshotMessage, writeSnapshotMessage } from './snapshot-message.ts';

const KINDS: readonly Kind[] = [
  'preVote',
  'preVoteReply',
  'prepare',
  'promise',
  'refuse',
  'accept',
  'accepted',
  'heartbeat',
  'heartbeatReply',
  'readIndexRequest',
  'readIndexReply',
  'fetch',
  'chosen',
  'forward',
  'snapshotOffer',
  'snapshotFetch',
  'snapshotChunk',
  'campaignNow',
  'full',
  'logTime',
  ...PUBSUB_KINDS,
  'behind',
  'query',
  'answer',
  'usage',
];

/** The messages of phase 1 and the pre-vote. */
type Election = PreVote | PreVoteReply | Prepare | PromiseMessage | Refuse;
/** The messages of phase 2, and heartbeats. */
type Leading = Accept | Accepted | Heartbeat | HeartbeatReply;
type Kind = PeerMessage['kind'];

const NO_BYTES = new Uint8Array(0);

export function encodeMessage(message: PeerMessage): Uint8Array {
  const writer = new FrameWriter(sizeOf(message));
  writer.byte(KINDS.indexOf(message.kind) + 1);
  writeMessage(message, writer);
  return writer.finish();
}

/** Encodes a message as consecutive parts. Records and bundles become parts of their own, without copying. */
export function encodeInParts(message: PeerMessage): readonly Uint8Array[] {
  if (message.kind === 'forward') return [encodeMessage({ ...message, bundle: NO_BYTES }), message.bundle];
  if (message.kind !== 'accept') return [encodeMessage(message)];
  const { kind, ballot, from, chosen, entries } = message;
  const parts = [encodeMessage({ kind, ballot, from, chosen, entries: [] })];
  for (const entry of entries) parts.push(entryRecord(entry));
  return parts;
}

/**
 * Writes the header of a `snapshotChunk` frame whose payload is already at `PIECE_HEAD_BYTES`. This lets the
 * payload be read from a file directly into the frame.
 */
export function writePieceHead(frame: Uint8Array, slot: Slot, offset: number): void {
  frame[0] = KINDS.indexOf('snapshotChunk') + 1;
  writeUint48(frame, 1, slot);
  writeUint48(frame, 7, offset);
}

/** Throws `Corruption` when the frame is not exactly one intact message. Entries are views of the frame. */
export function decodeMessage(frame: Uint8Array): PeerMessage {
  const reader = new FrameReader(frame);
  const message = readMessage(KINDS[reader.byte() - 1], reader);
  reader.requireEnd();
  validateMessage(message);
  return message;
}

function writeMessage(message: PeerMessage, writer: FrameWriter): void {
  switch (message.kind) {
    case 'preVote':
    case 'preVoteReply':
    case 'prepare':
    case 'promise':
    case 'refuse':
      return writeElection(message, writer);
    case 'accept':
    case 'accepted':
    case 'heartbeat':
    case 'heartbeatReply':
      return writeLeading(message, writer);
    case 'readIndexRequest':
      writer.uint48(message.id);
      if (!sameBallot(message.promised, BALLOT_NONE)) writer.ballot(message.promised);
      return;
    case 'readIndexReply':
      writer.uint48(message.id);
      return writer.uint48(message.index);
    case 'fetch':
      return writer.uint48(message.from);
    case 'chosen':
      return writer.entries(message.entries);
    case 'forward':
      writer.ballot(message.ballot);
      writer.uint48(message.firstOfBallot);
      return writer.bytes(message.bundle);
    case 'snapshotOffer':
    case 'snapshotFetch':
    case 'snapshotChunk':
      return writeSnapshotMessage(message, writer);
    case 'campaignNow':
      return writer.ballot(message.ballot);
    case 'full':
      return;
    case 'behind':
      return writer.uint48(message.applied);
    case 'usage':
      return writeUsageMessage(message, writer);
    case 'logTime':
      return writer.uint48(message.timeMs);
    case 'query':
    case 'answer':
      return writeQueryMessage(message, writer);
    default:
      return writePubSubMessage(message, writer);
  }
}

function writeElection(message: Election, writer: FrameWriter): void {
  writer.ballot(message.kind === 'refuse' ? message.refused : message.ballot);
  switch (message.kind) {
    case 'preVote':
      return;
    case 'preVoteReply':
      writer.byte(message.granted ? 1 : 0);
      return writer.ballot(message.promised);
    case 'prepare':
      writer.uint48(message.first);
      if (compareBallots(message.transferredFrom, BALLOT_NONE) > 0) writer.ballot(message.transferredFrom);
      return;
    case 'promise':
      writer.uint48(message.chosen);
      writer.uint32(message.part);
      writer.uint32(message.parts);
      return writer.entries(message.entries);
    case 'refuse':
      return writer.ballot(message.promised);
  }
}

function writeLeading(message: Leading, writer: FrameWriter): void {
  writer.ballot(message.ballot);
  switch (message.kind) {
    case 'accept':
      writer.uint48(message.from);
      writer.uint48(message.chosen);
      return writer.entries(message.entries);
    case 'accepted':
      writer.uint48(message.mark);
      writer.byte(message.gap ? 1 : 0);
      return writer.uint48(message.clockMs);
    case 'heartbeat':
      writer.uint48(message.from);
      writer.uint48(message.chosen);
      writer.uint48(message.round);
      if (message.leaseMs > 0) writer.uint32(message.leaseMs);
      return;
    case 'heartbeatReply':
      writer.uint48(message.round);
      writer.uint48(message.mark);
      writer.uint48(message.clockMs);
      if (message.leaseGranted) writer.byte(1);
      return;
  }
}

function readMessage(kind: Kind | undefined, reader: FrameReader): PeerMessage {
  switch (kind) {
    case 'preVote':
    case 'preVoteReply':
    case 'prepare':
    case 'promise':
    case 'refuse':
      return readElection(kind, reader.ballot(), reader);
    case 'accept':
    case 'accepted':
    case 'heartbeat':
    case 'heartbeatReply':
      return readLeading(kind, reader.ballot(), reader);
    case 'readIndexRequest':
      return { kind, id: reader.uint48(), promised: reader.isAtEnd ? BALLOT_NONE : reader.ballot() };
    case 'readIndexReply':
      return { kind, id: reader.uint48(), index: reader.uint48() };
    case 'fetch':
      return { kind, from: reader.uint48() };
    case 'chosen':
      return { kind, entries: reader.entries() };
    case 'forward':
      return readForward(reader);
    case 'snapshotOffer':
    case 'snapshotFetch':
    case 'snapshotChunk':
      return readSnapshotMessage(kind, reader);
    case 'campaignNow':
      return { kind, ballot: reader.ballot() };
    case 'full':
      return { kind };
    case 'behind':
      return { kind, applied: reader.uint48() };
    case 'usage':
      return readUsageMessage(reader);
    case 'logTime':
      return { kind, timeMs: reader.uint48() };
    case 'query':
    case 'answer':
      return readQueryMessage(kind, reader);
    case undefined:
      throw new Corruption('a frame has an unknown message kind');
    default:
      return readPubSubMessage(kind, reader);
  }
}

function readElection(kind: Election['kind'], ballot: Ballot, reader: FrameReader): Election {
  switch (kind) {
    case 'preVote':
      return { kind, ballot };
    case 'preVoteReply':
      return { kind, ballot, granted: reader.byte() === 1, promised: reader.ballot() };
    case 'prepare':
      return {
        kind,
        ballot,
        first: reader.uint48(),
        transferredFrom: reader.isAtEnd ? BALLOT_NONE : reader.ballot(),
      };
    case 'promise':
      return {
        kind,
        ballot,
        chosen: reader.uint48(),
        part: reader.uint32(),
        parts: reader.uint32(),
        entries: reader.entries(),
      };
    case 'refuse':
      return { kind, refused: ballot, promised: reader.ballot() };
  }
}

function readLeading(kind: Leading['kind'], ballot: Ballot, reader: FrameReader): Leading {
  switch (kind) {
    case 'accept':
      return {
        kind,
        ballot,
        from: reader.uint48(),
        chosen: reader.uint48(),
        entries: reader.entries(),
      };
    case 'accepted':
      return {
        kind,
        ballot,
        mark: reader.uint48(),
        gap: reader.byte() === 1,
        clockMs: reader.uint48(),
      };
    case 'heartbeat':
      return {
        kind,
        ballot,
        from: reader.uint48(),
        chosen: reader.uint48(),
        round: reader.uint48(),
        leaseMs: reader.isAtEnd ? 0 : reader.uint32(),
      };
    case 'heartbeatReply':
      return {
        kind,
        ballot,
        round: reader.uint48(),
        mark: reader.uint48(),
        clockMs: reader.uint48(),
        leaseGranted: !reader.isAtEnd && reader.byte() === 1,
      };
  }
}

function readForward(reader: FrameReader): Forward {
  const ballot = reader.ballot();
  const firstOfBallot = reader.uint48();
  const bundle = reader.rest();
  // The header is checked here, where a bad frame is dropped, because the receiver relies on it.
  bundleHeader(bundle);
  return { kind: 'forward', ballot, firstOfBallot, bundle };
}

/** Upper bound of the encoded size; exact for everything that carries entries. */
function sizeOf(message: PeerMessage): number {
  const fixedBytes = 1 + 2 * BALLOT_BYTES + 24;
  if (message.kind === 'usage') return fixedBytes + message.hints.length * HINT_BYTES;
  if (message.kind === 'forward') return fixedBytes + message.bundle.length;
  if (message.kind === 'snapshotChunk') return fixedBytes + message.bytes.length;
  if ('words' in message) return fixedBytes + wordsBytes(message);
  if (!('entries' in message)) return fixedBytes + (isPubSubMessage(message) ? listBytes(message) : 0);
  let bytes = fixedBytes;
  for (const entry of message.entries) bytes += entryRecord(entry).length;
  return bytes;
}
