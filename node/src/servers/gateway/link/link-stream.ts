/**
 * One stream of a link. Calls from its connection only record what is to be done, and the link calls `work`
 * at the end of the turn. So output shares a frame with its checkpoint, and the connection is not re-entered.
 */
import { MalformedFrame } from '../../../../lib/gateway-protocol/frame-body.ts';
import type { Checkpoint, Reentry, ReplicaFrames } from '../../../../lib/gateway-protocol/frames.ts';
import { INITIAL_CREDIT_BYTES, PAYLOAD_BYTES_MAX } from '../../../../lib/gateway-protocol/limits.ts';
import type { Topic, TopicChange } from '../../../../lib/gateway-protocol/topics.ts';
import type { TransportListener } from '../../resp/output/client-transport.ts';
import { UNSENT_BYTES_MIN } from '../../../flow/memory/limits.ts';
import type { GatewayStream, StreamEnding, StreamOpening } from './gateway-stream.ts';
import { InputWindow } from './input-window.ts';
import type { LinkMemory } from './link-memory.ts';
import { StreamOutput } from './stream-output.ts';

const CLOSED = 'the replica has closed the connection';

/** The link as its streams see it. */
export interface StreamCarrier {
  readonly frames: ReplicaFrames;
  readonly memory: LinkMemory;
  /** The output that one stream may send now. */
  readonly roomBytes: number;
  /** Calls `work` at the end of the turn. */
  schedule(stream: LinkStream): void;
  /** Calls `sendOutput` when the link has room. */
  awaitRoom(stream: LinkStream): void;
  remove(stream: LinkStream): void;
}

/** Input that arrived during a pause. No credit is granted meanwhile, so the buffer never has to grow. */
interface HeldInput {
  readonly buffer: Buffer;
  start: number;
  end: number;
}

export class LinkStream implements GatewayStream {
  readonly id: number;
  opening: StreamOpening;
  ending: StreamEnding | undefined;
  confirmed = 0;
  receivedBytes = 0;
  writtenBytes = 0;
  needsDrain = false;
  isAttached = false;
  /** True while the connection uses another shard. */
  isParked = false;
  /** True if the client subscribes at another shard. */
  listensElsewhere = false;
  visitAfter = -1;
  isUnrouted = false;
  readonly #link: StreamCarrier;
  readonly #window: InputWindow;
  readonly #output = new StreamOutput();
  /** Undefined before `start` and after `closed`. */
  #listener: TransportListener | undefined;
  #onConfirmed: ((confirmed: number) => void) | undefined;
  #onEntered: ((reentry: Reentry) => void) | undefined;
  #onInvalidated: ((keys: readonly string[] | null) => void) | undefined;
  #onTopics: ((topics: readonly Topic[]) => void) | undefined;
  /** The link had no room for an invalidation, so all keys are invalidated when it has. */
  #owesInvalidation = false;
  #checkpoints = 0;
  #held: HeldInput | undefined;
  /** `finishing` lasts from the frame `finish` until the connection has received all input. */
  #input: 'open' | 'finishing' | 'finished' = 'open';
  #isPaused = false;
  #isScheduled = false;
  #endReason: string | undefined;

  constructor(id: number, opening: StreamOpening, link: StreamCarrier) {
    this.id = id;
    this.opening = opening;
    this.#link = link;
    this.#window = new InputWindow(link.memory);
    link.memory.stateBytes += opening.state.length;
  }

  // --- Calls from the connection ----------------------------------------------------------------

  get unsentBytes(): number {
    return this.#output.bytes;
  }

  get isOutputEnded(): boolean {
    return this.#endReason !== undefined || this.ending !== undefined;
  }

  get isOutputFinished(): boolean {
    return this.isOutputEnded && this.#output.isEmpty;
  }

  deliveryMark(): number {
    return this.#output.sentBytes;
  }

  isDelivered(): boolean {
    return this.#output.isEmpty && this.confirmed === this.#checkpoints;
  }

