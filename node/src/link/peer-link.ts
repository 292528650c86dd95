/**
 * The two connections to one peer, `consensus` and `bulk`, and the attempts to open them.
 *
 * The replica with the lower id dials. The other one dials, too, but only after it has been without a link
 * for a while: an unjoined replica knows no peers and can't dial. If both connect, both keep the connection
 * that the lower id opened.
 *
 * The bulk connection exists only while the consensus connection does, and is dialled by the same end. The
 * pulse connections (`PulseLink`) end with the consensus connection, too.
 */
import type { Secret } from '../auth/secret.ts';
import type { Observer } from '../events/replica-events.ts';
import { samePeer } from '../../lib/net/peer-address.ts';
import type { ReplicaId } from '../paxos/ballot.ts';
import { replicaText } from '../paxos/ballot.ts';
import type { Tls } from '../../lib/tls/tls.ts';
import { Connection } from './connection.ts';
import type { ConnectionOwner } from './connection.ts';
import { dial } from './dial.ts';
import { wrongReplica } from './hello.ts';
import type { Dialled } from './dial.ts';
import type { Ends, Hello, ObjectionKind, Purpose, Refusal } from './hello.ts';
import type { LinkTiming } from './link-timing.ts';
import type { LinkListener } from './links.ts';
import { isDirect, type Location, nextRoute } from './location.ts';
import { type PulseDialler, PulseLink } from './pulse-link.ts';
import { Redial } from './redial.ts';
import type { Channel, Transport } from './transport.ts';
import { hostAndPort } from '../../lib/addresses.ts';

/** The pings of a minute. Even under load, some of them wait in no queue. */
const RECENT_ROUND_TRIPS = 120;

/** By then, the caches of DNS have expired, and a reported address may belong to another server. */
const HINT_LIFETIME_MS = 60_000;

export interface PeerListener extends LinkListener {
  /** Called before `up`: an unjoined replica learns here which cluster it is added to. */
  hello?(peer: ReplicaId, hello: Hello): void;
  /** Called when a replica has probed this one, and has proven the cluster secret if there is one. */
  probed?(hello: Hello): void;
  /** Returns the reason why a peer with this disk must not be linked, and whether it must stop. */
  checkDisk?(peer: ReplicaId, hello: Hello): Refusal | undefined;
  /** Returns what `checkDisk` would object to, without accepting the sender of this probe as the peer. */
  previewDisk?(peer: ReplicaId, hello: Hello): ObjectionKind | undefined;
  /** Called when a peer has refused this replica because the two have different histories. */
  forked?(peer: ReplicaId, reason: string): void;
  /** Called when a peer requires this replica to stop permanently. */
  mustStop?(ends: Ends, reason: string): void;
}

/** The process at the other end of a consensus connection. */
export interface LinkedProcess extends Pick<Hello, 'process' | 'addresses'> {
  /** When the last ping that the process has answered was sent, on the monotonic clock. */
  aliveAtMs: number;
  /** The address that the process has reported, unless it is behind NAT. */
  ip?: string;
}

export interface PeerTarget {
  readonly host: string;
  readonly peerPort: number;
}

/** The state that the links to all peers share. */
export interface PeerLinkOwner {
  readonly listener: PeerListener;
  readonly observer: Observer;
  readonly timing: LinkTiming;
  /** The bytes that may be queued on each connection. */
  readonly queueBytesMax: number;
  readonly random: () => number;
  readonly transport: Transport;
  /** Undefined if links are not encrypted. */
  readonly tls: Tls | undefined;
  /** Undefined if this replica neither sends nor receives pulses. */
  readonly pulseDialler: PulseDialler | undefined;
  /** The valid secrets; empty when none is required. */
  readonly secrets: readonly Secret[];
  myHello(purpose: Purpose, receiver: ReplicaId | undefined): Hello;
  /** Returns undefined if `theirs` is accepted. */
  refusalOf(mine: Hello, theirs: Hello): Refusal | undefined;
  /** Called when a peer has refused this replica. */
  refusedBy(peer: ReplicaId, name: string, refusal: Refusal): void;
  reportRefusal(peer: string, reason: string): void;
  reportUnreachable(peer: string, where: string, reason: string): void;
  reportReached(peer: string): void;
  /** Returns the locations to send on a new connection with this local address, starting with the own one. */
  locationsFor(localIp: string): Location[];
  /** Called when a peer has reported its own location. */
  shareLocation(location: Location): void;
  /** Called when a peer has reported the location of a third replica. */
  useLocation(location: Location): void;
}

