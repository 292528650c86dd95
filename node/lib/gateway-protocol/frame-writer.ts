/** Encodes frames. A writer collects the frames of one turn, so that they go out in one write. */
import {
  type Answer,
  type Checkpoint,
  type CloseNote,
  CONDITION_FLAG,
  type ConnectionRange,
  FRAME_TYPE,
  type GatewayFrames,
  type LinkStatus,
  type MemberLocation,
  NUMBER_BYTES,
  type Opening,
  OPENING_FLAG,
  REQUIRED_OPENING_FLAGS,
  OUTPUT_FLAG,
  type Reentry,
  type ReplicaCondition,
  type ReplicaFrames,
  STATUS_FLAG,
} from './frames.ts';
import { PAYLOAD_BYTES_MAX } from './limits.ts';
import { type Topic, TOPIC_KIND_CODES, type TopicChange } from './topics.ts';

class FrameWriter {
  readonly #onFirstFrame: () => void;
  #pending = '';

  /** `onFirstFrame` is called when the writer stops being empty. It should schedule a call of `take`. */
  constructor(onFirstFrame: () => void = () => undefined) {
    this.#onFirstFrame = onFirstFrame;
  }

  get pendingBytes(): number {
    return this.#pending.length;
  }

  /** Returns the frames that were written since the last call, with one character per byte. */
  take(): string {
    const pending = this.#pending;
    this.#pending = '';
    return pending;
  }

  credit(stream: number, bytes: number): void {
    this.frame(FRAME_TYPE.credit, number(stream) + number(bytes));
  }

  reclaim(stream: number): void {
    this.frame(FRAME_TYPE.reclaim, number(stream));
  }

  release(stream: number, bytes: number): void {
    this.frame(FRAME_TYPE.release, number(stream) + number(bytes));
  }

  invalidate(stream: number, keys: readonly string[] | null): void {
    const fits =
      keys !== null && keys.reduce((sum, key) => sum + NUMBER_BYTES + key.length, 0) <= PAYLOAD_BYTES_MAX;
    this.frame(FRAME_TYPE.invalidate, number(stream) + list(fits ? keys : [], text));
  }

  protected frame(type: number, body: string): void {
    const wasEmpty = this.#pending.length === 0;
    const { length } = body;
    this.#pending += String.fromCharCode(type, length & 255, (length >>> 8) & 255, length >>> 16) + body;
    if (wasEmpty) this.#onFirstFrame();
  }
}

/** Writes the frames that a gateway sends. */
export class GatewayFrameWriter extends FrameWriter implements GatewayFrames {
  open(stream: number, opening: Opening): void {
    const { connection, attempt, replayFrom, answered, blockedMs, remoteAddress, localAddress, state } =
      opening;
    const numbers = [stream, connection, attempt, replayFrom, answered, blockedMs].map(number).join('');
    const texts = text(remoteAddress) + text(localAddress) + text(state);
    const flags =
      (opening.isSettled === true ? OPENING_FLAG.isSettled : 0) |
      (opening.isAbandoned === true ? OPENING_FLAG.isAbandoned : 0) |
      (opening.isOutdated === true ? 0 : REQUIRED_OPENING_FLAGS);
    this.frame(FRAME_TYPE.open, numbers + texts + String.fromCharCode(flags));
  }

  data(stream: number, confirmed: number, bytes: string): void {
    const fields = number(stream) + number(confirmed);
    let start = 0;
    do {
      this.frame(FRAME_TYPE.data, fields + bytes.slice(start, start + PAYLOAD_BYTES_MAX));
      start += PAYLOAD_BYTES_MAX;
    } while (start < bytes.length);
  }

  confirm(stream: number, confirmed: number): void {
    this.frame(FRAME_TYPE.confirm, number(stream) + number(confirmed));
  }

  finish(stream: number): void {
    this.frame(FRAME_TYPE.finish, number(stream));
  }

  drain(stream: number): void {
    this.frame(FRAME_TYPE.drain, number(stream));
  }

  abandon(stream: number): void {
    this.frame(FRAME_TYPE.abandon, number(stream));
  }