  start(listener: TransportListener): void {
    this.#listener = listener;
  }

  onConfirmed(listener: (confirmed: number) => void): void {
    this.#onConfirmed = listener;
  }

  onEntered(listener: (reentry: Reentry) => void): void {
    this.#onEntered = listener;
  }

  onInvalidated(listener: (keys: readonly string[] | null) => void): void {
    this.#onInvalidated = listener;
  }

  invalidate(keys: readonly string[] | null): void {
    if (this.ending !== undefined) return;
    const hasRoom = this.#link.roomBytes > 0;
    if (hasRoom) this.#link.frames.invalidate(this.id, this.#owesInvalidation ? null : keys);
    else this.#link.awaitRoom(this);
    this.#owesInvalidation = !hasRoom;
  }

  covered(lastSlot: number): void {
    if (this.ending === undefined) this.#link.frames.covered(this.id, lastSlot);
  }

  attached(): void {
    if (this.ending !== undefined || this.isAttached) return;
    this.isAttached = true;
    this.#dropState();
    this.#link.frames.attached(this.id);
  }

  write(data: string | Buffer): void {
    if (this.isOutputEnded) return;
    this.writtenBytes += data.length;
    this.#output.add(typeof data === 'string' ? data : data.latin1Slice());
    this.#noteOutput();
  }

  fetchTopics(receive: (topics: readonly Topic[]) => void): void {
    if (this.isOutputEnded) return;
    this.#onTopics = receive;
    this.#link.frames.fetchTopics(this.id);
  }

  changeTopics(changes: readonly TopicChange[]): void {
    if (this.isOutputEnded) return;
    this.#output.addTopicChanges(changes);
    this.#noteOutput();
  }

