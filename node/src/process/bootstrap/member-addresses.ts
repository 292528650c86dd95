/**
 * Updates the addresses of members that moved. A replica may restart with another host or other ports than
 * the configuration has for it. The leader then proposes a new configuration, after it has reached that
 * replica at the new address. It keeps the configured address if that still leads to the replica, since it
 * may have been set on purpose, for NAT or a port map. An address from `--announce-…` always replaces it, and
 * so does any address if the configured one works only on the replica's own machine.
 *
 * If all replicas moved at once, the configuration does not lead to any. Each replica then probes the
 * addresses in its `--peers`.
 */
import { isLoopback } from '../../../lib/addresses.ts';
import type { Hello } from '../../link/hello.ts';
import { type FaultClock, FaultTracker } from '../../../lib/logging/fault-tracker.ts';
import type { Observer } from '../../events/replica-events.ts';
import { type ReplicaId, replicaText } from '../../paxos/ballot.ts';
import type { Addresses, Configuration, Member } from '../../paxos/configuration.ts';
import { type PeerAddress, peerText, samePeer } from '../../../lib/net/peer-address.ts';
import { isUnreachableAddress } from '../../../lib/net/reachable-host.ts';

/**
 * A running replica has a link within a second, so a member without one in two reviews is considered missing.
 */
export const REVIEW_INTERVAL_MS = 2_000;
/** Two processes with one id, or a name with two addresses, must not fill the log with configurations. */
const MOVE_PAUSE_MS = 10_000;
const CLIENT_PORTS = ['redisPort', 'clusterPort', 'httpPort', 'adminPort'] as const;

export interface MemberAddressesOptions {
  readonly self: ReplicaId;
  readonly peers: readonly PeerAddress[];
  readonly cluster: () => string | undefined;
  readonly configuration: () => Configuration | undefined;
  /** Whether this replica is the leader and may propose a new configuration now. */
  readonly mayConfigure: () => boolean;
  readonly isUp: (peer: ReplicaId) => boolean;
  readonly hello: () => Announcement;
  readonly probe: (
    host: string,
    port: number,
    done: (error: Error | undefined, hello: Hello | undefined) => void,
  ) => void;
  /** Whether a connection can be opened. */
  readonly acceptsConnections: (host: string, port: number, done: (result: boolean) => void) => void;
  readonly redirect: (peer: ReplicaId, target: PeerAddress) => void;
  readonly move: (id: ReplicaId, addresses: Addresses) => void;
  readonly observe: Observer;
  readonly clock: FaultClock;
}

type Announcement = Pick<Hello, 'process' | 'addresses' | 'announces'>;

export class MemberAddresses {
  readonly #options: MemberAddressesOptions;
  /** What each peer announced on its most recent link. */
  readonly #announcements = new Map<ReplicaId, Announcement>();
  /** When a correction was last tried, by member. */
  readonly #triedAtMs = new Map<ReplicaId, number>();
  #missing: ReadonlySet<ReplicaId> = new Set();
  readonly #faults: FaultTracker;

  constructor(options: MemberAddressesOptions) {
    this.#options = options;
    this.#faults = new FaultTracker(options.clock);
  }

  /** Called when a link to a peer has come up. */
  note(peer: ReplicaId, announced: Announcement): void {
    this.#announcements.set(peer, announced);
  }

