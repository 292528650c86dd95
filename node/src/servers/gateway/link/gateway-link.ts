/**
 * The replica's end of one link. A link is always read, so that confirmations never wait behind input. It
 * grants no access by itself: each of its streams authenticates like any client.
 */
import { hash } from 'node:crypto';
import { MalformedFrame } from '../../../../lib/gateway-protocol/frame-body.ts';
import { GatewayFrameReader } from '../../../../lib/gateway-protocol/frame-reader.ts';
import type {
  Answer,
  CloseNote,
  ConnectionRange,
  GatewayFrames,
  LinkStatus,
  MemberLocation,
  Opening,
  Reentry,
  ReplicaCondition,
} from '../../../../lib/gateway-protocol/frames.ts';
import type { LinkRequest } from '../../../../lib/gateway-protocol/handshake.ts';
import { GATEWAY_SILENCE_MS_MAX, STATUS_INTERVAL_MS } from '../../../../lib/gateway-protocol/limits.ts';
import type { Topic } from '../../../../lib/gateway-protocol/topics.ts';
import type { SessionsApi } from '../../../replica/resumable/sessions-api.ts';
import type { ClientTransport, TransportListener } from '../../resp/output/client-transport.ts';
import { CLOSE_SWEEP_MS, HALF_CLOSED_MS, TOO_MANY_CLIENTS } from '../../resp/limits.ts';
import { DrainingConnections } from './draining-connections.ts';
import { RECLAIM_INTERVAL_MS, WAITS_SILENCE_MS_MAX } from './limits.ts';
import type { LinkHost, StreamConnection } from './link-host.ts';
import type { LinkMemory } from './link-memory.ts';
import { LinkOutput } from './link-output.ts';
import { LinkStream } from './link-stream.ts';
import { OUTDATED_GATEWAY, type OutdatedGateways } from './outdated-gateways.ts';
import type { SlowedGateways } from './slowed-gateways.ts';

const GATEWAY_ID_DIGITS = 32;

/** The key is a secret, so only this hash of it reaches the log. */
export function gatewayId(key: string): string {
  return hash('sha256', key).slice(0, GATEWAY_ID_DIGITS);
}

/** What all links of a port share. */
export interface LinkOwner {
  readonly host: LinkHost;
  readonly memory: LinkMemory;
  readonly sessions: SessionsApi;
  readonly slowedGateways: SlowedGateways;
  readonly acceptsStreams: boolean;
  readonly outdatedGateways: OutdatedGateways;
  /** See `ReplicaFrames.echo`. */
  readonly busyPercent: number;
  /** The number of members of this replica's group. */
  readonly memberCount: number;
  /** Called when the links buffer too much. */
  freeMemory(): void;
  remove(link: GatewayLink): void;
}

export class GatewayLink implements TransportListener, GatewayFrames<Buffer> {
  /** This link's part of `LinkMemory.bufferedBytes`. */
  bufferedBytes = 0;
  /** Set once the gateway has sent a `probe`, or must learn of `keepsAtomicity`. */
  wantsCondition = false;
  readonly remoteHost: string;
  readonly #transport: ClientTransport;
  readonly #owner: LinkOwner;
  readonly #name: string;
  readonly #description: string;
  readonly #gateway: string;
  readonly #timeoutMs: number;
  readonly #reader = new GatewayFrameReader(this);
  readonly #output: LinkOutput;
  readonly #streams = new Map<number, LinkStream>();
  readonly #connections = new Map<number, StreamConnection>();
  readonly #draining: DrainingConnections;
  #lastStream = -1;
  #wasAuthenticated = false;
  #isClosed = false;
  #sentMembers: LinkStatus['members'];
  #sentCondition: ReplicaCondition | undefined;
  #dialed: MemberLocation | undefined;
  #sentLocations: readonly MemberLocation[] | undefined;
  /** A renewal is written to the log, so only the last one of each tick counts. */
  #renewal: readonly [highestConnection: number, liveRanges: readonly ConnectionRange[]] | undefined;
  #answers: readonly Answer[] | undefined;
  /** The last notes that have arrived. A gateway that stops does not wait for them to take effect. */
  #notes: readonly CloseNote[] = [];
  /** Time is counted in ticks, because after a stall of this process, frames may wait in the socket. */
  #ageMs = 0;
  #heardAtMs = 0;

