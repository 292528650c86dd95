/**
 * Messages on their way out. A message to several peers is encoded once; of the cumulative answers that
 * waited for the same write to disk only the last one is sent.
 */
import { bytesOf } from '../../codec/bytes.ts';
import { encodeInParts, type PeerMessage, writePieceHead } from '../../codec/message.ts';
import { PIECE_HEAD_BYTES } from '../../codec/snapshot-message.ts';
import type { Links } from '../../link/links.ts';
import type { Observer } from '../../events/replica-events.ts';
import { type ReplicaId, sameBallot, type Slot } from '../../paxos/ballot.ts';
import type { Envelope } from '../../paxos/message.ts';
import { messageText } from './message-text.ts';

/**
 * Messages for the bulk connection. An offer of a snapshot is one of them because that connection opens a
 * little later than the other: a peer that gets the offer can also get the pieces. Each of them is encoded in one part.
 */
const BULK: ReadonlySet<PeerMessage['kind']> = new Set(['chosen', 'snapshotChunk', 'snapshotOffer']);

type Sending = Pick<Links, 'send' | 'sendBulk'>;

export class Outbox {
  readonly #links: Sending;
  readonly #observe: Observer;
  #encoded: PeerMessage | undefined;
  #parts: readonly Uint8Array[] = [];

  constructor(links: Sending, observe: Observer) {
    this.#links = links;
    this.#observe = observe;
  }

  /** False when the link is down or its queue full: the message is lost, as any message may be. */
  send(to: ReplicaId, message: PeerMessage): boolean {
    if (message !== this.#encoded) {
      this.#parts = encodeInParts(message);
      this.#encoded = message;
    }
    const parts = this.#parts;
    const sent = BULK.has(message.kind)
      ? this.#links.sendBulk(to, parts[0] as Uint8Array)
      : this.#links.send(to, ...parts);
    if (sent)
      this.#observe({ kind: 'sent', peer: to, bytes: bytesOf(parts), text: () => messageText(message) });
    return sent;
  }

  /**
   * A piece of a snapshot, from `PIECE_HEAD_BYTES` on in a frame that stays the caller's. False: it is lost, and the frame free;
   * else `sent` says when the frame may be used again.
   */
  sendPiece(to: ReplicaId, frame: Uint8Array, slot: Slot, offset: number, sent: () => void): boolean {
    writePieceHead(frame, slot, offset);
    if (!this.#links.sendBulk(to, frame, sent)) return false;
    const bytes = frame.subarray(PIECE_HEAD_BYTES);
    const text = (): string => messageText({ kind: 'snapshotChunk', slot, offset, bytes });
    this.#observe({ kind: 'sent', peer: to, bytes: frame.length, text });
    return true;
  }
}

/** Leaves out each `accepted` that a later one to the same replica in the same ballot includes. */
export function withoutSuperseded(envelopes: readonly Envelope[]): readonly Envelope[] {
  if (envelopes.length < 3) return envelopes;
  const kept: Envelope[] = [];
  const seen: Envelope[] = [];
  for (let index = envelopes.length - 1; index >= 0; index -= 1) {
    const envelope = envelopes[index];
    if (envelope === undefined) continue;
    if (seen.some((later) => supersedes(later, envelope))) continue;
    if (envelope.message.kind === 'accepted') seen.push(envelope);
    kept.push(envelope);
  }
  return kept.toReversed();
}

function supersedes(later: Envelope, earlier: Envelope): boolean {
  return (
    later.to === earlier.to &&
    later.message.kind === 'accepted' &&
    earlier.message.kind === 'accepted' &&
    sameBallot(later.message.ballot, earlier.message.ballot) &&
    later.message.mark >= earlier.message.mark
  );
}