  /** To be called every `REVIEW_INTERVAL_MS`. */
  review(): void {
    const { configuration, mayConfigure, self, isUp } = this.#options;
    const members = configuration()?.members ?? [];
    const missing = members.filter(({ id }) => id !== self && !isUp(id)).map(({ id }) => id);
    if (missing.some((id) => this.#missing.has(id))) this.#seek(new Set(missing));
    this.#missing = new Set(missing);
    if (!mayConfigure()) return;
    const moved = members.find((member) => this.#hasMoved(member));
    if (moved !== undefined) this.#check(moved);
  }

  #announcementOf(id: ReplicaId): Announcement | undefined {
    const { self, hello, isUp } = this.#options;
    if (id === self) return hello();
    return isUp(id) ? this.#announcements.get(id) : undefined;
  }

  #hasMoved({ id, addresses }: Member): boolean {
    const announced = this.#announcementOf(id);
    if (announced === undefined) return false;
    if (sameAddresses(announced.addresses, addresses)) {
      this.#faults.recovered(replicaText(id), () => {});
      return false;
    }
    return (
      this.#options.clock.nowMs() - (this.#triedAtMs.get(id) ?? Number.NEGATIVE_INFINITY) >= MOVE_PAUSE_MS
    );
  }

  #check({ id, addresses }: Member): void {
    const { clock, mayConfigure, move, observe } = this.#options;
    const announced = this.#announcementOf(id);
    if (announced === undefined) return;
    this.#triedAtMs.set(id, clock.nowMs());
    const decide = (isThere: boolean): void =>
      this.#isAlias(addresses, id, announced, (isAlias) => {
        if (isAlias || !mayConfigure() || this.#announcementOf(id)?.process !== announced.process) return;
        const [before = '', now = ''] = [addresses, announced.addresses].map(addressesText);
        if (!isThere) return this.#warn(replicaText(id), before, now);
        const text = `replica ${replicaText(id)} has moved: updating its address in the configuration from ${before} to ${now}`;
        observe({ kind: 'notice', name: 'peer-reached', text });
        move(id, announced.addresses);
      });
    // Other machines can't connect to a loopback address.
    if (isLoopback(announced.addresses.host) && !isLoopback(addresses.host)) decide(false);
    else this.#leadsTo(announced.addresses, id, announced, decide);
  }

  /** Warns about a replica that has links to its peers but that clients cannot reach. */
  #warn(id: string, before: string, now: string): void {
    this.#faults.failed(id, now, (since) => {
      const text =
        `replica ${id} has been unreachable since ${since} at the address that it announces, ${now}. Clients still get the configured address, ${before}. ` +
        'Restart it with a --host and ports that clients and replicas can reach';
      this.#options.observe({ kind: 'notice', name: 'peer-unreachable', text });
    });
  }

  /** Whether the configured address is another way to the same replica. */
  #isAlias(known: Addresses, id: ReplicaId, announced: Announcement, done: (result: boolean) => void): void {
    const { host } = known;
    if (
      announced.announces === true ||
      isUnreachableAddress(host) ||
      (isLoopback(host) && !isLoopback(announced.addresses.host))
    )
      return done(false);
    if (!samePeer(known, announced.addresses)) return this.#leadsTo(known, id, announced, done);
    const mapped = CLIENT_PORTS.filter((name) => known[name] !== announced.addresses[name]);
    let open = mapped.length;
    let isAlias = open > 0;
    for (const name of mapped) {
      this.#options.acceptsConnections(host, known[name], (result) => {
        isAlias &&= result;
        open -= 1;
        if (open === 0) done(isAlias);
      });
    }
  }

  #leadsTo(
    { host, peerPort }: PeerAddress,
    id: ReplicaId,
    announced: Announcement,
    done: (result: boolean) => void,
  ): void {
    this.#options.probe(host, peerPort, (_error, hello) => {
      done(hello?.sender === id && hello.process === announced.process);
    });
  }

  #seek(missing: ReadonlySet<ReplicaId>): void {
    const { peers, probe, cluster, redirect, isUp } = this.#options;
    for (const { host, peerPort } of peers) {
      probe(host, peerPort, (_error, hello) => {
        if (hello === undefined || hello.cluster !== cluster()) return;
        if (missing.has(hello.sender) && !isUp(hello.sender)) redirect(hello.sender, { host, peerPort });
      });
    }
  }
}

function sameAddresses(one: Addresses, other: Addresses): boolean {
  return samePeer(one, other) && addressesText(one) === addressesText({ ...other, host: one.host });
}

function addressesText(addresses: Addresses): string {
  const { redisPort, clusterPort, httpPort, adminPort } = addresses;
  return `${peerText(addresses)} (redis ${redisPort}, cluster ${clusterPort}, http ${httpPort}, admin ${adminPort})`;
}
