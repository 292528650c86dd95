/** Decodes and validates frames, however they are split into chunks. */
import { CLUSTER_ROLES, type ClusterRole } from '../admin-api/replication.ts';
import { SHARDS_MAX } from '../sharding/layout.ts';
import { ALL_SLOTS } from '../sharding/ownership.ts';
import { FrameBody, MalformedFrame, NO_BYTES } from './frame-body.ts';
import {
  type Answer,
  type Checkpoint,
  type CloseNote,
  CONDITION_FLAG,
  type ConnectionRange,
  type CommonFrames,
  FRAME_TYPE,
  type GatewayFrames,
  HEADER_BYTES,
  type LinkStatus,
  type MemberAddress,
  type MemberLocation,
  type Opening,
  OPENING_FLAG,
  REQUIRED_OPENING_FLAGS,
  OUTPUT_FLAG,
  type Reentry,
  type ReplicaCondition,
  type ReplicaFrames,
  type ShardStatus,
  STATUS_FLAG,
} from './frames.ts';
import { BODY_BYTES_MAX, NOTES_MAX, STATE_BYTES_MAX, TOPIC_NAME_BYTES_MAX } from './limits.ts';
import { type Topic, TOPIC_KIND_CODES, type TopicChange } from './topics.ts';

/** The longest host name, with a port. */
const NAME_BYTES_MAX = 300;

abstract class FrameReader<Handler> {
  protected readonly handler: Handler;
  readonly #body = new FrameBody();
  /** Has room for the header of an incomplete frame, or for the whole frame once its length is known. */
  #partial = NO_BYTES;
  #partialBytes = 0;
  #isStopped = false;

  constructor(handler: Handler) {
    this.handler = handler;
  }

  /** The memory that an incomplete frame occupies. */
  get heldBytes(): number {
    return this.#partial.length;
  }