  close(stream: number): void {
    this.frame(FRAME_TYPE.close, number(stream));
  }

  park(stream: number): void {
    this.frame(FRAME_TYPE.park, number(stream));
  }

  enter(stream: number, { replayFrom, answered, blockedMs, keepsWatches, state }: Reentry): void {
    const numbers = number(stream) + number(replayFrom) + number(answered) + number(blockedMs);
    this.frame(FRAME_TYPE.enter, numbers + String.fromCharCode(Number(keepsWatches)) + text(state));
  }

  visit(stream: number, after: number): void {
    this.frame(FRAME_TYPE.visit, number(stream) + number(after));
  }

  listen(stream: number): void {
    this.frame(FRAME_TYPE.listen, number(stream));
  }

  channels(stream: number, count: number): void {
    this.frame(FRAME_TYPE.channels, number(stream) + number(count));
  }

  unrouted(stream: number): void {
    this.frame(FRAME_TYPE.unrouted, number(stream));
  }

  topics(stream: number, topics: readonly Topic[]): void {
    this.frame(FRAME_TYPE.topics, number(stream) + list(topics, topic));
  }

  renew(highestConnection: number, liveRanges: readonly ConnectionRange[]): void {
    const ranges = list(liveRanges, ([first, last]) => number(first) + number(last));
    this.frame(FRAME_TYPE.renew, number(highestConnection) + ranges);
  }

  answers(answers: readonly Answer[]): void {
    this.frame(
      FRAME_TYPE.answers,
      list(answers, ([connection, answered]) => number(connection) + number(answered)),
    );
  }

  notes(notes: readonly CloseNote[]): void {
    this.frame(FRAME_TYPE.notes, list(notes, note));
  }

  locate(dialed: MemberLocation): void {
    this.frame(FRAME_TYPE.locate, location(dialed));
  }

  slowed(): void {
    this.frame(FRAME_TYPE.slowed, '');
  }

  probe(): void {
    this.frame(FRAME_TYPE.probe, '');
  }

  ping(): void {
    this.frame(FRAME_TYPE.ping, '');
  }

  goodbye(): void {
    this.frame(FRAME_TYPE.goodbye, '');
  }
}

/** Writes the frames that a replica sends. */
export class ReplicaFrameWriter extends FrameWriter implements ReplicaFrames {
  output(stream: number, bytes: string, checkpoint: Checkpoint | undefined): void {
    let rest = bytes;
    for (; rest.length > PAYLOAD_BYTES_MAX; rest = rest.slice(PAYLOAD_BYTES_MAX))
      this.output(stream, rest.slice(0, PAYLOAD_BYTES_MAX), undefined);
    const fields = checkpoint === undefined ? '\0' : checkpointFields(checkpoint);
    this.frame(FRAME_TYPE.output, number(stream) + fields + rest);
  }

  attached(stream: number): void {
    this.frame(FRAME_TYPE.attached, number(stream));
  }

  detach(stream: number, reason: string): void {
    this.frame(FRAME_TYPE.detach, number(stream) + text(reason));
  }

  end(stream: number, reason: string): void {
    this.frame(FRAME_TYPE.end, number(stream) + text(reason));
  }

  redirect(stream: number, slot: number): void {
    this.frame(FRAME_TYPE.redirect, number(stream) + number(slot));
  }

  covered(stream: number, lastSlot: number): void {
    this.frame(FRAME_TYPE.covered, number(stream) + number(lastSlot));
  }

  topicChanges(stream: number, changes: readonly TopicChange[]): void {
    this.frame(FRAME_TYPE.topicChanges, number(stream) + list(changes, topicChange));
  }

  fetchTopics(stream: number): void {
    this.frame(FRAME_TYPE.fetchTopics, number(stream));
  }

  noted(connections: readonly number[]): void {
    this.frame(FRAME_TYPE.noted, list(connections, number));
  }

  locations(locations: readonly MemberLocation[]): void {
    this.frame(FRAME_TYPE.locations, list(locations, location));
  }

  echo(busyPercent: number): void {
    this.frame(FRAME_TYPE.echo, number(busyPercent));
  }

