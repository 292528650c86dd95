/**
 * Peer links over WebSocket: every replica listens on its peer port and keeps one `consensus` and one `bulk`
 * connection to each peer. Bulk transfer has a connection of its own, so that a heartbeat never waits behind
 * a snapshot.
 */
import { isIP, type Socket } from 'node:net';

import { isLoopback } from '../../lib/addresses.ts';
import { LogThrottle } from '../../lib/logging/log-throttle.ts';
import type { Secret } from '../auth/secret.ts';
import type { SecretFile } from '../auth/secret-file.ts';
import type { Observer } from '../events/replica-events.ts';
import { isUnreachableAddress } from '../../lib/net/reachable-host.ts';
import type { ReplicaId } from '../paxos/ballot.ts';
import type { Addresses } from '../paxos/configuration.ts';
import type { DiskState, HistoryPosition } from '../paxos/rollback-detector.ts';
import { replicaText } from '../paxos/ballot.ts';
import type { Tls } from '../../lib/tls/tls.ts';
import { dial, WRONG_SECRET } from './dial.ts';
import type { Dialled } from './dial.ts';
import { receiveProofs } from './handshake-frames.ts';
import { encodeHello, mismatchOf, needsProofs, refusalOf } from './hello.ts';
import type { Hello, Intent, Purpose, Refusal } from './hello.ts';
import { FaultTracker } from '../../lib/logging/fault-tracker.ts';
import { queueBytesFor } from './connection.ts';
import { LINK_TIMING } from './link-timing.ts';
import type { LinkTiming } from './link-timing.ts';
import type { Links } from './links.ts';
import type { Location } from './location.ts';
import { PeerLink } from './peer-link.ts';
import type { PeerLinkOwner, PeerListener, PeerTarget } from './peer-link.ts';
import type { PulseDialler } from './pulse-link.ts';
import { generateNonce, encodeProofs, secretsProven } from './secret-challenge.ts';
import type { Cancel, Channel, PeerPort, PeerPortOwner, ReceivedHello, Transport } from './transport.ts';

/**
 * Twice the maximum size of a configuration, because a new member may connect before the configuration that
 * contains it arrives.
 */
const PEERS_MAX = 128;

export interface Identity {
  /** Hexadecimal; undefined while this replica belongs to no cluster. */
  readonly cluster: string | undefined;
  readonly replica: ReplicaId;
  readonly bootstrapped: boolean;
  /** The cluster that this replica would bootstrap. Undefined if it already belongs to one. */
  readonly intent?: Intent | undefined;
  readonly diskState: DiskState;
  readonly history: HistoryPosition;
  /** The newest cluster version that this program supports. */
  readonly supports: number;
  /** The value of `--max-cluster-version`, if it is given. */
  readonly versionMax?: number | undefined;
  /** See `Hello`. */
  readonly scriptMemory: number;
  readonly dataMemory: number;
  readonly dataVolume?: number;
}

export interface Peer extends PeerTarget {
  readonly id: ReplicaId;
}

export interface WebSocketLinksOptions {
  /**
   * Called for every hello, because a replica joins its cluster while it runs. The replica id never changes.
   */
  readonly identity: () => Identity;
  /** An address of this machine, not a name. */
  readonly listenHost: string;
  /** With 0 the system picks a port. */
  readonly listenPort: number;
  /** The addresses that other replicas use. */
  readonly addresses: Addresses;
  /** See `Hello.announces`. */
  readonly announces?: boolean | undefined;
  readonly observer: Observer;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
  readonly timing?: LinkTiming;
  /** The share of the memory budget from which the bound of each send queue is derived. */
  readonly logBytes?: number;
  /** The cluster secrets. If undefined, any program that reaches the peer port may connect. */
  readonly secrets: Pick<SecretFile, 'current' | 'onChange'> | undefined;
  /** See `Hello.isSecretOptional`. */
  readonly isSecretOptional?: true | undefined;
  readonly transport: Transport;
  /** Undefined if links are not encrypted. */
  readonly tls: Tls | undefined;
  /** Without it, this replica neither sends nor receives pulses. */
  readonly pulseDialler?: PulseDialler | undefined;
}

