/**
 * Resolves host names without `dns.lookup`. That function runs getaddrinfo in libuv's small thread pool,
 * where one slow name server would delay every `fdatasync` of this process. The lookup order is the same as
 * that of getaddrinfo: literal addresses, `localhost`, the hosts file, then the name servers (A before AAAA),
 * which are queried through sockets of the event loop.
 *
 * Nothing is cached, because a pod gets a new address whenever it is recreated.
 */
import { NOTFOUND, Resolver } from 'node:dns';
import { readFile } from 'node:fs';
import { isIP } from 'node:net';

/** The system's resolver configuration. Tests supply their own. */
export interface HostSources {
  readonly hostsPath: string;
  readonly resolvConfPath: string;
  /** Name servers as `address:port`. The default is the name servers of the machine. */
  readonly servers?: readonly string[];
}

export const HOST_SOURCES: HostSources = { hostsPath: '/etc/hosts', resolvConfPath: '/etc/resolv.conf' };

/** Two queries with this timeout fit into one connection attempt. The next attempt starts a new lookup. */
const QUERY_TIMEOUT_MS = 900;
const QUERY_TRIES = 2;

/** Receives either an error or at least one address, in order of preference. */
export type Resolved = (error: Error | undefined, addresses: readonly string[]) => void;

/** Calls `done` once, asynchronously. The returned function cancels the lookup. */
export function resolveHost(host: string, done: Resolved, sources: HostSources = HOST_SOURCES): () => void {
  const lookup = new Lookup(host, done, sources);
  lookup.start();
  return () => {
    lookup.cancel();
  };
}

class Lookup {
  readonly #host: string;
  readonly #done: Resolved;
  readonly #sources: HostSources;
  readonly #resolver = new Resolver({ timeout: QUERY_TIMEOUT_MS, tries: QUERY_TRIES });
  #cancelled = false;

  constructor(host: string, done: Resolved, sources: HostSources) {
    this.#host = host.toLowerCase();
    this.#done = done;
    this.#sources = sources;
    if (sources.servers !== undefined) this.#resolver.setServers(sources.servers);
  }

  start(): void {
    if (isIP(this.#host) !== 0) return this.#answerLater([this.#host]);
    if (this.#host === 'localhost') return this.#answerLater(['127.0.0.1', '::1']);
    readFile(this.#sources.hostsPath, 'utf8', (error, text) => {
      if (this.#cancelled) return;
      // A missing hosts file is not an error. All names then go to the name servers.
      const addresses = error === null ? addressesInHosts(text, this.#host) : [];
      if (addresses.length > 0) this.#done(undefined, addresses);
      else this.#readSearchList();
    });
  }

  cancel(): void {
    this.#cancelled = true;
    this.#resolver.cancel();
  }

  #answerLater(addresses: readonly string[]): void {
    setImmediate(() => {
      if (!this.#cancelled) this.#done(undefined, addresses);
    });
  }

  #readSearchList(): void {
    readFile(this.#sources.resolvConfPath, 'utf8', (error, text) => {
      if (this.#cancelled) return;
      this.#query(candidateNames(this.#host, error === null ? text : ''), 0);
    });
  }

  #query(names: readonly string[], index: number): void {
    const name = names[index] ?? this.#host;
    const failed = (error: Error | null): void => {
      if (index + 1 < names.length) this.#query(names, index + 1);
      else this.#done(error ?? new Error(`${this.#host} has no address`), []);
    };
    this.#resolver.resolve4(name, (error, addresses) => {
      if (this.#cancelled) return;
      if (error === null && addresses.length > 0) return this.#done(undefined, addresses);
      // A name that does not exist has no records of any type.
      if (error?.code === NOTFOUND) return failed(error);
      this.#resolver.resolve6(name, (error6, addresses6) => {
        if (this.#cancelled) return;
        if (error6 === null && addresses6.length > 0) this.#done(undefined, addresses6);
        else failed(error6 ?? error);
      });
    });
  }
}

/** Returns the addresses that a hosts file lists for `host` (in lower case), in file order. */
export function addressesInHosts(text: string, host: string): string[] {
  const addresses: string[] = [];
  for (const line of text.split('\n')) {
    const [address, ...names] = line.replace(/#.*/, '').trim().split(/\s+/);
    if (address === undefined || isIP(address) === 0) continue;
    if (names.some((name) => name.toLowerCase() === host)) addresses.push(address);
  }
  return addresses;
}

/**
 * Returns the fully qualified names to query, in the order of resolv.conf(5). Node's resolver does not apply
 * the search list, but short names such as `pod.service.namespace.svc` are common in Kubernetes.
 */
export function candidateNames(host: string, resolvConf: string): string[] {
  if (host.endsWith('.')) return [host.slice(0, -1)];
  let suffixes: string[] = [];
  let dotsMin = 1;
  for (const line of resolvConf.split('\n')) {
    const [keyword, ...values] = line.trim().split(/\s+/);
    if (keyword === 'search') suffixes = values.filter((value) => value !== '.');
    if (keyword !== 'options') continue;
    const option = values.find((value) => /^ndots:\d+$/.test(value));
    if (option !== undefined) dotsMin = Number(option.slice('ndots:'.length));
  }
  const extended = suffixes.map((suffix) => `${host}.${suffix}`);
  return host.split('.').length - 1 >= dotsMin ? [host, ...extended] : [...extended, host];
}