export class PeerLink implements ConnectionOwner {
  readonly id: ReplicaId;
  readonly #self: ReplicaId;
  readonly #owner: PeerLinkOwner;
  readonly #redial: Redial;
  readonly #bulkRedial: Redial;
  #target: PeerTarget | undefined;
  /** The last reported address. */
  #hint: string | undefined;
  #hintEndsAtMs = 0;
  #consensus: Connection | undefined;
  #bulk: Connection | undefined;
  #pulses: PulseLink | undefined;
  #recentRoundTripsMs: number[] = [];
  #linked: LinkedProcess | undefined;

  constructor(id: ReplicaId, self: ReplicaId, owner: PeerLinkOwner) {
    this.id = id;
    this.#self = self;
    this.#owner = owner;
    this.#redial = new Redial((failures) => this.#attempt('consensus', failures), owner);
    this.#bulkRedial = new Redial((failures) => this.#attempt('bulk', failures), owner);
  }

  /** True if there is neither an address to dial nor a connection. */
  get isUnused(): boolean {
    return this.#target === undefined && this.#consensus === undefined;
  }

  get isUp(): boolean {
    return this.#consensus !== undefined;
  }

  /** Undefined while there is no link. */
  get linked(): Readonly<LinkedProcess> | undefined {
    return this.#linked;
  }