  constructor(transport: ClientTransport, request: LinkRequest, address: string, owner: LinkOwner) {
    this.#transport = transport;
    this.#owner = owner;
    this.remoteHost = address.replace(/:\d+$/, '');
    this.#name = request.name;
    this.#description = `${request.name} at ${address}`;
    this.#gateway = gatewayId(request.key);
    this.#timeoutMs = request.timeoutMs;
    this.#draining = new DrainingConnections(owner.host);
    this.#output = new LinkOutput(transport, owner.host, owner.memory, {
      flushed: () => this.#account(),
      removed: ({ id }) => {
        const connection = this.#connections.get(id);
        this.#wasAuthenticated ||= connection?.client.authenticated === true;
        if (connection !== undefined) this.#draining.remove(connection);
        this.#streams.delete(id);
        this.#connections.delete(id);
      },
    });
  }

  /** Whether any stream of this link has authenticated. */
  get isAuthenticated(): boolean {
    this.#wasAuthenticated ||= this.#connections.values().some(({ client }) => client.authenticated);
    return this.#wasAuthenticated;
  }

  /** `status.members` must be the same array for as long as the members do not change. */
  sendStatus(status: LinkStatus, areMembersPublic: boolean): void {
    const showsMembers = status.members !== this.#sentMembers && (areMembersPublic || this.isAuthenticated);
    if (showsMembers) this.#sentMembers = status.members;
    this.#output.frames.status(showsMembers ? status : { ...status, members: undefined });
  }

  /**
   * Only a gateway that has dialed one of the locations gets them, since any other is in another network. It
   * needs no password, because an idle gateway has none. The array must stay the same until they change.
   */
  sendLocations(locations: readonly MemberLocation[]): void {
    const dialed = this.#dialed;
    if (dialed === undefined || locations === this.#sentLocations) return;
    this.#sentLocations = locations;
    if (locations.some(({ ip, port }) => ip === dialed.ip && port === dialed.port))
      this.#output.frames.locations(locations);
  }

  /** `condition` must be the same object for as long as it does not change. */
  sendCondition(condition: ReplicaCondition): void {
    if (condition !== this.#sentCondition) this.#output.frames.condition(condition);
    this.#sentCondition = condition;
  }

  /** Called every `STATUS_INTERVAL_MS`. */
  tick(): void {
    if (this.#renewal !== undefined) this.#owner.sessions.renew(this.#gateway, ...this.#renewal);
    if (this.#answers !== undefined) this.#owner.sessions.confirm(this.#gateway, this.#answers);
    this.#renewal = this.#answers = undefined;
    this.#ageMs += STATUS_INTERVAL_MS;
    if (this.#isSilent()) this.#noteSilence(true);
    if (this.#ageMs - this.#heardAtMs > GATEWAY_SILENCE_MS_MAX)
      this.disconnect(`it has sent nothing for ${GATEWAY_SILENCE_MS_MAX} ms`);
    else if (this.#ageMs % RECLAIM_INTERVAL_MS === 0)
      for (const stream of this.#streams.values()) stream.reviewInputCredit();
  }

  #isSilent(): boolean {
    return this.#ageMs - this.#heardAtMs > WAITS_SILENCE_MS_MAX;
  }

  #noteSilence(isSilent: boolean): void {
    for (const connection of this.#connections.values()) connection.noteSilence(isSilent);
  }

  /** Closes the link at once, and logs why. Its connections can resume. */
  disconnect(why: string): void {
    const text = `closed the link of gateway ${this.#description}: ${why}`;
    this.#owner.host.observer?.({ kind: 'notice', name: 'closing-client', text });
    this.inputEnded();
  }

  /** Tells the gateway to resume its connections. */
  detachStreams(reason: string): void {
    for (const stream of this.#streams.values()) stream.detach(reason);
  }

  /** Detaches the streams, each as soon as that loses no reply, and then closes the link. */
  leave(reason: string): void {
    const streams = [...this.#streams.values()];
    const movable = streams.filter(({ id }) => this.#connections.get(id)?.hasFinalRequest !== true);
    for (const stream of movable) stream.detach(reason);
    if (movable.length < streams.length)
      return void this.#owner.host.loop.after(CLOSE_SWEEP_MS, () => this.leave(reason));
    this.closed();
    this.#transport.endOutput();
    this.#owner.host.loop.after(HALF_CLOSED_MS, () => this.#transport.destroy());
  }

  // --- Events of the transport ------------------------------------------------------------------

  received(chunk: Buffer): void {
    if (this.#isSilent()) this.#noteSilence(false);
    this.#heardAtMs = this.#ageMs;
    const problem = this.#reader.feed(chunk);
    if (problem === undefined) this.#account();
    else this.disconnect(problem);
  }

  inputEnded(): void {
    this.closed();
    this.#transport.destroy();
  }

  drained(): void {
    this.#output.flushLater();
  }

  closed(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#reader.stop();
    this.#output.close();
    this.#owner.remove(this);
    this.#account();
    for (const stream of this.#streams.values()) stream.close('link-lost');
  }

  // --- Frames -----------------------------------------------------------------------------------

  open(id: number, opening: Opening): void {
    if (id <= this.#lastStream)
      throw new MalformedFrame(
        `stream ${id} was opened after stream ${this.#lastStream}, but the numbers must increase`,
      );
    this.#lastStream = id;
    const { host, memory, sessions, acceptsStreams } = this.#owner;
    const { frames } = this.#output;
    if (!acceptsStreams) return frames.detach(id, 'this replica does not serve gateways at the moment');
    if (opening.isOutdated === true) return this.#refuseGateway();
    if (memory.stateBytes + opening.state.length > memory.limitBytes)
      return frames.detach(id, 'too many connections are being resumed on this replica');
    const stream = new LinkStream(
      id,
      { ...opening, gateway: this.#gateway, timeoutMs: this.#timeoutMs },
      this.#output,
    );
    this.#streams.set(id, stream);
    const connection = host.acceptStream(stream, sessions);
    if (connection === undefined) refuse(stream, this.#owner.memberCount);
    else this.#connections.set(id, connection);
  }

  data(id: number, confirmed: number, bytes: Buffer): void {
    const stream = this.#streams.get(id);
    stream?.confirm(confirmed);
    stream?.receive(bytes);
  }

  confirm(id: number, confirmed: number): void {
    this.#streams.get(id)?.confirm(confirmed);
  }

  credit(id: number, bytes: number): void {
    this.#streams.get(id)?.addOutputCredit(bytes);
  }

  reclaim(id: number): void {
    this.#streams.get(id)?.releaseOutputCredit();
  }

  release(id: number, bytes: number): void {
    this.#streams.get(id)?.takeBackInputCredit(bytes);
  }

  finish(id: number): void {
    this.#streams.get(id)?.finish();
  }

  drain(id: number): void {
    const connection = this.#connections.get(id);
    if (connection !== undefined) this.#draining.add(connection);
  }

  abandon(id: number): void {
    this.#streams.get(id)?.close('abandoned');
  }

  close(id: number): void {
    this.#streams.get(id)?.close('closed');
  }

  park(id: number): void {
    const stream = this.#streams.get(id);
    if (stream !== undefined) stream.isParked = true;
  }

  enter(id: number, reentry: Reentry): void {
    this.#streams.get(id)?.enter(reentry);
  }

  visit(id: number, after: number): void {
    const stream = this.#streams.get(id);
    if (stream !== undefined) stream.visitAfter = after;
  }

  listen(id: number): void {
    const stream = this.#streams.get(id);
    if (stream !== undefined) stream.listensElsewhere = true;
  }

  channels(id: number, count: number): void {
    const connection = this.#connections.get(id);
    if (connection !== undefined) connection.client.shardChannelsElsewhere = count;
  }

  unrouted(id: number): void {
    const stream = this.#streams.get(id);
    if (stream !== undefined) stream.isUnrouted = true;
  }

  topics(id: number, topics: readonly Topic[]): void {
    this.#streams.get(id)?.receiveTopics(topics);
  }

  invalidate(id: number, keys: readonly string[] | null): void {
    this.#streams.get(id)?.receiveInvalidation(keys);
  }

  renew(highestConnection: number, liveRanges: readonly ConnectionRange[]): void {
    this.#renewal = [highestConnection, liveRanges];
  }

  answers(answers: readonly Answer[]): void {
    this.#answers = answers;
  }

  notes(notes: readonly CloseNote[]): void {
    this.#notes = notes;
    this.#owner.sessions.closeConnections(this.#gateway, notes, () => {
      if (this.#notes === notes) this.#notes = [];
      if (!this.#isClosed) this.#output.frames.noted(notes.map(({ connection }) => connection));
    });
  }

  locate(dialed: MemberLocation): void {
    this.#dialed ??= dialed;
  }

  slowed(): void {
    const { host, slowedGateways } = this.#owner;
    if (this.isAuthenticated || !host.needsPassword) slowedGateways.note(this.#name);
  }

  probe(): void {
    this.wantsCondition = true;
    this.#output.frames.echo(this.#owner.busyPercent);
  }

  ping(): void {
    // `received` has noted that the gateway is alive.
  }

  goodbye(): void {
    this.inputEnded();
    this.#owner.sessions.endGateway(this.#gateway, this.#notes);
  }

  /** The gateway dials again at once, and logs the reply to its handshake. */
  #refuseGateway(): void {
    const { host, outdatedGateways } = this.#owner;
    const text = `refused the link of gateway ${this.#description}: ${OUTDATED_GATEWAY}`;
    if (outdatedGateways.add(this.#gateway))
      host.observer?.({ kind: 'notice', name: 'gateway-refused', text });
    this.inputEnded();
  }

  #account(): void {
    const { memory } = this.#owner;
    const bytes = this.#isClosed ? 0 : this.#reader.heldBytes + this.#transport.unsentBytes;
    const change = bytes - this.bufferedBytes;
    this.bufferedBytes = bytes;
    memory.bufferedBytes += change;
    if (change <= 0) return;
    while (memory.bufferedBytes > memory.limitBytes) this.#owner.freeMemory();
  }
}

/**
 * A new connection gets Redis's error once it has had an attempt for each member. One that has been served
 * waits for room, here or elsewhere.
 */
function refuse(stream: LinkStream, memberCount: number): void {
  const { answered, state, attempt } = stream.opening;
  if (answered > 0 || state !== '' || attempt < memberCount)
    return stream.detach('this replica has too many clients');
  stream.write(TOO_MANY_CLIENTS);
  stream.checkpoint({
    answered,
    replayFrom: 0,
    state: undefined,
    wantsConfirmation: false,
    awaitsReceipt: false,
    isBlocked: false,
    isPinned: false,
    isResumable: false,
  });
  stream.destroy();
}
