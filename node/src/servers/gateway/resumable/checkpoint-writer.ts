/**
 * Puts checkpoints between the replies of a resumable connection, and tracks which of them the gateway has
 * confirmed. Dispatching runs ahead of encoding, and encoding may run ahead of writing, so each checkpoint
 * carries the state as of its own position.
 */
import { type Bookmark, laterBookmark } from '../../../pubsub/resumable-subscriber.ts';
import type { SavedSubscriptions } from '../../../pubsub/saved-subscriptions.ts';
import type { TopicChange } from '../../../../lib/gateway-protocol/topics.ts';
import { PAYLOAD_BYTES_MAX, STATE_BYTES_MAX } from '../../../../lib/gateway-protocol/limits.ts';
import type { GatewayStream } from '../link/gateway-stream.ts';
import { type Choice, type ConnectionState, encodeState, isPinned } from './connection-state.ts';

/** Further checkpoints replace the last record, so a gateway that confirms nothing uses no more memory. */
const UNCONFIRMED_MAX = 256;

/** The state after the request at `position`. */
export interface StateChange {
  readonly position: number;
  readonly state: ConnectionState;
  /** The offset at which the open transaction begins. */
  readonly transactionStart: number | undefined;
}

/** The facts that a checkpoint reports as they are now, whatever its position. */
export interface CheckpointSource {
  readonly isSharded: boolean;
  /** See `AttachedSession`. */
  readonly needsPromptConfirmation: boolean;
  /** The position of the last request whose reply awaits a receipt: see `Checkpoint`. */
  readonly receiptPosition: number;
  /** Returns null unless the connection has a session for this user. */
  sessionIdOf(user: string | null): number | null;
  /** Whether the request after `answered` is blocked. */
  isBlockedAfter(answered: number): boolean;
  isResumableAt(answered: number, replayFrom: number): boolean;
  /** See `ResumableSubscriber.takeChanges`. */
  takeTopicChanges(bookmark: Bookmark): readonly TopicChange[];
}