  /** The address of the linked process, unless the peer is configured with another name or port. */
  get ip(): string | undefined {
    const linked = this.#linked;
    return linked && samePeer(linked.addresses, this.#target ?? linked.addresses) ? linked.ip : undefined;
  }

  /** The last measured round-trip time. Undefined while there is no link. */
  get roundTripMs(): number | undefined {
    return this.#recentRoundTripsMs.at(-1);
  }

  /** The shortest of the recent round trips. Undefined while there is no link. */
  get shortestRoundTripMs(): number | undefined {
    return this.#recentRoundTripsMs.length === 0 ? undefined : Math.min(...this.#recentRoundTripsMs);
  }

  /** Undefined while there is no link. */
  get pulses(): Pick<PulseLink, 'hasIssued' | 'accept'> | undefined {
    return this.#pulses;
  }

  send(parts: readonly Uint8Array[]): boolean {
    return this.#consensus !== undefined && this.#consensus.send(parts);
  }

  sendBulk(frame: Uint8Array, sent?: () => void): boolean {
    return this.#bulk !== undefined && this.#bulk.send([frame], sent);
  }

  get queuedBytes(): number {
    return (this.#consensus?.queuedBytes ?? 0) + (this.#bulk?.queuedBytes ?? 0);
  }

  flush(): void {
    this.#consensus?.flush();
  }

  ping(): void {
    this.#consensus?.ping();
    this.#bulk?.ping();
  }

  /** Sets the address to dial. An open connection stays open. */
  setTarget(target: PeerTarget): void {
    this.#target = target;
    this.#pulses?.setTarget(target);
    this.#scheduleDial();
  }

  sendLocation(location: Location): void {
    if (location.replica !== this.id) this.#consensus?.sendLocation(location);
  }

  /** Gives up a running attempt, which may be waiting for a timeout at the previous address. */
  suggest(ip: string): void {
    this.#hintEndsAtMs = this.#owner.transport.clock.nowMs() + HINT_LIFETIME_MS;
    if (ip === this.#hint) return;
    this.#hint = ip;
    if (this.isUp) return;
    this.#redial.reset();
    this.#scheduleDial();
  }

  /** Stops dialling; open connections stay open. */
  stopDialling(): void {
    this.#target = undefined;
    this.#redial.stop();
    this.#bulkRedial.stop();
  }

  /** Stops dialling, and closes the connections. */
  retire(reason: string): void {
    this.stopDialling();
    this.disconnect(reason);
  }

  disconnect(reason: string): void {
    this.#consensus?.end(reason);
  }

  /** Whether an incoming connection with this hello is redundant and will be closed. */
  declines(hello: Hello): boolean {
    return hello.purpose === 'bulk' ? !this.#takesBulk(hello) : this.#keepsInstead(hello, false);
  }

  /** Takes an incoming connection whose hello was accepted and answered. The peer has proven `secrets`. */
  accept(hello: Hello, channel: Channel, secrets: readonly Secret[], admit: () => void): void {
    if (this.declines(hello)) {
      channel.discard();
      return;
    }
    admit();
    this.#adopt(hello, channel, secrets, false);
  }

  /** Closes the connections that were authenticated with a secret that has been removed. */
  keepOnly(current: readonly Secret[]): void {
    for (const connection of [this.#bulk, this.#consensus]) {
      if (connection !== undefined && !connection.facts.secrets.some((secret) => current.includes(secret))) {
        connection.end('its cluster secret was withdrawn');
      }
    }
  }

  frame(_connection: Connection, bytes: Uint8Array): void {
    this.#owner.listener.frame(this.id, bytes);
  }

  roundTrip(connection: Connection, durationMs: number, sentAtMs: number): void {
    if (connection !== this.#consensus) return;
    if (this.#recentRoundTripsMs.push(durationMs) > RECENT_ROUND_TRIPS) this.#recentRoundTripsMs.shift();
    if (this.#linked !== undefined) this.#linked.aliveAtMs = sentAtMs;
    this.#owner.observer({ kind: 'peerRoundTrip', peer: this.id, durationMs });
  }

  ticketReceived(connection: Connection, ticket: Buffer): void {
    if (connection === this.#consensus) this.#pulses?.setPeerTicket(ticket);
  }

  locationReceived(connection: Connection, location: Location): void {
    if (connection !== this.#consensus || this.#linked === undefined) return;
    if (location.replica === this.id) {
      if (isDirect(location.ip, connection.remoteIp)) this.#linked.ip = location.ip;
      if (this.ip === undefined) return;
      this.suggest(this.ip);
      this.#owner.shareLocation(location);
    } else if (this.ip !== undefined) this.#owner.useLocation(location);
  }

  refused(_connection: Connection, refusal: Refusal): void {
    this.#owner.refusedBy(this.id, `replica ${replicaText(this.id)}`, refusal);
  }

  ended(connection: Connection, reason: string): void {
    const livedMs = this.#owner.transport.clock.nowMs() - connection.sinceMs;
    if (connection === this.#bulk) {
      this.#bulk = undefined;
      this.#bulkRedial.lost(livedMs);
    } else if (connection === this.#consensus) {
      this.#redial.lost(livedMs);
      this.#takeDown(reason);
    }
    this.#scheduleDial();
  }

  #takeDown(reason: string): void {
    this.#consensus = undefined;
    this.#linked = undefined;
    this.#recentRoundTripsMs = [];
    this.#pulses?.close();
    this.#pulses = undefined;
    this.#bulkRedial.stop();
    this.#bulk?.end('the consensus connection ended');
    this.#owner.observer({ kind: 'linkDown', peer: this.id, reason });
    this.#owner.listener.down(this.id);
  }

  /**
   * Plans an attempt for the connection that is missing. Call it whenever a connection or an attempt ends,
   * and when the target is set. It must depend only on the current state, not on what has just ended: the
   * bulk connection of a replaced link can arrive late, and displace the one that this end dials.
   */
  #scheduleDial(): void {
    if (this.#target === undefined) return;
    if (this.#consensus === undefined)
      this.#redial.begin(this.#self < this.id ? 0 : this.#owner.timing.yieldMs);
    else if (this.#consensus.facts.dialledHere && this.#bulk === undefined) this.#bulkRedial.begin(0);
  }

  #attempt(purpose: 'consensus' | 'bulk', failures: number): () => void {
    const target = this.#target;
    const redial = purpose === 'bulk' ? this.#bulkRedial : this.#redial;
    if (target === undefined) throw new Error('a peer without an address is never dialled');
    if (this.#owner.transport.clock.nowMs() >= this.#hintEndsAtMs) this.#hint = undefined;
    return dial(
      {
        host: target.host,
        port: target.peerPort,
        ...nextRoute(failures, this.#hint),
        timeoutMs: this.#owner.timing.handshakeMsMax,
        transport: this.#owner.transport,
        secrets: this.#owner.secrets,
      },
      () => this.#owner.myHello(purpose, this.id),
      (dialled) => {
        if (this.#opened(purpose, target, dialled)) redial.succeeded();
        else redial.failed();
        this.#scheduleDial();
      },
    );
  }

  /** Handles the result of an attempt. Returns true if it produced a connection that is now in use. */
  #opened(purpose: Purpose, target: PeerTarget, dialled: Dialled): boolean {
    const where = hostAndPort(target.host, target.peerPort);
    const peer = `replica ${replicaText(this.id)} at ${where} (${purpose})`;
    if (dialled.kind === 'failed') {
      // When both ends dial at once, one of the two connections is closed without a reason.
      if (purpose === 'bulk' || !this.isUp) {
        this.#owner.reportUnreachable(this.#nameFor(purpose), where, dialled.reason);
      }
      return false;
    }
    const { answer, channel } = dialled;
    if (answer.kind === 'refused') {
      // The peer has not proven the cluster secret yet, so it must not stop this replica.
      const { reason } = answer;
      this.#owner.refusedBy(this.id, peer, this.#owner.secrets.length > 0 ? { reason } : answer);
      channel.discard();
      return false;
    }
    const refusal = answer.kind === 'invalid' ? answer : this.#refusalOf(purpose, answer.hello);
    if (refusal !== undefined) {
      this.#owner.reportRefusal(peer, refusal.reason);
      channel.refuse(refusal);
      return false;
    }
    if (answer.kind === 'invalid') return false;
    if (purpose === 'bulk' ? !this.#takesBulk(answer.hello) : this.#keepsInstead(answer.hello, true)) {
      channel.discard();
      return false;
    }
    this.#adopt(answer.hello, channel, dialled.secrets, true);
    return true;
  }

  #refusalOf(purpose: Purpose, hello: Hello): Refusal | undefined {
    if (hello.sender !== this.id) {
      return { reason: wrongReplica(this.id, hello.sender) };
    }
    if (hello.purpose !== purpose) {
      return { reason: `a ${hello.purpose} hello answers a ${purpose} hello` };
    }
    return this.#owner.refusalOf(this.#owner.myHello(purpose, this.id), hello);
  }

  #nameFor(purpose: Purpose): string {
    return `replica ${replicaText(this.id)}${purpose === 'bulk' ? ' (bulk)' : ''}`;
  }

  #takesBulk(hello: Hello): boolean {
    return this.#consensus?.open === true && this.#consensus.facts.process === hello.process;
  }

  /** Whether the current connection is kept instead of a new one. The top of this file explains the rule. */
  #keepsInstead(hello: Hello, dialledHere: boolean): boolean {
    const present = this.#consensus;
    return (
      present?.open === true &&
      present.facts.dialledByLower &&
      !this.#byLower(dialledHere) &&
      // Whether a different process may replace the current one is up to `PeerListener.checkDisk`.
      present.facts.process === hello.process
    );
  }

  #byLower(dialledHere: boolean): boolean {
    return dialledHere === this.#self < this.id;
  }

  #adopt(hello: Hello, channel: Channel, secrets: readonly Secret[], dialledHere: boolean): void {
    const facts = {
      secrets,
      peer: this.id,
      purpose: hello.purpose,
      process: hello.process,
      dialledByLower: this.#byLower(dialledHere),
      dialledHere,
    };
    const present = hello.purpose === 'bulk' ? this.#bulk : this.#consensus;
    present?.end('replaced by a newer connection');
    const connection = new Connection(facts, channel, this, this.#owner);
    this.#owner.reportReached(this.#nameFor(hello.purpose));
    if (hello.purpose === 'bulk') {
      this.#bulkRedial.postpone();
      this.#bulk = connection;
      return;
    }
    this.#redial.postpone();
    this.#consensus = connection;
    this.#linked = { process: hello.process, addresses: hello.addresses, aliveAtMs: -Infinity };
    for (const location of this.#owner.locationsFor(connection.localIp)) this.sendLocation(location);
    this.#openPulses(connection, channel.isEncrypted ? this.#owner.tls : undefined);
    this.#owner.observer({ kind: 'linkUp', peer: this.id });
    this.#owner.listener.hello?.(this.id, hello);
    this.#owner.listener.up(this.id);
  }

  /** Pulses use TLS exactly if the consensus connection does, so they need no fallback of their own. */
  #openPulses(consensus: Connection, tls: Tls | undefined): void {
    const { pulseDialler: dialler, timing, random, transport, listener } = this.#owner;
    if (dialler === undefined) return;
    const name = `replica ${replicaText(this.id)} (pulses)`;
    this.#pulses = new PulseLink({
      dialler,
      timing,
      random,
      transport,
      tls,
      peerIp: () => this.ip,
      onPulse: ({ leader, ticks }) => {
        consensus.notePulse(ticks);
        this.#bulk?.notePulse(ticks);
        listener.pulse?.(this.id, leader);
      },
      onUnreachable: (where, reason) => this.#owner.reportUnreachable(name, where, reason),
    });
    if (this.#target !== undefined) this.#pulses.setTarget(this.#target);
    consensus.sendTicket(this.#pulses.ticket);
  }
}
