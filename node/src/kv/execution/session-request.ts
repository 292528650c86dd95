/**
 * A request of a resumable connection while it is applied. It either takes effect and has its reply kept, or
 * changes nothing (invariant RepliesAreKept). Only a final request, which is never sent again, keeps no reply.
 */
import type { SessionTag } from '../wrappers/session-tag.ts';
import { ErrorReply, type Reply } from '../../../lib/redis/reply.ts';
import { withoutDenials } from '../acl/script-permissions.ts';
import type { Effects } from '../database/changes/effects.ts';
import { type Command, fitsArity } from '../declaration/command.ts';
import { COPIED_BYTES } from '../limits.ts';
import type { StoreScope } from '../scope/store-scope.ts';
import { CROSS_SLOT, isRerouted, SPLIT_PENDING } from '../sharding/refusals.ts';
import { KEPT_READ_BYTES_MAX, keptReplyBytesMax } from '../state/gateway-limits.ts';
import type { ResumableSession } from '../state/gateways.ts';
import { replyText, replyTextLength } from '../replies/reply-text.ts';
import { type Wait, WAITING } from '../state/waits.ts';
import { INTERNAL, runsScript } from '../wrappers/internal-codes.ts';
import { clientCommand } from '../wrappers/wrapped-commands.ts';
import { knownCommand } from './registry.ts';

/** The replica handles these outcomes itself, so no client sees them. None of them has changed anything. */
export const FENCED = new ErrorReply('ERR the session has moved or ended');
export const OUT_OF_TURN = new ErrorReply('ERR the previous request of the session was not executed');
export const UNKEPT_READ = new ErrorReply('ERR this read must be served outside of the log');
export const TOO_LONG_TO_KEEP = new ErrorReply('ERR the reply is so long that the request must be final');
export class NoRoom extends ErrorReply {
  readonly neededBytes: number;
  constructor(neededBytes: number) {
    super('ERR the session has no room for the reply');
    this.neededBytes = neededBytes;
  }
}

/** The room that every write needs in advance. It covers a status, a usual error, or a list of numbers. */
const SHORT_REPLY_BYTES = 256;
const REPLY_BYTES_PER_ARGUMENT = 8;

/**
 * A gateway takes these writes to all shards. They wait while a range is given, because the target may or may
 * not replay what is logged then.
 */
const FOR_ALL_SHARDS = /^kv\.(?:script|function|acl|config|session)\./;

/** Determines what happens if the reply does not fit. */
type RequestKind =
  /** The reply is not kept, so the command runs as for a direct client. */
  | 'final'
  /** The reply is short unless the command has changed nothing, like `SORT` without `STORE`. */
  | 'plain'
  /** The command returns the values that it takes or replaces, so it needs an undo journal. */
  | 'taking'
  /** A transaction or a script, which has its own journal. */
  | 'atomic'
  | 'read'
  /** A read that blocks, walks over all keys, or reports what only one replica knows. */
  | 'localRead';

interface RequestScope extends StoreScope {
  readonly effects: Effects;
}

/** Applies the confirmation of a tag, and returns the session if the request is the next one in it. */
export function sessionFor(
  { state: { gateways } }: StoreScope,
  tag: SessionTag,
): ResumableSession | ErrorReply {
  const session = gateways.byHandle(tag.handle);
  if (session === undefined) return FENCED;
  gateways.confirm(session, tag.confirmed);
  if (session.executed === tag.previous) return session;
  // After an offline recovery has skipped a command, a pop may block although its client got an element.
  return tag.previous <= tag.confirmed && session.executed < tag.position ? session : OUT_OF_TURN;
}

export class SessionRequest {
  readonly kind: RequestKind;
  readonly position: number;
  /** The arguments with which to execute the command. */
  readonly args: readonly string[];
  /** The longest reply that the session can keep. */
  readonly replyBytesMax: number;
  readonly #store: RequestScope;
  readonly #session: ResumableSession;
  readonly #code: number;
  readonly #changesOnlyKeys: boolean;
  readonly #awaitsSplit: boolean;
  /** A gateway that had not heard of the shards yet sends the command again, in parts. */
  readonly #mayBeDivided: boolean;
  readonly #revision: number;
  readonly #effectsMark: number;
  readonly #roomBytes: number;

  constructor(
    store: RequestScope,
    session: ResumableSession,
    { position, isFinal = false }: SessionTag,
    { code, access }: Command,
    args: readonly string[],
  ) {
    const sent = clientCommand(code, args);
    const command = knownCommand(sent.code);
    const { budgetBytes, stateRoomBytes } = store.account;
    const room = { budgetBytes, stateRoomBytes };
    const isWaitingAgain = code === INTERNAL.beginWait && session.wait?.position === position;
    if (access === 'read') this.kind = kindOfRead(command, sent.args);
    else this.kind = isFinal ? 'final' : kindOfWrite(command, sent.args);
    this.args = isWaitingAgain ? args.with(2, String(session.wait?.ticket)) : args;
    this.#store = store;
    this.#session = session;
    this.position = position;
    this.#code = code;
    this.#changesOnlyKeys = command.scope === 'keyspace';
    this.#awaitsSplit = store.state.shard?.isSplitPending === true && FOR_ALL_SHARDS.test(command.name);
    this.#mayBeDivided = command.routing.division !== undefined && !store.rules.keepsUndividedRefusals;
    this.#revision = store.state.revision;
    this.#effectsMark = store.effects.mark();
    this.replyBytesMax = keptReplyBytesMax(room);
    const roomBytes = store.state.gateways.roomFor(session, room, store.rules.gatewayFairShare);
    this.#roomBytes = Math.min(this.replyBytesMax, roomBytes);
  }

