/** The DNS of a Kubernetes cluster. Each client has a cache of its own, which also keeps negative answers. */
import type { Time } from '../runtime/time.ts';

/** The default of CoreDNS. */
export const DNS_CACHE_MS = 30_000;

export class NameServer {
  /** The current address of each name. */
  readonly records = new Map<string, string>();
  readonly #time: Time;
  readonly #cacheMs: number;
  readonly #cached = new Map<string, { readonly ip: string | undefined; readonly untilMs: number }>();

  constructor(time: Time, cacheMs: number) {
    this.#time = time;
    this.#cacheMs = cacheMs;
  }

  lookUp(client: string, host: string): string | undefined {
    const key = `${client} ${host}`;
    const cached = this.#cached.get(key);
    if (cached !== undefined && this.#time.now < cached.untilMs) return cached.ip;
    const ip = this.records.get(host);
    this.#cached.set(key, { ip, untilMs: this.#time.now + this.#cacheMs });
    return ip;
  }
}
