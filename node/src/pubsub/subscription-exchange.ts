/**
 * Exchanges subscriber counts between replicas, so that any replica can count for the whole cluster. One
 * frame at a time is in flight to a peer, and it carries only the counts that have changed. A peer's counts
 * are dropped when its link goes down, and a new link starts with a full report.
 */
import {
  ELEMENT_BYTES,
  type SubscriberCount,
  SUBSCRIPTION_KINDS,
  type SubscriptionKind,
} from '../codec/pubsub-message.ts';
import type { ReplicaId } from '../paxos/ballot.ts';
import { FRAME_LIST_BYTES, REPEAT_MS, SLOW_PEER_MS } from './limits.ts';
import type { Peers } from './peers.ts';
import type { Subscriptions } from './subscriptions.ts';

interface Report {
  readonly number: number;
  readonly counts: readonly SubscriberCount[];
  /** Once the peer has this report, it knows of all changes up to this number. */
  readonly through: number;
  readonly madeAtMs: number;
  sentAtMs: number;
}

class Peer {
  /** Both maps are keyed by `idOf`. */
  readonly unreported = new Map<string, SubscriberCount>();
  readonly received = new Map<string, SubscriberCount>();
  receivedNumber = 0;
  inFlight: Report | undefined;
  confirmed = 0;
  /** Whether `received` is left out of the counts until the peer answers again. */
  isOmitted = false;

  get hasGatewaySubscribers(): boolean {
    return this.received.has(idOf('gateway', ''));
  }
}

export class SubscriptionExchange {
  /** Called when the subscribers that gateways have at a peer leave the counts together, or return. */
  onGatewayShift: ((change: number) => void) | undefined;
  readonly #subscriptions: Subscriptions;
  readonly #links: Peers;
  readonly #peers = new Map<ReplicaId, Peer>();
  #changes = 0;
  #reports = 0;
  #isDue = false;
  readonly #waiting: { readonly change: number; readonly sinceMs: number; readonly done: () => void }[] = [];

  constructor(subscriptions: Subscriptions, links: Peers) {
    this.#subscriptions = subscriptions;
    this.#links = links;
  }