  get holder(): string {
    return this.#session.holder;
  }

  /** Returns the outcome if the command must not be executed. `finish` must follow in either case. */
  begin(): ErrorReply | undefined {
    this.#store.units.holdCommit();
    if (this.kind === 'localRead') return UNKEPT_READ;
    if (this.kind === 'read') return undefined;
    if (this.#awaitsSplit) return SPLIT_PENDING;
    if (this.kind === 'final') return undefined;
    const shortBytes = SHORT_REPLY_BYTES + REPLY_BYTES_PER_ARGUMENT * this.args.length;
    const neededBytes = Math.min(this.replyBytesMax, shortBytes);
    return neededBytes > this.#roomBytes ? new NoRoom(neededBytes) : undefined;
  }

  /** Keeps the reply and commits the command, or rolls it back. Returns the outcome. */
  finish(reply: Reply): Reply {
    const { state, units, effects } = this.#store;
    const refusal = this.#record(reply);
    if (refusal === undefined) {
      units.commit();
      return reply;
    }
    units.rollBack();
    effects.dropFrom(this.#effectsMark);
    // The element is offered to the next client.
    const wait = this.#code === INTERNAL.takeForWait ? this.#wait() : undefined;
    if (wait !== undefined) state.waits.end(wait, refusal);
    return refusal;
  }

  /** Updates the session. Returns the outcome that replaces the reply if the command must be rolled back. */
  #record(reply: Reply): ErrorReply | undefined {
    if (reply === UNKEPT_READ || reply instanceof NoRoom) return reply;
    if (reply instanceof ErrorReply && (isRerouted(reply) || (reply === CROSS_SLOT && this.#mayBeDivided)))
      return reply;
    if (reply === WAITING) {
      const { process, number, ticket } = this.#wait() as Wait;
      this.#session.wait = { position: this.position, process, number, ticket };
      return undefined;
    }
    if (this.#code === INTERNAL.takeForWait && this.#wait() === undefined) return undefined;
    if (this.kind === 'final') return this.#advance();
    const shown = withoutDenials(reply, ignore);
    if (this.kind === 'read')
      return this.#keep(shown, Math.min(this.#roomBytes, KEPT_READ_BYTES_MAX)) ? undefined : UNKEPT_READ;
    if (this.#keep(shown, this.#isReversible() ? this.#roomBytes : Infinity)) return undefined;
    const neededBytes = replyTextLength(shown);
    if (neededBytes <= this.replyBytesMax) return new NoRoom(neededBytes);
    if (this.#store.rules.passesLongReplies) return TOO_LONG_TO_KEEP;
    const error = new ErrorReply(
      `ERR the command was rolled back and has changed nothing, because its reply exceeds the ${this.replyBytesMax} bytes that can be kept for a gateway: request less at a time, or give the replicas more memory`,
    );
    this.#keep(error, Infinity);
    return error;
  }

  #keep(reply: Reply, bytesMax: number): boolean {
    const text = replyText(reply, bytesMax);
    if (text === undefined) return false;
    this.#store.work.charge(text.length / COPIED_BYTES);
    this.#store.state.gateways.keep(this.#session, this.position, text);
    this.#advance();
    return true;
  }

  #advance(): undefined {
    this.#session.executed = this.position;
    this.#session.wait = undefined;
    this.#session.lastHashSlot = this.#store.state.shard?.ownership.slots.last;
  }

  #isReversible(): boolean {
    return this.kind !== 'plain' || (this.#changesOnlyKeys && this.#store.state.revision === this.#revision);
  }

  /** The wait that `kv.wait.begin` or `kv.wait.take` names. */
  #wait(): Wait | undefined {
    return this.#store.state.waits.get(this.args[0] as string, this.args[1] as string);
  }
}

function kindOfRead({ name, arity, walk, blockingRead }: Command, args: readonly string[]): RequestKind {
  const blocks =
    blockingRead !== undefined && fitsArity(arity, args.length) && blockingRead(args) !== undefined;
  return blocks || walk !== undefined || name === 'OBJECT' ? 'localRead' : 'read';
}

function kindOfWrite(
  { code, name, returnsValues, blockingWrite }: Command,
  args: readonly string[],
): RequestKind {
  if (code === INTERNAL.exec || runsScript(code)) return 'atomic';
  if (code === INTERNAL.beginWait || code === INTERNAL.takeForWait || blockingWrite !== undefined)
    return 'taking';
  if (name === 'SET') return args.length > 2 && args.some(isGetOption) ? 'taking' : 'plain';
  return returnsValues && name !== 'SORT' ? 'taking' : 'plain';
}

function isGetOption(arg: string, index: number): boolean {
  return index >= 2 && arg.length === 3 && arg.toUpperCase() === 'GET';
}

function ignore(): void {}