  checkpoint(checkpoint: Checkpoint): number {
    if (this.isOutputEnded) return this.#checkpoints + 1;
    this.#output.addCheckpoint(checkpoint);
    this.#noteOutput();
    return (this.#checkpoints += 1);
  }

  pauseInput(): void {
    this.#isPaused = true;
  }

  resumeInput(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.wake();
  }

  endOutput(): void {
    this.end(CLOSED);
  }

  closeAfterOutput(): void {
    this.end(CLOSED);
  }

  end(reason: string): void {
    if (this.isOutputEnded) return;
    this.#endReason = reason;
    this.#output.requestConfirmation();
    this.wake();
  }

  destroy(): void {
    if (this.#leave('ended')) this.#link.frames.end(this.id, this.#endReason ?? CLOSED);
  }

  detach(reason: string): void {
    if (this.#leave('detached')) this.#link.frames.detach(this.id, reason);
  }

  redirect(slot: number): void {
    if (this.#leave('detached')) this.#link.frames.redirect(this.id, slot);
  }

  // --- Calls from the link ----------------------------------------------------------------------

  receive(chunk: Buffer): void {
    if (this.#input !== 'open') throw new MalformedFrame(`stream ${this.id} has input after its end`);
    if (this.ending !== undefined) return;
    const { credit } = this.#window;
    this.#window.use(chunk.length);
    this.receivedBytes += chunk.length;
    if (this.#isPaused || this.#held !== undefined) {
      const held = (this.#held ??= { buffer: Buffer.allocUnsafeSlow(credit), start: 0, end: 0 });
      held.end += chunk.copy(held.buffer, held.end);
      return;
    }
    this.#listener?.received(chunk);
    if (this.#window.isLow) this.wake();
  }

  confirm(confirmed: number): void {
    if (confirmed <= this.confirmed || this.ending !== undefined) return;
    const sent = this.#output.sentCheckpoints;
    if (confirmed > sent)
      throw new MalformedFrame(
        `stream ${this.id} confirms ${confirmed} checkpoints, but only ${sent} were sent`,
      );
    this.confirmed = confirmed;
    this.#onConfirmed?.(confirmed);
    if (this.#endReason !== undefined) this.wake();
  }

  enter(reentry: Reentry): void {
    if (!this.isParked || !this.isAttached || this.#held !== undefined)
      throw new MalformedFrame(`stream ${this.id} is entered, but must first be attached, idle and parked`);
    this.isParked = this.listensElsewhere = false;
    if (!this.isOutputEnded) this.#onEntered?.(reentry);
  }

  receiveInvalidation(keys: readonly string[] | null): void {
    if (this.ending === undefined) this.#onInvalidated?.(keys);
  }

  receiveTopics(topics: readonly Topic[]): void {
    const receive = this.#onTopics;
    if (receive === undefined)
      throw new MalformedFrame(`stream ${this.id} gets topics that it has not fetched`);
    this.#onTopics = undefined;
    if (!this.isOutputEnded) receive(topics);
  }

  finish(): void {
    if (this.#input === 'open') this.#input = 'finishing';
    this.wake();
  }

  addOutputCredit(bytes: number): void {
    this.#output.credit += bytes;
    if (!this.#output.isEmpty) this.wake();
  }

  releaseOutputCredit(): void {
    const bytes = Math.max(0, this.#output.credit - INITIAL_CREDIT_BYTES);
    this.#output.credit -= bytes;
    this.#link.frames.release(this.id, bytes);
  }

  reviewInputCredit(): void {
    if (this.#window.review()) this.#link.frames.reclaim(this.id);
  }

  takeBackInputCredit(bytes: number): void {
    this.#window.release(bytes);
    this.wake();
  }

  /** Closes the stream without telling the gateway. An earlier ending prevails. */
  close(ending: StreamEnding): void {
    this.ending ??= ending;
    const listener = this.#listener;
    this.#listener = undefined;
    this.#held = undefined;
    this.#output.clear();
    this.#window.close();
    this.#dropState();
    this.#link.remove(this);
    listener?.closed();
  }

  wake(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#link.schedule(this);
  }

  work(): void {
    this.#isScheduled = false;
    if (this.ending !== undefined) return this.close(this.ending);
    this.#passInput();
    if (this.ending === undefined) this.sendOutput();
  }

  #passInput(): void {
    const held = this.#held;
    if (held !== undefined) {
      while (held.start < held.end) {
        if (this.#isPaused || this.ending !== undefined) return;
        const chunk = held.buffer.subarray(held.start, Math.min(held.end, held.start + PAYLOAD_BYTES_MAX));
        held.start += chunk.length;
        this.#listener?.received(chunk);
      }
      this.#held = undefined;
    }
    if (this.ending !== undefined) return;
    if (this.#input === 'finishing') {
      this.#input = 'finished';
      this.#listener?.inputEnded();
    } else if (!this.#isPaused && this.#window.isLow) {
      const bytes = this.#window.refill();
      if (bytes > 0) this.#link.frames.credit(this.id, bytes);
    }
  }

  sendOutput(): void {
    const output = this.#output;
    if (this.#owesInvalidation) this.invalidate(null);
    output.send(this.#link.frames, this.id, this.#link.roomBytes);
    if (output.canSend) this.#link.awaitRoom(this);
    // The session ends with the stream, so the gateway must have the last replies by then.
    else if (this.#endReason !== undefined && this.isDelivered()) this.destroy();
    else if (this.needsDrain && output.isEmpty) {
      this.needsDrain = false;
      this.#listener?.drained();
    }
  }

  #noteOutput(): void {
    if (this.#output.bytes >= UNSENT_BYTES_MIN) this.needsDrain = true;
    this.wake();
  }

  /** Returns false if the stream was already over. */
  #leave(ending: 'ended' | 'detached'): boolean {
    if (this.ending !== undefined) return false;
    const { frames, roomBytes } = this.#link;
    this.#output.send(frames, this.id, roomBytes);
    this.#output.clear();
    this.ending = ending;
    this.wake();
    return true;
  }

  #dropState(): void {
    this.#link.memory.stateBytes -= this.opening.state.length;
    this.opening = { ...this.opening, state: '' };
  }
}