  /**
   * Passes each complete frame to the handler. The caller may reuse `chunk` afterwards. If a frame is
   * malformed, the reader stops and returns the problem, and the caller must close the link.
   */
  feed(chunk: Buffer): string | undefined {
    try {
      let offset = 0;
      while (offset < chunk.length && !this.#isStopped) offset = this.#readFrom(chunk, offset);
      return undefined;
    } catch (error) {
      if (!(error instanceof MalformedFrame)) throw error;
      this.stop();
      return error.message;
    } finally {
      this.#body.reset(NO_BYTES, 0, 0);
    }
  }

  /** Ignores all further input. The handler may call it. */
  stop(): void {
    this.#isStopped = true;
    this.#partial = NO_BYTES;
  }

  protected abstract decode(type: number, body: FrameBody): void;

  /** Consumes at most one frame, and returns the new offset. */
  #readFrom(chunk: Buffer, offset: number): number {
    if (this.#partialBytes > 0) return offset + this.#collect(chunk, offset);
    const bytes = offset + HEADER_BYTES > chunk.length ? HEADER_BYTES : frameBytes(chunk, offset);
    if (offset + bytes > chunk.length) {
      this.#partial = Buffer.allocUnsafe(bytes);
      return offset + this.#collect(chunk, offset);
    }
    this.#body.reset(chunk, offset + HEADER_BYTES, offset + bytes);
    this.decode(chunk[offset] as number, this.#body);
    return offset + bytes;
  }

  #collect(chunk: Buffer, offset: number): number {
    const partial = this.#partial;
    const copied = chunk.copy(partial, this.#partialBytes, offset);
    this.#partialBytes += copied;
    if (this.#partialBytes === partial.length) {
      this.#partial = NO_BYTES;
      this.#partialBytes = 0;
      this.#readFrom(partial, 0);
    }
    return copied;
  }
}

/** Reads the frames that a gateway sends. The bytes of `data` are valid only during the call. */
export class GatewayFrameReader extends FrameReader<GatewayFrames<Buffer>> {
  protected decode(type: number, body: FrameBody): void {
    const { handler } = this;
    switch (type) {
      case FRAME_TYPE.data:
        return handler.data(body.number(), body.number(), body.payload());
      case FRAME_TYPE.confirm:
        return handler.confirm(body.number(), body.last(body.number()));
      case FRAME_TYPE.open:
        return handler.open(body.number(), body.last(readOpening(body)));
      case FRAME_TYPE.finish:
        return handler.finish(body.last(body.number()));
      case FRAME_TYPE.drain:
        return handler.drain(body.last(body.number()));
      case FRAME_TYPE.abandon:
        return handler.abandon(body.last(body.number()));
      case FRAME_TYPE.close:
        return handler.close(body.last(body.number()));
      case FRAME_TYPE.park:
        return handler.park(body.last(body.number()));
      case FRAME_TYPE.enter:
        return handler.enter(body.number(), body.last(readReentry(body)));
      case FRAME_TYPE.visit:
        return handler.visit(body.number(), body.last(body.number()));
      case FRAME_TYPE.listen:
        return handler.listen(body.last(body.number()));
      case FRAME_TYPE.channels:
        return handler.channels(body.number(), body.last(body.number()));
      case FRAME_TYPE.unrouted:
        return handler.unrouted(body.last(body.number()));
      case FRAME_TYPE.topics:
        return handler.topics(body.number(), body.last(body.list(() => readTopic(body))));
      case FRAME_TYPE.renew: {
        const highestConnection = body.number();
        return handler.renew(highestConnection, body.last(readRanges(body, highestConnection)));
      }
      case FRAME_TYPE.answers:
        return handler.answers(body.last(body.list((): Answer => [body.number(), body.number()])));
      case FRAME_TYPE.notes:
        return handler.notes(body.last(readNotes(body)));
      case FRAME_TYPE.locate:
        return handler.locate(body.last(readLocation(body)));
      case FRAME_TYPE.slowed:
        body.expectEnd();
        return handler.slowed();
      case FRAME_TYPE.probe:
        body.expectEnd();
        return handler.probe();
      case FRAME_TYPE.ping:
        body.expectEnd();
        return handler.ping();
      case FRAME_TYPE.goodbye:
        body.expectEnd();
        return handler.goodbye();
      default:
        return decodeCommon(type, body, handler);
    }
  }
}

/** Reads the frames that a replica sends. */
export class ReplicaFrameReader extends FrameReader<ReplicaFrames> {
  protected decode(type: number, body: FrameBody): void {
    const { handler } = this;
    switch (type) {
      case FRAME_TYPE.output: {
        const stream = body.number();
        const checkpoint = readCheckpoint(body);
        return handler.output(stream, body.payloadText(), checkpoint);
      }
      case FRAME_TYPE.attached:
        return handler.attached(body.last(body.number()));
      case FRAME_TYPE.detach:
        return handler.detach(body.number(), body.last(body.text('reason', BODY_BYTES_MAX)));
      case FRAME_TYPE.end:
        return handler.end(body.number(), body.last(body.text('reason', BODY_BYTES_MAX)));
      case FRAME_TYPE.redirect:
        return handler.redirect(body.number(), body.last(readSlot(body)));
      case FRAME_TYPE.covered:
        return handler.covered(body.number(), body.last(readSlot(body)));
      case FRAME_TYPE.topicChanges:
        return handler.topicChanges(body.number(), body.last(body.list(() => readTopicChange(body))));
      case FRAME_TYPE.fetchTopics:
        return handler.fetchTopics(body.last(body.number()));
      case FRAME_TYPE.noted:
        return handler.noted(body.last(body.list(() => body.number())));
      case FRAME_TYPE.locations:
        return handler.locations(body.last(body.list(() => readLocation(body))));
      case FRAME_TYPE.echo:
        return handler.echo(body.last(readAtMost(body, 'busy percentage', 100)));
      case FRAME_TYPE.condition:
        return handler.condition(body.last(readCondition(body)));
      case FRAME_TYPE.status:
        return handler.status(body.last(readStatus(body)));
      default:
        return decodeCommon(type, body, handler);
    }
  }
}

function decodeCommon(type: number, body: FrameBody, handler: CommonFrames): void {
  switch (type) {
    case FRAME_TYPE.credit:
      return handler.credit(body.number(), body.last(body.number()));
    case FRAME_TYPE.reclaim:
      return handler.reclaim(body.last(body.number()));
    case FRAME_TYPE.release:
      return handler.release(body.number(), body.last(body.number()));
    case FRAME_TYPE.invalidate:
      return handler.invalidate(body.number(), body.last(readKeys(body)));
    default:
      throw new MalformedFrame(`a frame has the type ${type}, which is not defined for its direction`);
  }
}

function frameBytes(chunk: Buffer, offset: number): number {
  const bytes = chunk.readUInt32LE(offset) >>> 8;
  if (bytes > BODY_BYTES_MAX)
    throw new MalformedFrame(`the body of a frame has ${bytes} bytes, but the limit is ${BODY_BYTES_MAX}`);
  return HEADER_BYTES + bytes;
}

function readKeys(body: FrameBody): string[] | null {
  const keys = body.list(() => body.text('key', BODY_BYTES_MAX));
  return keys.length === 0 ? null : keys;
}

function readTopic(body: FrameBody): Topic {
  const code = body.byte();
  const kind = TOPIC_KIND_CODES[code];
  if (kind === undefined)
    throw new MalformedFrame(
      `the kind of a topic is ${code}, but the limit is ${TOPIC_KIND_CODES.length - 1}`,
    );
  return [kind, body.text('topic', TOPIC_NAME_BYTES_MAX)];
}

function readTopicChange(body: FrameBody): TopicChange {
  const [kind, name] = readTopic(body);
  return [kind, name, body.byte() !== 0];
}

function readOpening(body: FrameBody): Opening {
  const opening = {
    connection: body.number(),
    attempt: body.number(),
    replayFrom: body.number(),
    answered: body.number(),
    blockedMs: body.number(),
    remoteAddress: readName(body, 'remote address'),
    localAddress: readName(body, 'local address'),
    state: body.text('state', STATE_BYTES_MAX),
  };
  const flags = body.isAtEnd ? 0 : body.byte();
  if (opening.attempt === 0) throw new MalformedFrame('the attempt of a stream is 0, but must be at least 1');
  checkOffsets(opening.replayFrom, opening.answered);
  return {
    ...opening,
    ...((flags & OPENING_FLAG.isSettled) !== 0 && { isSettled: true }),
    ...((flags & OPENING_FLAG.isAbandoned) !== 0 && { isAbandoned: true }),
    ...((flags & REQUIRED_OPENING_FLAGS) !== REQUIRED_OPENING_FLAGS && { isOutdated: true }),
  };
}

function readReentry(body: FrameBody): Reentry {
  const reentry = {
    replayFrom: body.number(),
    answered: body.number(),
    blockedMs: body.number(),
    keepsWatches: body.byte() !== 0,
    state: body.text('state', STATE_BYTES_MAX),
  };
  checkOffsets(reentry.replayFrom, reentry.answered);
  return reentry;
}

function readCheckpoint(body: FrameBody): Checkpoint | undefined {
  const flags = body.byte();
  if ((flags & OUTPUT_FLAG.hasCheckpoint) === 0) return undefined;
  const replayFrom = body.number();
  const answered = body.number();
  checkOffsets(replayFrom, answered);
  return {
    answered,
    replayFrom,
    state: (flags & OUTPUT_FLAG.hasState) === 0 ? undefined : body.text('state', STATE_BYTES_MAX),
    wantsConfirmation: (flags & OUTPUT_FLAG.wantsConfirmation) !== 0,
    awaitsReceipt: (flags & OUTPUT_FLAG.awaitsReceipt) !== 0,
    isBlocked: (flags & OUTPUT_FLAG.isBlocked) !== 0,
    isPinned: (flags & OUTPUT_FLAG.isPinned) !== 0,
    isResumable: (flags & OUTPUT_FLAG.isResumable) !== 0,
  };
}

function checkOffsets(replayFrom: number, answered: number): void {
  if (replayFrom > answered)
    throw new MalformedFrame(
      `replayFrom is ${replayFrom}, but must not exceed answered, which is ${answered}`,
    );
}

function readRanges(body: FrameBody, highestConnection: number): ConnectionRange[] {
  let previous = -1;
  return body.list((): ConnectionRange => {
    const first = body.number();
    const last = body.number();
    if (first <= previous || last < first || last > highestConnection)
      throw new MalformedFrame(
        `a renewal has the range ${first}-${last}, but ranges must ascend to at most ${highestConnection}`,
      );
    previous = last;
    return [first, last];
  });
}

function readNotes(body: FrameBody): CloseNote[] {
  const notes = body.list(() => ({
    connection: body.number(),
    written: body.number(),
    isUncertain: body.byte() !== 0,
  }));
  if (notes.length > NOTES_MAX)
    throw new MalformedFrame(`a frame has ${notes.length} notes, but the limit is ${NOTES_MAX}`);
  return notes;
}

function readStatus(body: FrameBody): LinkStatus {
  const flags = body.byte();
  return {
    id: body.number(),
    cluster: readName(body, 'cluster'),
    role: readRole(body),
    lineage: readName(body, 'lineage'),
    term: { promotions: body.number(), handover: body.number() },
    version: body.number(),
    leader: (flags & STATUS_FLAG.hasLeader) === 0 ? undefined : body.number(),
    ballot: { round: body.number(), replica: body.number() },
    isServing: (flags & STATUS_FLAG.isServing) !== 0,
    hasQuorum: (flags & STATUS_FLAG.hasQuorum) !== 0,
    ...((flags & STATUS_FLAG.dividesCommands) !== 0 && { dividesCommands: true }),
    ...((flags & STATUS_FLAG.ordersBySlot) !== 0 && { ordersBySlot: true }),
    ...((flags & STATUS_FLAG.isNearlyFull) !== 0 && { isNearlyFull: true }),
    busyPeers: body.list(() => body.number()),
    ...((flags & STATUS_FLAG.hasShard) !== 0 && { shard: readShard(body) }),
    members: (flags & STATUS_FLAG.hasMembers) === 0 ? undefined : body.list(() => readMember(body)),
  };
}

function readCondition(body: FrameBody): ReplicaCondition {
  const flags = body.byte();
  return {
    isFit: (flags & CONDITION_FLAG.isFit) !== 0,
    isQuorumWithLeader: (flags & CONDITION_FLAG.isQuorumWithLeader) !== 0,
    usesLease: (flags & CONDITION_FLAG.usesLease) !== 0,
    ...((flags & CONDITION_FLAG.keepsAtomicity) !== 0 && { keepsAtomicity: true }),
    applied: body.number(),
    voters: body.list(() => ({ id: body.number(), roundTripMicroseconds: body.number() })),
  };
}

function readShard(body: FrameBody): ShardStatus {
  return {
    number: readAtMost(body, 'shard', SHARDS_MAX - 1),
    slots: { first: readSlot(body), last: readSlot(body) },
    count: readAtMost(body, 'number of shards', SHARDS_MAX),
  };
}

function readSlot(body: FrameBody): number {
  return readAtMost(body, 'hash slot', ALL_SLOTS.last);
}

function readAtMost(body: FrameBody, field: string, max: number): number {
  const value = body.number();
  if (value > max) throw new MalformedFrame(`the ${field} of a frame is ${value}, but the limit is ${max}`);
  return value;
}

function readRole(body: FrameBody): ClusterRole {
  const name = readName(body, 'role');
  const role = CLUSTER_ROLES.find((each) => each === name);
  if (role === undefined)
    throw new MalformedFrame(
      `the role of a cluster is "${name}", but must be one of ${CLUSTER_ROLES.join(', ')}`,
    );
  return role;
}

function readMember(body: FrameBody): MemberAddress {
  const member = { id: body.number(), host: readName(body, 'host'), port: body.number() };
  if (member.port > 65_535)
    throw new MalformedFrame(`the port of a member is ${member.port}, but the limit is 65535`);
  return member;
}

function readLocation(body: FrameBody): MemberLocation {
  return { ip: readName(body, 'IP address'), port: readAtMost(body, 'port', 65_535) };
}

/** Names appear in logs and in `CLIENT LIST`, where a space or a line break could forge a field. */
function readName(body: FrameBody, field: string): string {
  const name = body.text(field, NAME_BYTES_MAX);
  if (/[^!-~]/.test(name))
    throw new MalformedFrame(
      `the ${field} of a frame is ${JSON.stringify(name)}, but must be printable and without spaces`,
    );
  return name;
}