  condition({
    isFit,
    isQuorumWithLeader,
    usesLease,
    keepsAtomicity,
    applied,
    voters,
  }: ReplicaCondition): void {
    const flags =
      (isFit ? CONDITION_FLAG.isFit : 0) |
      (isQuorumWithLeader ? CONDITION_FLAG.isQuorumWithLeader : 0) |
      (usesLease ? CONDITION_FLAG.usesLease : 0) |
      (keepsAtomicity === true ? CONDITION_FLAG.keepsAtomicity : 0);
    const distances = list(
      voters,
      ({ id, roundTripMicroseconds }) => number(id) + number(roundTripMicroseconds),
    );
    this.frame(FRAME_TYPE.condition, String.fromCharCode(flags) + number(applied) + distances);
  }

  status(status: LinkStatus): void {
    const { leader, ballot, shard, members } = status;
    const flags =
      (status.isServing ? STATUS_FLAG.isServing : 0) |
      (status.hasQuorum ? STATUS_FLAG.hasQuorum : 0) |
      (status.dividesCommands === true ? STATUS_FLAG.dividesCommands : 0) |
      (status.ordersBySlot === true ? STATUS_FLAG.ordersBySlot : 0) |
      (status.isNearlyFull === true ? STATUS_FLAG.isNearlyFull : 0) |
      (leader === undefined ? 0 : STATUS_FLAG.hasLeader) |
      (shard === undefined ? 0 : STATUS_FLAG.hasShard) |
      (members === undefined ? 0 : STATUS_FLAG.hasMembers);
    const fields = [
      String.fromCharCode(flags),
      number(status.id),
      text(status.cluster),
      text(status.role),
      text(status.lineage),
      number(status.term.promotions),
      number(status.term.handover),
      number(status.version),
      leader === undefined ? '' : number(leader),
      number(ballot.round),
      number(ballot.replica),
      list(status.busyPeers, number),
      shard === undefined
        ? ''
        : [shard.number, shard.slots.first, shard.slots.last, shard.count].map(number).join(''),
      members === undefined
        ? ''
        : list(members, ({ id, host, port }) => number(id) + text(host) + number(port)),
    ];
    this.frame(FRAME_TYPE.status, fields.join(''));
  }
}

function checkpointFields(checkpoint: Checkpoint): string {
  const { state } = checkpoint;
  const flags =
    OUTPUT_FLAG.hasCheckpoint |
    (state === undefined ? 0 : OUTPUT_FLAG.hasState) |
    (checkpoint.wantsConfirmation ? OUTPUT_FLAG.wantsConfirmation : 0) |
    (checkpoint.awaitsReceipt ? OUTPUT_FLAG.awaitsReceipt : 0) |
    (checkpoint.isBlocked ? OUTPUT_FLAG.isBlocked : 0) |
    (checkpoint.isPinned ? OUTPUT_FLAG.isPinned : 0) |
    (checkpoint.isResumable ? OUTPUT_FLAG.isResumable : 0);
  const fields = String.fromCharCode(flags) + number(checkpoint.replayFrom) + number(checkpoint.answered);
  return state === undefined ? fields : fields + text(state);
}

function note({ connection, written, isUncertain }: CloseNote): string {
  return number(connection) + number(written) + String.fromCharCode(Number(isUncertain));
}

function topic([kind, name]: Topic | TopicChange): string {
  return String.fromCharCode(TOPIC_KIND_CODES.indexOf(kind)) + text(name);
}

function topicChange(change: TopicChange): string {
  return topic(change) + String.fromCharCode(Number(change[2]));
}

function location({ ip, port }: MemberLocation): string {
  return text(ip) + number(port);
}

function number(value: number): string {
  const high = value / 2 ** 32;
  return String.fromCharCode(
    value & 255,
    (value >>> 8) & 255,
    (value >>> 16) & 255,
    value >>> 24,
    high & 255,
    high >>> 8,
  );
}

function text(value: string): string {
  return number(value.length) + value;
}

function list<Item>(items: readonly Item[], encode: (item: Item) => string): string {
  return number(items.length) + items.map(encode).join('');
}