  linkUp(id: ReplicaId): void {
    this.linkDown(id);
    const peer = new Peer();
    this.#peers.set(id, peer);
    for (const kind of SUBSCRIPTION_KINDS) {
      for (const name of this.#subscriptions.names(kind)) {
        if (this.#subscriptions.local(kind, name).size > 0) this.#note(peer, kind, name);
      }
    }
  }

  linkDown(id: ReplicaId): void {
    const peer = this.#peers.get(id);
    if (peer !== undefined) this.#setOmitted(peer, true);
    this.#peers.delete(id);
  }

  hasGatewaySubscribers(id: ReplicaId): boolean {
    return this.#peers.get(id)?.hasGatewaySubscribers === true;
  }

  /**
   * Gateways leave a silent peer long before its link goes down, and their subscribers then count twice. They
   * stay with a peer that is busy.
   */
  omitAbandonedPeers(silenceMs: number, busyPeers: readonly ReplicaId[]): void {
    const nowMs = this.#links.nowMs();
    for (const [id, peer] of this.#peers) {
      const isSilent = peer.inFlight !== undefined && nowMs - peer.inFlight.madeAtMs >= silenceMs;
      if (isSilent && peer.hasGatewaySubscribers && !busyPeers.includes(id)) this.#setOmitted(peer, true);
    }
  }

  /** Called when a client of this replica has subscribed or unsubscribed. */
  changed(kind: SubscriptionKind, name: string): void {
    this.#changes += 1;
    for (const peer of this.#peers.values()) this.#note(peer, kind, name);
    this.#links.wake();
  }

  /** Calls `done` when all connected peers know of the changes so far, or are too slow. */
  whenKnown(done: () => void): void {
    const sinceMs = this.#links.nowMs();
    if (this.#isKnown(this.#changes, sinceMs)) done();
    else this.#waiting.push({ change: this.#changes, sinceMs, done });
  }

  /** A peer that has a client with this subscription. */
  peerWith(kind: SubscriptionKind, name: string): ReplicaId | undefined {
    for (const [id, { received }] of this.#peers) if (received.has(idOf(kind, name))) return id;
    return undefined;
  }

  receive(id: ReplicaId, number: number, counts: readonly SubscriberCount[]): void {
    const peer = this.#peers.get(id);
    if (peer === undefined) return;
    this.#links.send(id, { kind: 'subscriptionsAck', number });
    if (number <= peer.receivedNumber) return;
    peer.receivedNumber = number;
    this.#setOmitted(peer, false);
    for (const each of counts) {
      const key = idOf(each.kind, each.name);
      this.#subscriptions.changeRemote(
        each.kind,
        each.name,
        each.count - (peer.received.get(key)?.count ?? 0),
      );
      if (each.count === 0) peer.received.delete(key);
      else peer.received.set(key, each);
    }
  }

  confirm(id: ReplicaId, number: number): void {
    const peer = this.#peers.get(id);
    if (peer?.inFlight?.number !== number) return;
    peer.confirmed = peer.inFlight.through;
    peer.inFlight = undefined;
    this.#setOmitted(peer, false);
  }

  /** Call this in each turn of the replica's loop. */
  work(): void {
    if (!this.#isDue) return;
    const nowMs = this.#links.nowMs();
    this.#isDue = false;
    for (const [id, peer] of this.#peers) {
      if (peer.unreported.size > 0) peer.inFlight ??= this.#nextReport(peer, nowMs);
      const report = peer.inFlight;
      if (report === undefined) continue;
      this.#isDue = true;
      if (nowMs - report.sentAtMs < REPEAT_MS) continue;
      report.sentAtMs = nowMs;
      this.#links.send(id, { kind: 'subscriptions', number: report.number, counts: report.counts });
    }
    const left = this.#waiting.findIndex(
      ({ change, sinceMs }) => nowMs - sinceMs < SLOW_PEER_MS && !this.#isKnown(change, nowMs),
    );
    for (const { done } of this.#waiting.splice(0, left < 0 ? this.#waiting.length : left)) done();
  }

  #setOmitted(peer: Peer, isOmitted: boolean): void {
    if (peer.isOmitted === isOmitted) return;
    peer.isOmitted = isOmitted;
    for (const { kind, name, count } of peer.received.values())
      this.#subscriptions.changeRemote(kind, name, isOmitted ? -count : count);
    const behindGateways = peer.received.get(idOf('gateway', ''))?.count;
    if (behindGateways !== undefined) this.onGatewayShift?.(isOmitted ? -behindGateways : behindGateways);
  }

  #note(peer: Peer, kind: SubscriptionKind, name: string): void {
    const key = idOf(kind, name);
    // The marker of a move must not overtake the changes before it, if they take several reports.
    if (kind === 'gateway' && name === 'arrived') peer.unreported.delete(key);
    peer.unreported.set(key, { kind, name, count: this.#subscriptions.local(kind, name).size });
    this.#isDue = true;
  }

  #isKnown(change: number, nowMs: number): boolean {
    return this.#peers.values().every(({ confirmed, inFlight, unreported }) => {
      if (confirmed >= change) return true;
      return inFlight === undefined ? unreported.size === 0 : nowMs - inFlight.madeAtMs >= SLOW_PEER_MS;
    });
  }

  #nextReport({ unreported, confirmed }: Peer, nowMs: number): Report {
    const counts: SubscriberCount[] = [];
    let bytes = 0;
    for (const [key, count] of unreported) {
      if (bytes >= FRAME_LIST_BYTES) break;
      unreported.delete(key);
      counts.push(count);
      bytes += ELEMENT_BYTES + count.name.length;
    }
    this.#reports += 1;
    const through = unreported.size === 0 ? this.#changes : confirmed;
    return { number: this.#reports, counts, through, madeAtMs: nowMs, sentAtMs: Number.NEGATIVE_INFINITY };
  }
}

function idOf(kind: SubscriptionKind, name: string): string {
  return `${kind} ${name}`;
}