/** Receives an error unless a replica of this protocol version answers. */
export type Probed = (error: Error | undefined, hello: Hello | undefined) => void;

export class WebSocketLinks implements Links, PeerLinkOwner, PeerPortOwner {
  readonly listener: PeerListener;
  readonly observer: Observer;
  readonly timing: LinkTiming;
  readonly queueBytesMax: number;
  readonly random: () => number;
  readonly transport: Transport;
  readonly tls: Tls | undefined;
  readonly pulseDialler: PulseDialler | undefined;
  readonly #options: WebSocketLinksOptions;
  readonly #acceptor: PeerPort;
  readonly #links = new Map<ReplicaId, PeerLink>();
  readonly #members = new Set<ReplicaId>();
  /** The removed members, each with the time at which this replica learned of the removal. */
  readonly #leaving = new Map<ReplicaId, number>();
  readonly #probes = new Set<() => void>();
  readonly #refusalLog = new LogThrottle();
  readonly #faults: FaultTracker;
  #cancelPing: Cancel | undefined;
  #location: Location | undefined;
  #closed = false;

  constructor(options: WebSocketLinksOptions, listener: PeerListener) {
    this.listener = listener;
    this.observer = options.observer;
    this.timing = options.timing ?? LINK_TIMING;
    this.queueBytesMax = queueBytesFor(options.logBytes ?? Infinity);
    this.random = options.random;
    this.tls = options.tls;
    this.pulseDialler = options.pulseDialler;
    this.#options = options;
    this.transport = options.transport;
    this.#faults = new FaultTracker(this.transport.clock);
    this.#acceptor = this.transport.makePort(this, this.timing);
    options.secrets?.onChange(() => {
      for (const link of this.#links.values()) link.keepOnly(this.secrets);
    });
  }

  get secrets(): readonly Secret[] {
    return this.#options.secrets?.current ?? [];
  }

  /** Opens the peer port and calls `done` with its number. Call this before any other method. */
  listen(done: (error: Error | undefined, port: number) => void): void {
    const { listenHost, listenPort } = this.#options;
    this.#acceptor.listen(listenHost, listenPort, (error, port) => {
      if (error === undefined && !this.#closed) this.#schedulePing();
      done(error, port);
    });
  }

