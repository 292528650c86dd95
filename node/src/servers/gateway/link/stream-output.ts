/** The output and the checkpoints of one stream, which wait for credit and for room in the link. */
import type { Checkpoint, ReplicaFrames } from '../../../../lib/gateway-protocol/frames.ts';
import { INITIAL_CREDIT_BYTES } from '../../../../lib/gateway-protocol/limits.ts';
import { encodedBytes, inPieces, type TopicChange } from '../../../../lib/gateway-protocol/topics.ts';

interface Piece {
  /** They are sent before the text, and need room in the link but no credit. */
  changes?: readonly TopicChange[] | undefined;
  text: string;
  checkpoint: Checkpoint | undefined;
}

export class StreamOutput {
  credit = INITIAL_CREDIT_BYTES;
  /** The waiting bytes, including the states in checkpoints and the changes of subscriptions. */
  bytes = 0;
  sentBytes = 0;
  sentCheckpoints = 0;
  readonly #pieces: Piece[] = [];

  get isEmpty(): boolean {
    return this.#pieces.length === 0;
  }

  get canSend(): boolean {
    return !this.isEmpty && (this.credit > 0 || this.#pieces[0]?.text === '');
  }

  add(text: string): void {
    this.bytes += text.length;
    this.#pieces.push({ text, checkpoint: undefined });
  }

  addTopicChanges(all: readonly TopicChange[]): void {
    this.bytes += encodedBytes(all);
    for (const changes of inPieces(all)) {
      const last = this.#pieces.at(-1);
      if (last !== undefined && last.checkpoint === undefined && last.changes === undefined)
        last.changes = changes;
      else this.#pieces.push({ changes, text: '', checkpoint: undefined });
    }
  }

  addCheckpoint(checkpoint: Checkpoint): void {
    this.bytes += checkpoint.state?.length ?? 0;
    const last = this.#pieces.at(-1);
    if (last !== undefined && last.checkpoint === undefined) last.checkpoint = checkpoint;
    else this.#pieces.push({ text: '', checkpoint });
  }

  /** Asks for a prompt confirmation of the last checkpoint, unless it has already been sent. */
  requestConfirmation(): void {
    const last = this.#pieces.at(-1);
    if (last?.checkpoint !== undefined) last.checkpoint = { ...last.checkpoint, wantsConfirmation: true };
  }

  send(frames: ReplicaFrames, stream: number, bytesMax: number): void {
    let endBytes = this.sentBytes + bytesMax;
    while (this.canSend && this.sentBytes < endBytes) {
      const piece = this.#pieces[0] as Piece;
      const { changes, text, checkpoint } = piece;
      if (changes !== undefined) {
        const changeBytes = encodedBytes(changes);
        this.bytes -= changeBytes;
        endBytes -= changeBytes;
        piece.changes = undefined;
        frames.topicChanges(stream, changes);
        if (text === '' && checkpoint === undefined) this.#pieces.shift();
        continue;
      }
      const bytes = Math.min(text.length, this.credit, endBytes - this.sentBytes);
      this.credit -= bytes;
      this.bytes -= bytes;
      this.sentBytes += bytes;
      if (bytes < text.length) {
        piece.text = text.slice(bytes);
        return frames.output(stream, text.slice(0, bytes), undefined);
      }
      this.#pieces.shift();
      frames.output(stream, text, checkpoint);
      if (checkpoint === undefined) continue;
      this.sentCheckpoints += 1;
      this.bytes -= checkpoint.state?.length ?? 0;
    }
  }

  clear(): void {
    this.#pieces.length = 0;
    this.bytes = 0;
  }
}
