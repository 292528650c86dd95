/**
 * Makes a connection through a gateway resumable. A request is identified by its *position*, the offset of
 * its end in the input. After a move, the gateway sends all unanswered input again, so one rule must hold
 * (ReplayIsFaithful): a request enters the log only when each earlier one is in the session, is confirmed by
 * the gateway, or is harmless to repeat. See docs/internals/gateway.md.
 */
import assert from 'node:assert/strict';
import type { Opening, Reentry } from '../../../../lib/gateway-protocol/frames.ts';
import type { TopicChange } from '../../../../lib/gateway-protocol/topics.ts';
import type { Bookmark, ResumableSubscriber } from '../../../pubsub/resumable-subscriber.ts';
import { SUBSCRIBE_COMMANDS } from '../../../kv/acl/other-commands.ts';
import { OK } from '../../../../lib/redis/reply.ts';
import { Failure, type ReplySink } from '../../../replica/replica-api.ts';
import type { Caller } from '../../resp/client/caller.ts';
import { isCeleryJob } from '../../resp/client/quirks/celery.ts';
import { fullName } from '../../resp/commands/connection-command.ts';
import { type EncodingListener, isLogged, type PendingRequest } from '../../resp/output/reply-queue.ts';
import type { CommandEntry } from '../../resp/commands/command-entry.ts';
import type { ConnectionParts } from '../../resp/dispatch/connection-parts.ts';
import type { Handling, Resumption } from '../../resp/dispatch/request-hooks.ts';
import type { ClientReply } from '../../resp/wire/client-reply.ts';
import type { RefusalCounts } from '../../sharding/refusal-counts.ts';
import { selectAtOnce } from '../../resp/commands/select-command.ts';
import { drawSessionId } from '../../resp/commands/session-commands.ts';
import type { GatewayStream } from '../link/gateway-stream.ts';
import { type CheckpointSource, CheckpointWriter, type StateChange } from './checkpoint-writer.ts';
import {
  captureState,
  decodeState,
  isSameState,
  restoreModes,
  restoreState,
  restoreWatches,
  type SavedState,
} from './connection-state.ts';
import { HARMLESS_COMMANDS, UNREPEATABLE_COMMANDS } from './repetition.ts';
import { SessionHolder, type StreamSetup } from './session-holder.ts';
import { SubscriptionRestorer } from './subscription-restorer.ts';
import { choiceOf, startOf } from './subscription-starts.ts';
import { GatewaySlotCheck, type StreamProgress } from '../sharding/gateway-slot-check.ts';

/** Positions have 48 bits, and a stream must not be able to start just below their limit. */
const FIRST_POSITION_MAX = 2 ** 47;

const MISMATCH = 'the repeated requests do not match those that were executed before the connection moved';
const LOST_PUSHES = 'it has lost a replica whose pushes no other replica can repeat';
const LATE_SUBSCRIPTION =
  'a subscription began just before the connection moved, and may have missed messages';

export class ResumableConnection implements Resumption, StreamProgress, CheckpointSource, EncodingListener {
  readonly holder: SessionHolder;
  readonly slots: GatewaySlotCheck;
  receiptPosition = -1;
  readonly #stream: GatewayStream;
  readonly #caller: Caller;
  readonly #parts: ConnectionParts;
  readonly #writer: CheckpointWriter;
  /** Where the stream began, or where it last continued after requests to other shards. */
  #start: Pick<Opening, 'answered' | 'blockedMs'>;
  /** The part of the connection's input that the parser has not seen. */
  #skippedBytes: number;
  /** The position of the current request, and that of the one before it. */
  #position: number;
  #previous: number;
  /** The position of the last request that has an entry in the reply queue. */
  #opened: number;
  /** Nothing enters the log until the gateway has confirmed this position. */
  #barrier = 0;
  /** The last state that was captured. */
  #latest: StateChange;
  /** Whether the current request may change the state, and whether that change has yet to be captured. */
  #mayChangeState = false;
  #hasUncapturedState = false;
  /** The last position that an earlier stream executed, and the index of the next kept reply. */
  #executed = 0;
  #nextKept = 0;
  /** The position of the last request that must not be repeated. */
  #unrepeatable = 0;
  /** The position of the last write whose reply is too long to keep. */
  #final = 0;
  /** The position of the request before the last one that blocked. */
  #blockedAfter = -1;
  /** Set if the connection has moved here with subscriptions. */
  #restorer: SubscriptionRestorer | undefined;

