/** Finds the addresses of the replicas, by resolving the endpoints and the hosts of the members. */
import { hostAndPort } from '../lib/addresses.ts';
import { HOST_SOURCES, type HostSources, resolveHost } from '../src/net/resolve-host.ts';
import type { Endpoint } from '../src/sentinel/named-master.ts';

export interface Target {
  readonly ip: string;
  readonly port: number;
  /** The names that resolve to this address. */
  readonly hosts: readonly string[];
  /** Whether the latest lookup of an endpoint returned this address. */
  readonly isEndpoint: boolean;
}

interface Lookup {
  ips: readonly string[];
  isRunning: boolean;
  hasFailed: boolean;
}

export class Discovery {
  #endpoints: readonly Endpoint[];
  readonly #onFailure: (host: string, error: Error) => void;
  readonly #sources: HostSources;
  readonly #lookups = new Map<string, Lookup>();
  #members: readonly Endpoint[] = [];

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
    return targets;
  }

  setEndpoints(endpoints: readonly Endpoint[]): void {
    this.#endpoints = endpoints;
    this.refresh();
  }

  /** An empty list means that the members are unknown at present, so the previous ones are kept. */
  setMembers(members: readonly Endpoint[]): void {
    if (members.length > 0) this.#members = members;
    if (members.some(({ host }) => !this.#lookups.has(host))) this.refresh();
  }

  /** Resolves all hosts again, in the background. */
  refresh(): void {
    const hosts = new Set([...this.#endpoints, ...this.#members].map(({ host }) => host));
    for (const host of this.#lookups.keys()) if (!hosts.has(host)) this.#lookups.delete(host);
    for (const host of hosts) this.#resolve(host);
  }

  #resolve(host: string): void {
    const lookup = this.#lookups.get(host) ?? { ips: [], isRunning: false, hasFailed: false };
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
