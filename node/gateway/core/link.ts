/** The gateway's end of a link: it passes the frames of one replica to the streams that they belong to. */
import type {
  Checkpoint,
  LinkStatus,
  MemberAddress,
  MemberLocation,
  Opening,
  ReplicaCondition,
  ReplicaFrames,
} from '../../lib/gateway-protocol/frames.ts';
import type { TopicChange } from '../../lib/gateway-protocol/topics.ts';
import { VERSION_SERVED_MIN } from '../../src/paxos/cluster-version.ts';
import { Distance } from './choice/distance.ts';
import { Lag } from './choice/lag.ts';
import type { MeasuredLink } from './choice/measured-link.ts';
import type { LinkSocket } from './gateway-io.ts';
import type { KeptTopics } from './kept-topics.ts';
import { Stream, type StreamOwner } from './stream.ts';

/** A replica of this release passes through such versions briefly, while it replays or raises older data. */
const VERSION_BELOW_SERVED =
  `its cluster version is below ${VERSION_SERVED_MIN}, which this gateway needs. If that lasts, run paxosctl upgrade finish on release 0.6.0, ` +
  'upgrade an earlier release as docs/operate/older-data.md describes, or use the gateway of that release';

export interface LinkListener {
  statusReceived(link: Link, status: LinkStatus): void;
  echoReceived(link: Link, busyPercent: number): void;
  notesApplied(link: Link, connections: readonly number[]): void;
  linkClosed(link: Link): void;
}

export class Link implements ReplicaFrames, MeasuredLink {
  readonly socket: LinkSocket;
  readonly distance = new Distance();
  readonly lag = new Lag();
  lastCondition: ReplicaCondition | undefined;
  /** The time since the last frame. */
  silentMs = 0;
  /** The time since the last frame, or since another member last reported this one as busy. */
  unexplainedMs = 0;
  /** The part of that time in which other members talked. */
  suspicionMs = 0;
  memberLocations: readonly MemberLocation[] = [];
  readonly #listener: LinkListener;
  readonly #streams = new Map<number, Stream>();
  readonly #congested = new Set<Stream>();
  #lastStream = 0;
  #lastStatus: LinkStatus | undefined;
  #members: readonly MemberAddress[] = [];
  #isClosed = false;

  constructor(socket: LinkSocket, listener: LinkListener) {
    this.socket = socket;
    this.#listener = listener;
  }

  get lastStatus(): LinkStatus | undefined {
    return this.#lastStatus;
  }

  get members(): readonly MemberAddress[] {
    return this.#members;
  }

  noteAlive(): void {
    this.unexplainedMs = 0;
    this.suspicionMs = 0;
  }

  open(owner: StreamOwner, opening: Opening, topics: KeptTopics): Stream {
    this.#lastStream += 1;
    const stream = new Stream(this.#lastStream, owner, topics, this.socket, this.#congested);
    stream.startedAt = opening.answered;
    stream.isSettled = opening.isSettled === true;
    this.#streams.set(stream.number, stream);
    this.socket.frames.open(stream.number, opening);
    return stream;
  }

  /** Ignores further frames of the stream. Unless the replica has ended it, the replica gets `frame`. */
  leave(stream: Stream, frame: 'abandon' | 'close'): void {
    this.#congested.delete(stream);
    if (this.#streams.delete(stream.number)) this.socket.frames[frame](stream.number);
  }

  /** Called when the socket is no longer congested. */
  writable(): void {
    for (const stream of this.#congested) {
      if (this.socket.isCongested) return;
      this.#congested.delete(stream);
      stream.owner.sendInput();
    }
  }

  /** Called when the socket has closed. */
  closed(reason = 'the link was closed'): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#listener.linkClosed(this);
    for (const number of this.#streams.keys()) this.#take(number)?.move('failure', reason);
  }

  close(reason: string): void {
    this.socket.close(reason);
    this.closed(reason);
  }

  output(stream: number, bytes: string, checkpoint: Checkpoint | undefined): void {
    this.#noteFrame();
    this.#streams.get(stream)?.output(bytes, checkpoint);
  }

  credit(stream: number, bytes: number): void {
    this.#noteFrame();
    this.#streams.get(stream)?.credit(bytes);
  }

  reclaim(stream: number): void {
    this.#streams.get(stream)?.releaseInputCredit();
  }

  release(stream: number, bytes: number): void {
    this.#streams.get(stream)?.takeBackOutputCredit(bytes);
  }

  attached(stream: number): void {
    this.#streams.get(stream)?.attached();
  }

  detach(stream: number, reason: string): void {
    this.#take(stream)?.move('detached', reason);
  }

  end(stream: number, reason: string): void {
    this.#take(stream)?.endedByReplica(reason);
  }

  redirect(stream: number, slot: number): void {
    this.#take(stream)?.redirected(slot);
  }

  covered(number: number, lastSlot: number): void {
    const stream = this.#streams.get(number);
    if (stream !== undefined) stream.coveredSlot = lastSlot;
  }

  invalidate(stream: number, keys: readonly string[] | null): void {
    this.#streams.get(stream)?.owner.forwardInvalidation(keys);
  }

  topicChanges(stream: number, changes: readonly TopicChange[]): void {
    this.#noteFrame();
    this.#streams.get(stream)?.changeTopics(changes);
  }

  fetchTopics(stream: number): void {
    this.#noteFrame();
    this.#streams.get(stream)?.sendTopics();
  }

  noted(connections: readonly number[]): void {
    if (!this.#isClosed) this.#listener.notesApplied(this, connections);
  }

  status(status: LinkStatus): void {
    if (this.#isClosed) return;
    // A replica that has joined no cluster knows no version.
    const hasVersion = status.cluster !== '' && status.version > 0;
    if (hasVersion && status.version < VERSION_SERVED_MIN) return this.close(VERSION_BELOW_SERVED);
    this.#noteFrame();
    this.#lastStatus = status;
    this.#members = status.members ?? this.#members;
    this.#listener.statusReceived(this, status);
  }

  locations(locations: readonly MemberLocation[]): void {
    this.memberLocations = locations;
  }

  echo(busyPercent: number): void {
    this.#listener.echoReceived(this, busyPercent);
  }

  condition(condition: ReplicaCondition): void {
    this.lastCondition = condition;
  }

  #take(number: number): StreamOwner | undefined {
    const stream = this.#streams.get(number);
    this.#streams.delete(number);
    return stream?.owner;
  }

  #noteFrame(): void {
    this.silentMs = 0;
    this.noteAlive();
  }
}