  constructor(setup: StreamSetup, caller: Caller, parts: ConnectionParts, counts: RefusalCounts) {
    const { stream } = setup;
    const { replayFrom, answered, blockedMs } = stream.opening;
    this.#start = { answered, blockedMs };
    this.#skippedBytes = replayFrom;
    this.#stream = stream;
    this.#caller = caller;
    this.#parts = parts;
    this.holder = new SessionHolder(setup, caller, (position) => this.#announceFinal(position));
    this.slots = new GatewaySlotCheck(stream, parts, this, counts);
    this.#position = this.#previous = this.#opened = replayFrom;
    this.#latest = {
      position: answered,
      state: captureState(caller.client, parts.transaction),
      transactionStart: replayFrom < answered ? replayFrom : undefined,
    };
    this.#writer = new CheckpointWriter(stream, this, this.#latest);
    if (this.#shard() !== 0) caller.client.forwardInvalidation = (keys) => stream.invalidate(keys);
    parts.replies.encodingListener = this;
    parts.wait.begin('resumption');
  }

  // --- Called by the connection -----------------------------------------------------------------

  start(): void {
    const { attempt, answered, state } = this.#stream.opening;
    this.#stream.onConfirmed((number) => this.#confirmed(number));
    this.#stream.onEntered((reentry) => this.#enter(reentry));
    this.#stream.onInvalidated((keys) => this.#caller.client.tracking?.invalidate(keys));
    if (answered > FIRST_POSITION_MAX)
      return this.holder.end(`its position is ${answered}, but the limit is ${FIRST_POSITION_MAX}`);
    if (attempt === 1) return this.#accept();
    if (state === '') return this.#resumeAsNew();
    const saved = decodeState(state);
    if (typeof saved === 'string') return this.holder.end(saved);
    if (saved.isAnchored === true) return this.holder.end(LOST_PUSHES);
    // A client that has not authenticated has no state of its own.
    if (saved.user === null) return this.#resumeAsNew();
    this.holder.resume(saved, () => this.#restore(saved));
  }

  get hasMoved(): boolean {
    return this.#stream.opening.attempt > 1;
  }

  /** True while requests that an earlier stream may have executed have not been dispatched again. */
  get isReplaying(): boolean {
    return this.#parts.wait.reason === 'resumption' || this.#opened < this.#executed;
  }

  /** True until the gateway has a reply that no other replica could repeat. */
  get hasFinalRequest(): boolean {
    return this.#writer.confirmedPosition < this.#final;
  }

  encoded(bytes: number, completeBytes: number, position: number, bookmark: Bookmark | undefined): void {
    if (this.#hasUncapturedState && position === this.#position) this.#capture();
    this.#writer.encoded(bytes, completeBytes, position, bookmark);
  }

  write(data: string | Buffer): void {
    this.#writer.write(data);
  }

  /** Called after the connection has sent its replies. */
  flush(): void {
    if (this.#parts.wait.reason === 'resumption') return;
    const needsSession =
      this.#parts.wait.reason === 'checkpoint' && this.#latest.state.user !== this.holder.user;
    if (needsSession) this.#acquireSession();
    this.#writer.flush();
  }

  /** Sends the current request through the session. See `ReplicaApi.write`. */
  submit(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const { session, refusal } = this.holder;
    if (refusal !== undefined) return sink.settle(token, refusal);
    if (this.holder.isOver) return sink.settle(token, new Failure('notDone', 'the connection is closed'));
    assert(session !== undefined, 'ReplayIsFaithful: a request enters the log only in a session');
    session.write(this.#position, code, args, sink, token);
  }

  /** Makes every later failure close the connection. */
  forbid(): void {
    this.#writer.anchor();
  }

  // --- Resumption -------------------------------------------------------------------------------

  get hasEmptyInput(): boolean {
    const { isBetweenRequests, offset } = this.#parts.parser;
    return isBetweenRequests && this.#skippedBytes + offset > Math.max(this.#position, this.#start.answered);
  }

  begin(): void {
    const position = this.#skippedBytes + this.#parts.parser.offset;
    if (position === this.#position) return;
    if (this.#hasUncapturedState) this.#capture();
    this.#previous = this.#position;
    this.#position = position;
  }

  get isKept(): boolean {
    return (
      this.#position <= this.#executed &&
      this.holder.session?.keptPositions[this.#nextKept] === this.#position
    );
  }

  get mayWriteLater(): boolean {
    return !this.isKept && this.holder.refusal === undefined;
  }

  get choice(): readonly string[] | undefined {
    return this.#writer.choiceAt(this.#position);
  }

  admits(entry: CommandEntry, args: readonly string[], isWrite: boolean): boolean {
    if (this.#restorer?.catchUpWith(this.#position) === false) {
      this.#parts.wait.begin('resumption');
      return false;
    }
    const { replyMode, tracking } = this.#caller.client;
    const isData = entry.kind === 'data';
    this.#mayChangeState = !isData || replyMode === 'skipNext' || tracking?.isException === true;
    const hasSession = this.#latest.state.user === this.holder.user;
    if (hasSession && this.#position <= this.#executed) return true;
    const mustAnnounce = !isData && this.#announce(fullName(entry, args));
    // Otherwise the first EXEC would wait for its session, and lose races that later ones win.
    const opensSession =
      entry.transaction === 'multi' && !hasSession && this.#position > this.#start.answered;
    if (!isWrite && !mustAnnounce && !opensSession && !this.#mayUseLog(entry, args)) return true;
    if (this.holder.refusal !== undefined && this.#writer.isAnnounced) return true;
    if (hasSession && this.#writer.isAnnounced && this.#writer.confirmedPosition >= this.#barrier)
      return true;
    this.#parts.wait.begin('checkpoint');
    return false;
  }

  /** Whether a request that the replica does not admit as a write may still enter the log. */
  #mayUseLog(entry: CommandEntry, args: readonly string[]): boolean {
    const { replies, transaction } = this.#parts;
    if (transaction.open) return false;
    return (
      entry.delegate?.(this.#caller, args)?.access === 'write' ||
      (entry.transaction === 'select' && replies.writes > 0)
    );
  }

  opened(request: PendingRequest, handling: Handling): void {
    const position = (request.position = this.#opened = this.#position);
    request.previousPosition = this.#previous;
    request.blockedMs = this.#previous === this.#start.answered ? this.#start.blockedMs : 0;
    if (position <= this.#start.answered) return this.#rebuildTransaction(request);
    if (this.#mayChangeState) request.bookmark = this.#caller.client.resumableSubscriber?.bookmark;
    this.#hasUncapturedState = this.#mayChangeState || handling === 'refused';
    if (isLogged(request.route)) {
      if (this.isKept) this.#nextKept += 1;
      return;
    }
    if (handling === 'executed' && request.bookmark !== undefined && SUBSCRIBE_COMMANDS.has(request.name))
      this.#subscribed(request.args);
    const isHarmless =
      handling === 'executed'
        ? request.route === 'server' && HARMLESS_COMMANDS.has(request.command)
        : handling !== 'refused';
    if (!isHarmless) this.#barrier = position;
    if (position <= this.#executed && (!isHarmless || this.isKept)) this.holder.end(MISMATCH);
  }

  settling(request: PendingRequest, value: ClientReply): void {
    // The gateway repeats the request instead of passing the failure on.
    if (value instanceof Failure) this.holder.detach(value.reason);
    if (isCeleryJob(request.name, value)) this.receiptPosition = request.position;
    if (request.previousPosition === this.#stream.visitAfter)
      this.slots.endVisit(this.holder.session?.lastHashSlotAt(request.position));
    // A transaction changes subscriptions only now.
    const { resumableSubscriber } = this.#caller.client;
    if (resumableSubscriber === undefined || (request.name !== 'exec' && request.name !== 'pxkv.once'))
      return;
    const { bookmark } = resumableSubscriber;
    const hasChanged = !bookmark.isResumable || bookmark.changes !== (request.bookmark?.changes ?? 0);
    if (hasChanged && request.position <= this.#executed) return this.holder.end(LATE_SUBSCRIPTION);
    request.bookmark = bookmark;
    this.#parts.replies.keepAheadOfPushes(request);
  }

  answered({ route, position }: PendingRequest): void {
    if (!isLogged(route)) return;
    if (position <= this.#executed) this.#repeatedReply();
    else if (this.holder.session?.isKept(position) !== true)
      this.#barrier = Math.max(this.#barrier, position);
  }

  blocked(): void {
    this.#blockedAfter = this.#previous;
    this.#writer.refresh();
    this.#parts.connection.replied();
  }

  resolved({ args }: PendingRequest, resolved: readonly string[]): void {
    const first = args.indexOf('$');
    if (first < 0 || this.choice !== undefined) return;
    this.#writer.addChoices([[this.#position, resolved.slice(first - args.length)]]);
    this.#parts.connection.replied();
  }

  // --- StreamProgress ---------------------------------------------------------------------------

  get previousPosition(): number {
    return this.#previous;
  }

  get confirmedPosition(): number {
    return this.#writer.confirmedPosition;
  }

  get isExecutedHere(): boolean {
    return Math.max(this.#position - 1, this.#start.answered) < this.#executed;
  }

  // --- Called by the checkpoint writer ----------------------------------------------------------

  get isSharded(): boolean {
    return this.slots.ownership !== null;
  }

  get needsPromptConfirmation(): boolean {
    return this.holder.session?.needsPromptConfirmation === true;
  }

  sessionIdOf(user: string | null): number | null {
    return this.holder.sessionIdOf(user);
  }

  takeTopicChanges(bookmark: Bookmark): readonly TopicChange[] {
    return this.#caller.client.resumableSubscriber?.takeChanges(bookmark) ?? [];
  }

  isBlockedAfter(answered: number): boolean {
    return answered === this.#blockedAfter;
  }

  /** The input after the last request of a connection that is ending, as after `QUIT`, must never run. */
  isResumableAt(answered: number, replayFrom: number): boolean {
    return replayFrom >= this.#unrepeatable && !(this.#parts.connection.isEnding && answered >= this.#opened);
  }

  /**
   * The login, tracking and subscriptions stay as they are, because a gateway changes them in a new stream.
   */
  #enter({ replayFrom, answered, blockedMs, keepsWatches, state: text }: Reentry): void {
    const { parser, replies, transaction } = this.#parts;
    const isIdle = replies.length === 0 && parser.isBetweenRequests && this.#opened === this.#position;
    if (!isIdle || answered < Math.max(this.#position, this.#executed) || answered > FIRST_POSITION_MAX)
      return this.holder.end(`its gateway continued it at position ${answered}, which is out of turn`);
    let { state } = this.#latest;
    if (text !== '' && state.user !== null) {
      const saved = decodeState(text);
      if (typeof saved === 'string') return this.holder.end(saved);
      const problem = restoreModes(this.#caller, saved);
      if (problem !== undefined) return this.holder.end(problem);
      state = { ...saved, user: state.user, password: state.password, tracking: state.tracking };
      this.#writer.replaceChoices(saved.choices);
    }
    if (!keepsWatches || transaction.open) {
      transaction.reset();
      restoreWatches(this.#caller, transaction, state);
    }
    this.#start = { answered, blockedMs };
    this.#skippedBytes = replayFrom - parser.offset;
    this.#position = this.#previous = this.#opened = replayFrom;
    this.#latest = {
      position: answered,
      state,
      transactionStart: replayFrom < answered ? replayFrom : undefined,
    };
    this.#writer.skipTo(this.#latest);
    this.holder.session?.confirm(answered);
  }

  /** Only a replica that has caught up knows whether a new connection needs a password. */
  #resumeAsNew(): void {
    this.holder.catchUp(() => {
      this.#caller.reset();
      const state = captureState(this.#caller.client, this.#parts.transaction);
      const initial: SavedState = { ...state, sessionId: null, choices: [], subscriptions: null };
      this.holder.resume(initial, () => this.#restore(initial));
    });
  }

  #restore(saved: SavedState): void {
    this.#executed = this.holder.session?.executed ?? this.#start.answered;
    this.#latest = { ...this.#latest, state: saved };
    this.#writer.addChange(this.#latest);
    this.#writer.addChoices(saved.choices);
    const { subscriptions } = saved;
    if (subscriptions !== null) this.#writer.resumeSubscriptions(subscriptions);
    if (this.#stream.opening.blockedMs > 0) this.#blockedAfter = this.#stream.opening.answered;
    const problem = restoreState(this.#caller, this.#parts.transaction, saved);
    if (problem !== undefined) return this.holder.end(problem);
    const starts = saved.choices
      .flatMap((choice) => startOf(choice) ?? [])
      .filter(({ position, shard }) => position > this.#start.answered && shard === this.#shard());
    if (subscriptions === null && starts.length === 0) return this.#accept();
    const { connection } = this.#parts;
    const restored = { caller: this.#caller, connection, stream: this.#stream, holder: this.holder };
    this.#restorer = new SubscriptionRestorer(restored, () => this.#accept());
    this.#restorer.start(subscriptions, starts);
  }

  #shard(): number {
    return this.slots.ownership?.shard ?? 0;
  }

  #repeatedReply(): void {
    const { database, tracking } = this.#caller.client;
    // The reply may hold values that were changed before this replica began to track them.
    tracking?.invalidate(null);
    // Nothing proves that the reply belongs to this request, so it does not show that a SELECT was valid.
    if (selectAtOnce(this.#caller, String(database)) !== OK) this.holder.end(MISMATCH);
  }

  /**
   * Some clients rely on a subscription before it is confirmed, so the gateway learns at once where it began.
   */
  #subscribed(names: readonly string[]): void {
    const { client, server } = this.#caller;
    if (client.subscriber?.isSubscribed !== true) return;
    const [position, shard] = [this.#position, this.#shard()];
    const earlier = this.choice && startOf([position, this.choice]);
    // In a fan-out, each shard begins its own subscriptions.
    if (earlier === undefined || (this.#previous === this.#stream.visitAfter && earlier.shard !== shard)) {
      const from = server.replica.broker.logged.position();
      return this.#writer.addChoices([choiceOf({ position, from, shard })]);
    }
    const subscriber = client.resumableSubscriber as ResumableSubscriber;
    if (!subscriber.isHeldAt(earlier.from) && subscriber.mayHaveMissed(earlier.from, names))
      return this.holder.end(LATE_SUBSCRIPTION);
    // The messages must follow the confirmation, which is not queued yet.
    server.loop.defer(() => void this.#restorer?.catchUpWith(position + 1));
  }

  #accept(): void {
    this.#stream.attached();
    this.#parts.wait.resume('resumption');
  }

  /** The application already has the replies to the open transaction's commands. */
  #rebuildTransaction(request: PendingRequest): void {
    const { transaction } = this.#parts;
    request.silent = true;
    if (!transaction.open) this.holder.end(MISMATCH);
    else if (this.#latest.state.isTransactionFailed) transaction.markFailed();
  }

  /** Announces what the gateway must know before this command runs. Returns false if there is nothing. */
  #announce(command: string): boolean {
    if (command === 'pxkv.session|open' && this.choice === undefined) {
      this.#writer.addChoices([[this.#position, [drawSessionId()]]]);
      this.#writer.announce();
    }
    // The id of a client survives a move only in its session.
    if (!UNREPEATABLE_COMMANDS.has(command)) return command === 'client|id';
    if (this.#unrepeatable < this.#position) {
      this.#unrepeatable = this.#position;
      this.#writer.announce();
    }
    return true;
  }

  /** The write runs once the gateway knows that it must close the connection if this replica fails. */
  #announceFinal(position: number): void {
    this.#final = position;
    this.#unrepeatable = Math.max(this.#unrepeatable, position);
    this.#writer.announce();
    this.#parts.connection.replied();
  }

  /** Runs as late as possible, because the commands in a transaction change the state when it is answered. */
  #capture(): void {
    const { transaction } = this.#parts;
    const captured = captureState(this.#caller.client, transaction);
    const state = isSameState(captured, this.#latest.state) ? this.#latest.state : captured;
    if (state.user !== this.#latest.state.user) this.#barrier = this.#position;
    const transactionStart = transaction.open ? (this.#latest.transactionStart ?? this.#previous) : undefined;
    this.#latest = { position: this.#position, state, transactionStart };
    this.#hasUncapturedState = false;
    this.#writer.addChange(this.#latest);
  }

  /** The session of an earlier user is replaced only when no resumption can ask for it any more. */
  #acquireSession(): void {
    const { user } = this.#latest.state;
    const { confirmedPosition } = this.#writer;
    if (user === null || ((this.holder.owner ?? user) !== user && confirmedPosition < this.#barrier)) return;
    this.holder.acquire(user, confirmedPosition, () => {
      this.#writer.announce();
      this.#parts.connection.replied();
    });
  }

  #confirmed(number: number): void {
    this.#writer.noteConfirmed(number);
    this.holder.session?.confirm(this.#writer.confirmedPosition);
    if (this.hasFinalRequest && this.#writer.isAnnounced) this.holder.session?.makeFinal();
    this.slots.redirectIfDue();
    this.#parts.wait.resume('checkpoint');
  }
}