  /**
   * Sets the other members, of all configurations that are active or chosen. Removed members are disconnected
   * after a while, so that they still learn of their removal. `down` is called after this has returned.
   */
  setPeers(peers: readonly Peer[]): void {
    if (this.#closed) return;
    const gone = new Set(this.#members);
    const self = this.#options.identity().replica;
    this.#members.clear();
    for (const peer of peers) {
      if (peer.id === self) continue;
      gone.delete(peer.id);
      this.#leaving.delete(peer.id);
      this.#members.add(peer.id);
      this.#linkTo(peer.id).setTarget(peer);
    }
    for (const id of gone) {
      this.#leaving.set(id, this.transport.clock.nowMs());
      this.#links.get(id)?.stopDialling();
    }
  }

  send(peer: ReplicaId, ...parts: readonly Uint8Array[]): boolean {
    const link = this.#links.get(peer);
    return link !== undefined && link.send(parts);
  }

  sendBulk(peer: ReplicaId, frame: Uint8Array, sent?: () => void): boolean {
    const link = this.#links.get(peer);
    return link !== undefined && link.sendBulk(frame, sent);
  }

  flush(): void {
    for (const link of this.#links.values()) link.flush();
  }

  disconnect(peer: ReplicaId, reason: string): void {
    this.transport.clock.defer(() => this.#links.get(peer)?.disconnect(reason));
  }

  /** Dials a member at another address until the members change. */
  redirect(peer: ReplicaId, target: PeerTarget): void {
    if (!this.#closed && this.#members.has(peer)) this.#links.get(peer)?.setTarget(target);
  }

  isUp(peer: ReplicaId): boolean {
    return this.#links.get(peer)?.isUp === true;
  }

  /** Returns the process that has the link of this peer, or undefined while there is no link. */
  linkedProcess(peer: ReplicaId): PeerLink['linked'] {
    return this.#links.get(peer)?.linked;
  }

  get queuedBytes(): number {
    let bytes = 0;
    for (const link of this.#links.values()) bytes += link.queuedBytes;
    return bytes;
  }

  /** Returns the last measured round-trip time in milliseconds, or undefined while there is no link. */
  roundTripMs(peer: ReplicaId): number | undefined {
    return this.#links.get(peer)?.roundTripMs;
  }

  shortestRoundTripMs(peer: ReplicaId): number | undefined {
    return this.#links.get(peer)?.shortestRoundTripMs;
  }

  ipOf(replica: ReplicaId): string | undefined {
    return replica === this.#location?.replica ? this.#location.ip : this.#links.get(replica)?.ip;
  }

  locationsFor(localIp: string): Location[] {
    const { addresses, announces, listenHost, identity } = this.#options;
    // These hosts need no DNS, and an announced address is not the one at which this process listens.
    if (isIP(addresses.host) !== 0 || isLoopback(addresses.host) || announces === true) return [];
    const listensAtOne = isIP(listenHost) !== 0 && !isUnreachableAddress(listenHost);
    // A proxy on this machine hides the address at which the peer has reached it.
    const ownIp = listensAtOne ? listenHost : isLoopback(localIp) ? this.#location?.ip : localIp;
    if (ownIp === undefined || isIP(ownIp) === 0) return [];
    this.#location = { replica: identity().replica, ip: ownIp };
    const peers = [...this.#links].flatMap(([replica, { ip }]) => (ip === undefined ? [] : { replica, ip }));
    return [this.#location, ...peers];
  }

  shareLocation(location: Location): void {
    for (const link of this.#links.values()) link.sendLocation(location);
  }

  useLocation({ replica, ip }: Location): void {
    this.#links.get(replica)?.suggest(ip);
  }

  /** Asks which replica answers at an address. */
  probe(host: string, port: number, done: Probed): void {
    if (this.#closed) {
      this.transport.clock.defer(() => done(new Error('the links are closed'), undefined));
      return;
    }
    const cancel = dial(
      {
        host,
        port,
        attempt: 0,
        timeoutMs: this.timing.handshakeMsMax,
        transport: this.transport,
        secrets: this.secrets,
      },
      () => this.myHello('probe', undefined),
      (dialled) => {
        this.#probes.delete(cancel);
        answerProbe(dialled, done);
      },
    );
    this.#probes.add(cancel);
  }

  /**
   * Closes every link and frees the port. `down` is called for every link that was up, before `done`. Probes
   * in flight are cancelled.
   */
  close(done: () => void): void {
    this.#closed = true;
    this.#cancelPing?.();
    for (const cancel of this.#probes) cancel();
    this.#probes.clear();
    this.transport.clock.defer(() => {
      for (const link of this.#links.values()) link.retire('this replica is closing its peer connections');
      this.#acceptor.close(done);
    });
  }

  // Builds this replica's hello, for the peer server and the peer links.

  myHello(purpose: Purpose, receiver: ReplicaId | undefined): Hello {
    const { replica, intent, diskState, versionMax, ...identity } = this.#options.identity();
    const { addresses, announces, secrets, isSecretOptional } = this.#options;
    const nonce = secrets === undefined ? undefined : generateNonce();
    return {
      purpose,
      receiver,
      ...identity,
      ...diskState,
      sender: replica,
      intent,
      addresses,
      ...(versionMax === undefined ? {} : { versionMax }),
      nonce,
      ...(isSecretOptional && { isSecretOptional }),
      ...(announces === true ? { announces } : {}),
    };
  }

  helloReceived(received: ReceivedHello, channel: Channel, admit: () => void): void {
    if (this.#closed) return channel.discard();
    const { hello } = received;
    const mine = this.myHello(hello.purpose, hello.sender);
    const mismatch = mismatchOf(mine, hello);
    const refusal = mismatch === undefined ? this.#refusalUnproven(mine, hello) : { reason: mismatch };
    if (refusal !== undefined) return this.#refuse(hello, refusal, channel);
    // Check this before answering, because a link that ends at once looks like a failure to the peer.
    if (hello.purpose !== 'probe' && this.#declines(hello)) return channel.discard();
    const answer = encodeHello({ ...mine, objection: this.#objectionToProbe(mine, hello) });
    channel.sendText(answer);
    if (needsProofs(mine, hello)) this.#prove(received, answer, channel, admit);
    else if (hello.purpose === 'probe') this.#probed(hello);
    else this.#linkTo(hello.sender).accept(hello, channel, [], admit);
  }

  acceptPulses(ticket: string, socket: Socket, head: Buffer): boolean {
    const link = this.#links.values().find(({ pulses }) => pulses?.hasIssued(ticket) === true);
    link?.pulses?.accept(socket, head);
    return link !== undefined;
  }

  /** Nothing in the hello is trusted until its sender has proven the secret. */
  #prove({ hello, text }: ReceivedHello, answer: string, channel: Channel, admit: () => void): void {
    const transcript = { dialler: text, acceptor: answer, channel: channel.binding() };
    channel.sendText(encodeProofs(this.secrets, 'acceptor', transcript));
    receiveProofs(channel, (outcome) => {
      if (this.#closed) return channel.discard();
      if (outcome.kind === 'failed') return channel.discard();
      if (outcome.kind === 'refused') {
        this.reportRefusal(`replica ${replicaText(hello.sender)}`, `refused by the peer: ${outcome.reason}`);
        return channel.discard();
      }
      if (outcome.kind === 'invalid') return this.#refuse(hello, outcome, channel);
      const proven = secretsProven(this.secrets, 'dialler', transcript, outcome.proofs);
      if (proven.length === 0) return this.#refuse(hello, WRONG_SECRET, channel);
      if (hello.purpose === 'probe') return this.#probed(hello);
      // The state of this replica may have changed since the hello arrived.
      const mine = this.myHello(hello.purpose, hello.sender);
      const refusal = this.refusalOf(mine, hello) ?? this.#refusalOverLimit(hello);
      if (refusal !== undefined) return this.#refuse(hello, refusal, channel);
      this.#linkTo(hello.sender).accept(hello, channel, proven, admit);
    });
  }

  #objectionToProbe(mine: Hello, theirs: Hello): Hello['objection'] {
    const isPeer =
      mine.cluster !== undefined && mine.cluster === theirs.cluster && mine.sender !== theirs.sender;
    if (theirs.purpose !== 'probe' || !isPeer || theirs.start === 0) return undefined;
    return this.listener.previewDisk?.(theirs.sender, theirs);
  }

  /** The probing replica closes the connection. If it does not, the handshake timeout closes it. */
  #probed(hello: Hello): void {
    this.listener.probed?.(hello);
  }

  #declines(hello: Hello): boolean {
    const link = this.#links.get(hello.sender);
    // No link is created yet, because the sender has not proven the cluster secret.
    return link === undefined ? hello.purpose === 'bulk' : link.declines(hello);
  }

  /**
   * With a cluster secret, a hello is checked only after its sender has proven the secret. The exception is a
   * hello with this replica's own id. It must not get a proof, because an attacker could relay that to the
   * peers.
   */
  #refusalUnproven(mine: Hello, hello: Hello): Refusal | undefined {
    const counts = !needsProofs(mine, hello) || hello.sender === mine.sender;
    return (counts ? this.refusalOf(mine, hello) : undefined) ?? this.#refusalOverLimit(hello);
  }

  #refuse(hello: Hello, refusal: Refusal, channel: Channel): void {
    this.reportRefusal(`replica ${replicaText(hello.sender)}`, refusal.reason);
    channel.refuse(refusal);
  }

  refusalOf(mine: Hello, theirs: Hello): Refusal | undefined {
    const reason = refusalOf(mine, theirs);
    if (theirs.purpose === 'probe' || theirs.sender === mine.sender) {
      return reason === undefined ? undefined : { reason };
    }
    // A removed member may dial old addresses, and find replicas of other clusters there.
    const isOfCluster = mine.cluster !== undefined && mine.cluster === theirs.cluster;
    const objection =
      (reason === undefined || isOfCluster) && theirs.start > 0
        ? this.listener.checkDisk?.(theirs.sender, theirs)
        : undefined;
    return objection ?? (reason === undefined ? undefined : { reason });
  }

  refusedBy(peer: ReplicaId, name: string, { reason, ends, forked }: Refusal): void {
    this.reportRefusal(name, `refused by the peer: ${reason}`);
    if (forked === true) this.listener.forked?.(peer, reason);
    if (ends !== undefined) this.listener.mustStop?.(ends, reason);
  }

  refused(from: string, reason: string): void {
    this.reportRefusal(from, reason);
  }

  failed(error: Error): void {
    this.observer({
      kind: 'notice',
      name: 'peer-port-failed',
      text: `error at the peer port: ${error.message}`,
    });
  }

  reportRefusal(peer: string, reason: string): void {
    if (!this.#refusalLog.admits(`${peer} ${reason}`)) return;
    this.observer({ kind: 'refusedLink', reason: `${peer}: ${reason}` });
  }

  reportUnreachable(peer: string, where: string, reason: string): void {
    this.#faults.failed(peer, reason, (since) => {
      const text = `${peer} at ${where} has been unreachable since ${since}: ${reason}`;
      this.observer({ kind: 'notice', name: 'peer-unreachable', text });
    });
  }

  reportReached(peer: string): void {
    this.#faults.recovered(peer, (seconds) => {
      this.observer({
        kind: 'notice',
        name: 'peer-reached',
        text: `${peer} is reachable again after ${seconds} s`,
      });
    });
  }

  #schedulePing(): void {
    this.#cancelPing = this.transport.clock.after(this.timing.pingIntervalMs, () => {
      this.#schedulePing();
      this.#pingAll();
    });
  }

  #pingAll(): void {
    this.#retireLeaving();
    for (const [id, link] of this.#links) {
      if (link.isUnused) this.#links.delete(id);
      else link.ping();
    }
  }

  #retireLeaving(): void {
    const beforeMs = this.transport.clock.nowMs() - this.timing.removalGraceMs;
    for (const [id, sinceMs] of this.#leaving) {
      if (sinceMs > beforeMs) continue;
      this.#leaving.delete(id);
      this.#links.get(id)?.retire('it is no longer a member');
    }
  }

  #refusalOverLimit(hello: Hello): Refusal | undefined {
    if (hello.purpose === 'probe' || this.#links.size < PEERS_MAX || this.#links.has(hello.sender)) {
      return undefined;
    }
    return { reason: `this replica already has ${PEERS_MAX} peers, which is the limit` };
  }

  #linkTo(id: ReplicaId): PeerLink {
    const present = this.#links.get(id);
    if (present !== undefined) return present;
    const link = new PeerLink(id, this.#options.identity().replica, this);
    this.#links.set(id, link);
    return link;
  }
}

/** The error's message completes a sentence about the address. */
function answerProbe(dialled: Dialled, done: Probed): void {
  if (dialled.kind === 'failed') return done(new Error(dialled.reason), undefined);
  dialled.channel.discard();
  const { answer } = dialled;
  if (answer.kind === 'hello') return done(undefined, answer.hello);
  done(
    new Error(answer.kind === 'refused' ? `refused by the peer: ${answer.reason}` : answer.reason),
    undefined,
  );
}
