/**
 * Updates the addresses of members that moved. A replica may restart with another host or other ports than the configuration has for it. The
 * leader then proposes a new configuration, after it has reached that replica at the new address. It keeps the configured address if that
 * still leads to the replica, since it may have been set on purpose, for NAT or a port map. An address from `--announce-…` always replaces
 * it, and so does any address if the configured one works only on the replica's own machine.
 *
 * If all replicas moved at once, the configuration does not lead to any. Each replica then probes the addresses in its `--peers`.
 */
import type { Hello } from '../../link/hello.ts';
import { type FaultClock, LastingFaults } from '../../link/lasting-faults.ts';
import type { Observer } from '../../events/replica-events.ts';
import { type ReplicaId, replicaText } from '../../paxos/ballot.ts';
import type { Addresses, Configuration, Member } from '../../paxos/configuration.ts';
import { type PeerAddress, peerText, samePeer } from '../../net/peer-address.ts';
import { isUnreachableAddress } from '../../net/reachable-host.ts';

/** A running replica has a link within a second: a member without one in two reviews is missing. */
export const REVIEW_INTERVAL_MS = 2_000;
/** Two processes with one id, or a name with two addresses, must not fill the log with configurations. */
const MOVE_PAUSE_MS = 10_000;
const CLIENT_PORTS = ['redisPort', 'clusterPort', 'httpPort', 'adminPort'] as const;

export interface MemberAddressesOptions {
  readonly self: ReplicaId;
  readonly peers: readonly PeerAddress[];
  readonly cluster: () => string | undefined;
  readonly configuration: () => Configuration | undefined;
  /** This replica leads, and may propose other members now. */
  readonly mayConfigure: () => boolean;
  readonly isUp: (peer: ReplicaId) => boolean;
  readonly hello: () => Heard;
  readonly probe: (
    host: string,
    port: number,
    done: (error: Error | undefined, hello: Hello | undefined) => void,
  ) => void;
  /** Whether a connection can be opened. */
  readonly acceptsConnections: (host: string, port: number, done: (isSo: boolean) => void) => void;
  readonly redirect: (peer: ReplicaId, target: PeerAddress) => void;
  readonly move: (id: ReplicaId, addresses: Addresses) => void;
  readonly observe: Observer;
  readonly clock: FaultClock;
}

type Heard = Pick<Hello, 'process' | 'addresses' | 'announces'>;

export class MemberAddresses {
  readonly #options: MemberAddressesOptions;
  /** From the last link to each peer. */
  readonly #heard = new Map<ReplicaId, Heard>();
  /** When a correction was last tried, by member. */
  readonly #triedAtMs = new Map<ReplicaId, number>();
  #missing: ReadonlySet<ReplicaId> = new Set();
  readonly #faults: LastingFaults;

  constructor(options: MemberAddressesOptions) {
    this.#options = options;
    this.#faults = new LastingFaults(options.clock);
  }

  /** A link to a peer is up. */
  note(peer: ReplicaId, heard: Heard): void {
    this.#heard.set(peer, heard);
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

  #heardOf(id: ReplicaId): Heard | undefined {
    const { self, hello, isUp } = this.#options;
    if (id === self) return hello();
    return isUp(id) ? this.#heard.get(id) : undefined;
  }

  #hasMoved({ id, addresses }: Member): boolean {
    const heard = this.#heardOf(id);
    if (heard === undefined) return false;
    if (sameAddresses(heard.addresses, addresses)) {
      this.#faults.over(replicaText(id), () => {});
      return false;
    }
    return (
      this.#options.clock.nowMs() - (this.#triedAtMs.get(id) ?? Number.NEGATIVE_INFINITY) >= MOVE_PAUSE_MS
    );
  }

  #check({ id, addresses }: Member): void {
    const { clock, mayConfigure, move, observe } = this.#options;
    const heard = this.#heardOf(id);
    if (heard === undefined) return;
    this.#triedAtMs.set(id, clock.nowMs());
    const decide = (isThere: boolean): void =>
      this.#isAlias(addresses, id, heard, (isAlias) => {
        if (isAlias || !mayConfigure() || this.#heardOf(id)?.process !== heard.process) return;
        const [before = '', now = ''] = [addresses, heard.addresses].map(placesText);
        if (!isThere) return this.#warn(replicaText(id), before, now);
        const text = `replica ${replicaText(id)} has moved: updating its address in the configuration from ${before} to ${now}`;
        observe({ kind: 'notice', name: 'peer-reached', text });
        move(id, heard.addresses);
      });
    // Other machines can't connect to a loopback address.
    if (isLoopback(heard.addresses.host) && !isLoopback(addresses.host)) decide(false);
    else this.#leadsTo(heard.addresses, id, heard, decide);
  }

  /** The replica has links, but clients can't find it. */
  #warn(id: string, before: string, now: string): void {
    this.#faults.note(id, now, (since) => {
      const text =
        `replica ${id} announces an address where the others can't reach it since ${since}: ${now}. Clients still get the configured address, ${before}. ` +
        'Restart it with a --host and ports that clients and replicas can reach';
      this.#options.observe({ kind: 'notice', name: 'peer-unreachable', text });
    });
  }

  /** Whether the configured address is another way to the same replica. */
  #isAlias(known: Addresses, id: ReplicaId, heard: Heard, done: (isSo: boolean) => void): void {
    const { host } = known;
    if (
      heard.announces === true ||
      isUnreachableAddress(host) ||
      (isLoopback(host) && !isLoopback(heard.addresses.host))
    )
      return done(false);
    if (!samePeer(known, heard.addresses)) return this.#leadsTo(known, id, heard, done);
    const mapped = CLIENT_PORTS.filter((name) => known[name] !== heard.addresses[name]);
    let open = mapped.length;
    let isAlias = open > 0;
    for (const name of mapped) {
      this.#options.acceptsConnections(host, known[name], (isSo) => {
        isAlias &&= isSo;
        open -= 1;
        if (open === 0) done(isAlias);
      });
    }
  }

  #leadsTo(
    { host, peerPort }: PeerAddress,
    id: ReplicaId,
    heard: Heard,
    done: (isSo: boolean) => void,
  ): void {
    this.#options.probe(host, peerPort, (_error, hello) => {
      done(hello?.sender === id && hello.process === heard.process);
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
  return samePeer(one, other) && placesText(one) === placesText({ ...other, host: one.host });
}

function isLoopback(host: string): boolean {
  return /^(?:127\.|::1$|localhost\.?$)/i.test(host);
}

function placesText(addresses: Addresses): string {
  const { redisPort, clusterPort, httpPort, adminPort } = addresses;
  return `${peerText(addresses)} (redis ${redisPort}, cluster ${clusterPort}, http ${httpPort}, admin ${adminPort})`;
}
