/**
 * Finds the addresses of the replicas. It resolves the endpoints and the hosts of the members, and adds the
 * locations that replicas report, because DNS may return the previous address of a replica for half a minute.
 */
import { hostAndPort } from '../lib/addresses.ts';
import type { MemberLocation } from '../lib/gateway-protocol/frames.ts';
import { HOST_SOURCES, type HostSources, resolveHost } from '../lib/net/resolve-host.ts';
import type { Endpoint } from '../src/servers/sentinel/named-master.ts';

/** How often a name is resolved. A replica that is down may return with a new address at any time. */
const RESOLVE_INTERVAL_MS = { complete: 5_000, degraded: 1_000 };
/** The members take turns, so that the rate of queries does not grow with the number of shards. */
const MEMBER_PAUSE_MS = 300;
/** An address may have passed to another member, so even the name of a healthy one is resolved. */
const HEALTHY_INTERVAL_MS = 30_000;
/** By then, DNS has caught up, and the address may belong to another server. */
const LOCATION_LIFETIME_MS = 60_000;

export interface Target {
  readonly ip: string;
  readonly port: number;
  /** The names that resolve to this address. A reported location may have any name of the cluster. */
  readonly hosts: readonly string[];
  /** Whether the latest lookup of an endpoint returned this address. */
  readonly isEndpoint: boolean;
}

interface Lookup {
  ips: readonly string[];
  startedAtMs: number;
  isRunning: boolean;
  hasFailed: boolean;
}

export class Discovery {
  #endpoints: readonly Endpoint[];
  readonly #onFailure: (host: string, error: Error) => void;
  readonly #sources: HostSources;
  readonly #lookups = new Map<string, Lookup>();
  #members: readonly Endpoint[] = [];
  #locations: readonly MemberLocation[] = [];
  #locatedAtMs = 0;
  #memberTurnAtMs = 0;

  /** `onFailure` is called when a host stops resolving. */
  constructor(
    endpoints: readonly Endpoint[],
    onFailure: (host: string, error: Error) => void,
    sources: HostSources = HOST_SOURCES,
  ) {
    this.#endpoints = endpoints;
    this.#onFailure = onFailure;
    this.#sources = sources;
  }

  /** The addresses to connect to, by `ip:port`. */
  get targets(): Map<string, Target> {
    const targets = new Map<string, Target>();
    for (const endpoint of [...this.#endpoints, ...this.#members]) {
      const { host, port } = endpoint;
      const lookup = this.#lookups.get(host);
      const isEndpoint = this.#endpoints.includes(endpoint) && lookup?.hasFailed === false;
      for (const ip of lookup?.ips ?? []) {
        const address = hostAndPort(ip, port);
        const known = targets.get(address);
        targets.set(address, {
          ip,
          port,
          hosts: [...(known?.hosts ?? []), host],
          isEndpoint: isEndpoint || known?.isEndpoint === true,
        });
      }
    }
    const hosts = [...this.#lookups.keys()];
    for (const { ip, port } of this.#locations) {
      const address = hostAndPort(ip, port);
      targets.set(address, { ip, port, hosts, isEndpoint: targets.get(address)?.isEndpoint === true });
    }
    return targets;
  }

  get hasEndpoints(): boolean {
    return this.#endpoints.length > 0;
  }

  /** Whether the first lookup of an endpoint has yet to end. */
  get isResolving(): boolean {
    return this.#endpoints.some(({ host }) => {
      const lookup = this.#lookups.get(host);
      return lookup === undefined || (lookup.ips.length === 0 && !lookup.hasFailed);
    });
  }

  setEndpoints(endpoints: readonly Endpoint[]): void {
    this.#endpoints = endpoints;
  }

  /** An empty list means that the members are unknown at present, so the previous ones are kept. */
  setMembers(members: readonly Endpoint[]): void {
    if (members.length > 0) this.#members = members;
  }

  /** After an empty list, the previous locations are kept for a while. */
  setLocations(locations: readonly MemberLocation[], nowMs: number): void {
    if (locations.length === 0 && nowMs < this.#locatedAtMs + LOCATION_LIFETIME_MS) return;
    this.#locations = locations;
    this.#locatedAtMs = nowMs;
  }

  /**
   * Starts the lookups that are due. `isComplete` says that the cluster is available and that every target
   * has a link. `healthy` has the addresses of the replicas that are serving with a quorum.
   */
  tick(nowMs: number, isComplete: boolean, healthy: ReadonlySet<string>): void {
    const hosts = new Set([...this.#endpoints, ...this.#members].map(({ host }) => host));
    for (const host of this.#lookups.keys()) if (!hosts.has(host)) this.#lookups.delete(host);
    for (const host of hosts) if (!this.#lookups.has(host)) this.#resolve(host, nowMs);
    const intervalMs = RESOLVE_INTERVAL_MS[isComplete ? 'complete' : 'degraded'];
    const lookupOf = (host: string): Lookup => this.#lookups.get(host) as Lookup;
    for (const { host } of this.#endpoints)
      if (nowMs >= lookupOf(host).startedAtMs + intervalMs) this.#resolve(host, nowMs);
    if (nowMs < this.#memberTurnAtMs) return;
    this.#memberTurnAtMs = nowMs + MEMBER_PAUSE_MS;
    const turns = this.#members.map(({ host, port }) => {
      const { ips, startedAtMs } = lookupOf(host);
      const isHealthy = ips.some((ip) => healthy.has(hostAndPort(ip, port)));
      return { host, dueAtMs: startedAtMs + (isHealthy ? HEALTHY_INTERVAL_MS : intervalMs) };
    });
    const [next] = turns.toSorted((one, other) => one.dueAtMs - other.dueAtMs);
    if (next !== undefined && nowMs >= next.dueAtMs) this.#resolve(next.host, nowMs);
  }

  #resolve(host: string, nowMs: number): void {
    const lookup = this.#lookups.get(host) ?? { ips: [], startedAtMs: 0, isRunning: false, hasFailed: false };
    lookup.startedAtMs = nowMs;
    if (lookup.isRunning) return;
    lookup.isRunning = true;
    this.#lookups.set(host, lookup);
    const done = (error: Error | undefined, ips: readonly string[]): void => {
      // After a failure the old addresses stay, because the name server may have died with a replica.
      if (error === undefined) lookup.ips = ips;
      else if (!lookup.hasFailed) this.#onFailure(host, error);
      lookup.hasFailed = error !== undefined;
      lookup.isRunning = false;
    };
    resolveHost(host, done, this.#sources);
  }
}
