/**
 * Sends messages to peers. A message for several peers is encoded only once. Of the cumulative votes that
 * waited for the same disk write, only the last one is sent.
 */
import { bytesOf } from '../../codec/bytes.ts';
import { encodeInParts, writePieceHead } from '../../codec/message.ts';
import type { PeerMessage } from '../../codec/peer-message.ts';
import { PIECE_HEAD_BYTES } from '../../codec/snapshot-message.ts';
import type { Links } from '../../link/links.ts';
import type { Observer } from '../../events/replica-events.ts';
import { type ReplicaId, sameBallot, type Slot } from '../../paxos/ballot.ts';
import type { Envelope } from '../../paxos/message.ts';
import { messageText } from './message-text.ts';

/**
 * The messages that use the bulk connection. Each of them is encoded as a single part. A snapshot offer is
 * included because the bulk connection opens slightly later than the other one: a peer that gets the offer
 * can then also get the pieces.
 */
const BULK: ReadonlySet<PeerMessage['kind']> = new Set(['chosen', 'snapshotChunk', 'snapshotOffer']);

type LinkSender = Pick<Links, 'send' | 'sendBulk'>;

export class Outbox {
  readonly #links: LinkSender;
  readonly #observe: Observer;
  #encoded: PeerMessage | undefined;
  #parts: readonly Uint8Array[] = [];

  constructor(links: LinkSender, observe: Observer) {
    this.#links = links;
    this.#observe = observe;
  }

  /**
   * Returns false if the link is down or its queue is full. The message is then lost, which the protocol
   * tolerates.
   */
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
   * Sends the snapshot piece that starts at `PIECE_HEAD_BYTES` in the caller's `frame`. Returns false if it
   * is lost, in which case the frame is free immediately. Otherwise `sent` is called when the frame may be
   * reused.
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

/** Omits each `accepted` that is covered by a later one to the same replica in the same ballot. */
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
    later.message.mark >= earlier.message.mark &&
    // The reply to a disk probe reports no gap, even if the gap is still there.
    (!earlier.message.gap || later.message.gap || later.message.mark > earlier.message.mark)
  );
}