export class CheckpointWriter {
  /** The gateway has the replies up to this position. */
  confirmedPosition: number;
  readonly #stream: GatewayStream;
  readonly #source: CheckpointSource;
  /** The change that is in effect at `#answered`, and the later ones. */
  #current: StateChange;
  readonly #changes: StateChange[] = [];
  #bookmark: Bookmark | undefined;
  #choices: readonly Choice[] = [];
  /** The offsets in the output at which a reply ends, and which have not been written yet. */
  readonly #boundaries: {
    readonly offset: number;
    readonly position: number;
    readonly bookmark: Bookmark | undefined;
  }[] = [];
  readonly #unconfirmed: { readonly number: number; readonly answered: number }[] = [];
  #answered: number;
  #encodedBytes = 0;
  #writtenBytes = 0;
  #checkpointedBytes = 0;
  #stateText = '';
  #isStateStale = true;
  #isDue = false;
  #isRedirectTarget = false;
  /** The number of the checkpoint with the last announcement, or infinity until that has been written. */
  #announcement = 0;

  constructor(stream: GatewayStream, source: CheckpointSource, first: StateChange) {
    this.#stream = stream;
    this.#source = source;
    this.#current = first;
    this.#answered = this.confirmedPosition = first.position;
  }

  /** Whether the gateway has confirmed everything that was announced. */
  get isAnnounced(): boolean {
    return this.#stream.confirmed >= this.#announcement;
  }

  /** Asks for a checkpoint even if there is no further output. */
  refresh(): void {
    this.#isDue = true;
  }

  /** Like `refresh`, for a change that the gateway must confirm. */
  announce(): void {
    this.#isDue = this.#isStateStale = true;
    this.#announcement = Number.POSITIVE_INFINITY;
  }

  /** Notes that the client receives the invalidations of another, which a move would lose. */
  anchor(): void {
    this.#isRedirectTarget = true;
    this.announce();
  }

  addChange(change: StateChange): void {
    this.#changes.push(change);
  }

  /** Continues after requests that other shards have answered. */
  skipTo(change: StateChange): void {
    this.#isStateStale ||= change.state !== this.#current.state;
    this.#current = change;
    this.#answered = this.confirmedPosition = change.position;
    this.#unconfirmed.length = 0;
  }

  /** Called when the gateway has replaced the state, so that the next checkpoint must carry it. */
  replaceChoices(choices: readonly Choice[]): void {
    this.#choices = choices;
    this.#stateText = '';
    this.#isStateStale = true;
  }

  choiceAt(position: number): readonly string[] | undefined {
    return this.#choices.findLast(([each]) => each === position)?.[1];
  }

  addChoices(choices: readonly Choice[]): void {
    this.#choices = [...this.#choices, ...choices];
    this.#isDue = this.#isStateStale = true;
  }

  /** Begins with the subscriptions of a resumed connection, until the output reaches a bookmark. */
  resumeSubscriptions(saved: SavedSubscriptions): void {
    this.#passBookmark({ number: 0, isResumable: true, saved, shardChannels: 0, changes: 0 });
  }

  /** See `EncodingListener`. */
  encoded(bytes: number, completeBytes: number, position: number, bookmark: Bookmark | undefined): void {
    if (completeBytes >= 0)
      this.#boundaries.push({ offset: this.#encodedBytes + completeBytes, position, bookmark });
    this.#encodedBytes += bytes;
  }

  /** Writes encoded output, with a checkpoint after the last complete reply in it. */
  write(data: string | Buffer): void {
    const start = this.#writtenBytes;
    this.#writtenBytes += data.length;
    const end = this.#passBoundaries();
    if (end === undefined) return this.#stream.write(data);
    if (end > start) this.#stream.write(partOf(data, 0, end - start));
    this.#checkpoint(end);
    if (end < this.#writtenBytes) this.#stream.write(partOf(data, end - start, data.length));
  }

  /** Writes the checkpoint for silent replies and announcements, unless a reply is half written. */
  flush(): void {
    const hasAdvanced = this.#passBoundaries() !== undefined;
    if (hasAdvanced || (this.#isDue && this.#checkpointedBytes === this.#writtenBytes))
      this.#checkpoint(this.#writtenBytes);
  }

  noteConfirmed(number: number): void {
    const records = this.#unconfirmed;
    while (records[0] !== undefined && records[0].number <= number) {
      this.confirmedPosition = records[0].answered;
      records.shift();
    }
  }

  /** Returns the offset of the last boundary that the output has newly reached. */
  #passBoundaries(): number | undefined {
    const boundaries = this.#boundaries;
    let offset: number | undefined;
    while (boundaries[0] !== undefined && boundaries[0].offset <= this.#writtenBytes) {
      offset = boundaries[0].offset;
      this.#answered = Math.max(this.#answered, boundaries[0].position);
      if (boundaries[0].bookmark !== undefined) this.#passBookmark(boundaries[0].bookmark);
      boundaries.shift();
    }
    return offset;
  }

  #passBookmark(bookmark: Bookmark): void {
    this.#bookmark = laterBookmark(this.#bookmark, bookmark);
    this.#isStateStale = true;
  }

  #checkpoint(offset: number): void {
    const answered = this.#answered;
    const changedText = this.#updateState();
    const { state, transactionStart: replayFrom = answered } = this.#current;
    const fits = this.#stateText.length <= STATE_BYTES_MAX;
    const isAnchored = this.#isAnchored();
    // An anchored stream can still be parked. If it is lost, the next replica refuses its state.
    const mayPark = isAnchored && this.#source.isSharded;
    const isResumable =
      fits &&
      state.isResumable &&
      (!isAnchored || mayPark) &&
      this.#source.isResumableAt(answered, replayFrom);
    const announces = this.#announcement === Number.POSITIVE_INFINITY;
    const number = this.#stream.checkpoint({
      answered,
      replayFrom,
      state: fits ? changedText : undefined,
      // A long reply may take much of the memory for kept replies.
      wantsConfirmation:
        announces ||
        offset - this.#checkpointedBytes > PAYLOAD_BYTES_MAX ||
        this.#source.needsPromptConfirmation,
      awaitsReceipt: answered === this.#source.receiptPosition,
      isBlocked: this.#source.isBlockedAfter(answered),
      isPinned: !isResumable || isAnchored || isPinned(state) || this.#bookmark?.saved !== undefined,
      isResumable,
    });
    if (announces) this.#announcement = number;
    if (this.#unconfirmed.length === UNCONFIRMED_MAX) this.#unconfirmed.pop();
    this.#unconfirmed.push({ number, answered });
    this.#checkpointedBytes = offset;
    this.#isDue = false;
  }

  #isAnchored(): boolean {
    return this.#isRedirectTarget || this.#bookmark?.isResumable === false;
  }

  /** Reports the changes up to the bookmark, and returns the subscriptions for the state. */
  #reportSubscriptions(): SavedSubscriptions | null {
    const bookmark = this.#bookmark;
    if (bookmark === undefined) return null;
    const changes = this.#source.takeTopicChanges(bookmark);
    if (changes.length > 0) this.#stream.changeTopics(changes);
    return bookmark.saved ?? null;
  }

  /** Advances the state to `#answered`, and returns its text if that has changed. */
  #updateState(): string | undefined {
    const changes = this.#changes;
    while (changes[0] !== undefined && changes[0].position <= this.#answered) {
      this.#isStateStale ||= changes[0].state !== this.#current.state;
      this.#current = changes[0];
      changes.shift();
    }
    if (!this.#isStateStale) return undefined;
    this.#isStateStale = false;
    this.#choices = this.#choices.filter(([position]) => position > this.#answered);
    const { state } = this.#current;
    const sessionId = this.#source.sessionIdOf(state.user);
    const subscriptions = this.#reportSubscriptions();
    const isAnchored = this.#isAnchored() || undefined;
    const anchoredChannels = isAnchored && this.#bookmark?.shardChannels;
    const choices = this.#choices;
    const text = encodeState({ ...state, sessionId, choices, subscriptions, isAnchored, anchoredChannels });
    if (text === this.#stateText) return undefined;
    this.#stateText = text;
    return text;
  }
}

function partOf(data: string | Buffer, start: number, end: number): string | Buffer {
  return typeof data === 'string' ? data.slice(start, end) : data.subarray(start, end);
}
