/**
 * Keeps the report of one other shard up to date. It uses long polling, so that it learns of a split or a
 * new leader at once, although it sends few requests.
 */
import { hostAndPort } from '../../lib/addresses.ts';
import type { HttpRequest, HttpResponse } from '../../lib/admin-api/http-client.ts';
import { parseShardReport } from '../../lib/admin-api/shards-responses.ts';
import type { ShardReport } from '../../lib/admin-api/shards.ts';
import type { Observer } from '../events/replica-events.ts';
import type { Sighting } from './owner-search.ts';
import type { ShardClient } from './shard-client.ts';
import { addressOf, type Observation } from './shard-map.ts';
import { identityMismatch, mergeReports, routingTag, type ShardIdentity } from './shard-report.ts';

/** A replica responds from memory, but may be busy with a long command. */
const TIMEOUT_MS = 2_000;
/** How long a request is held while nothing changes, and so the age that a report's figures can reach. */
const WAIT_MS = 5_000;
/** A replica that holds a request shows this often that it is alive, which costs much less than a request. */
export const HEARTBEAT_MS = 1_000;
/** The pause between two requests, which bounds their rate whatever the responses are. */
const PAUSE_MS = 20;
/** The pause after all addresses have failed. A new shard must be found before it takes its range. */
const RETRY_MS = 250;

export interface ShardPollerOptions extends ShardIdentity {
  readonly client: ShardClient;
  /** Returns the headers with which this replica identifies its group. */
  readonly headers: () => Record<string, string>;
  /** Called when anything but the figures of the report has changed. */
  readonly changed: () => void;
  /** Returns false while the shard need not be running yet. */
  readonly isExpected: () => boolean;
  readonly observe: Observer;
}

export class ShardPoller implements Observation {
  report: ShardReport | null = null;
  isReachable = false;
  /** The last response from any of the shard's addresses, even if another group has sent it. */
  sighting: Sighting | undefined;
  /** Whether all addresses have failed since the last report. */
  isSilent = false;
  /** The addresses from the map. The members of the last report are tried as well. */
  endpoints: readonly string[] = [];
  readonly #options: ShardPollerOptions;
  readonly #stop = new AbortController();
  /** The errors since the last response, by address. */
  readonly #errors = new Map<string, string>();
  /** The last response, unless its replica has failed since. */
  #last: { readonly address: string; readonly tag: string } | undefined;
  /** The requests of `send`, with their addresses. They end when polling leaves that address. */
  readonly #requests = new Map<AbortController, string>();
  #sightingTag = '';
  #hasWarned = false;
  #timer: NodeJS.Timeout;

  constructor(options: ShardPollerOptions) {
    this.#options = options;
    this.#timer = this.#schedule(undefined, 0);
  }

  /** After a repeated split or a recovery, the shard is another group, while the old one may still run. */
  isReplacedBy(endpoints: readonly string[]): boolean {
    const addresses = this.#addresses();
    return endpoints.length > 0 && !endpoints.some((endpoint) => addresses.includes(addressOf(endpoint)));
  }

  /** Sends a request to the replica that responded last, which is normally the leader. */
  async send(request: HttpRequest): Promise<HttpResponse> {
    const { lineage, shard } = this.#options;
    const path = `${request.path}${request.path.includes('?') ? '&' : '?'}lineage=${lineage}&shard=${shard}`;
    return await this.sendUnchecked({ ...request, path });
  }

  /** Like `send`, for a route that does not check which shard is meant. The caller checks the response. */
  async sendUnchecked(request: HttpRequest): Promise<HttpResponse> {
    if (this.#last === undefined) throw new Error('none of its replicas responds');
    const failed = new AbortController();
    this.#requests.set(failed, this.#last.address);
    return await this.#options.client
      .send(this.#last.address, { ...request, signal: failed.signal })
      .finally(() => this.#requests.delete(failed));
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#stop.abort();
    for (const request of this.#requests.keys()) request.abort();
  }

  #schedule(address: string | undefined, delayMs: number): NodeJS.Timeout {
    return setTimeout(() => void this.#poll(address ?? this.#addresses()[0] ?? ''), delayMs).unref();
  }

  async #poll(address: string): Promise<void> {
    const before = this.#summary();
    const result = await this.#fetch(address).catch((error: unknown) => error as Error);
    if (this.#stop.signal.aborted) return;
    if (result instanceof Error) this.#noteError(address, result);
    else {
      this.#last = { address, tag: result.tag };
      this.#noteReport(address, result.report);
    }
    for (const [request, target] of this.#requests) if (target !== this.#last?.address) request.abort();
    if (this.#summary() !== before) this.#options.changed();
  }

  #summary(): string {
    return [this.isReachable, this.isSilent, this.#last?.tag, this.#sightingTag].join();
  }

  async #fetch(address: string): Promise<{ readonly report: ShardReport; readonly tag: string }> {
    // Without a quorum, the replica may be cut off from the others, which must be asked soon.
    const holdMs = this.report?.hasQuorum === true ? WAIT_MS : RETRY_MS;
    const waitMs = this.#last?.address === address || this.report?.hasQuorum === false ? holdMs : 0;
    const { body, headers } = await this.#options.client.send(address, {
      path: `/v1/shard?unless=${this.#last?.tag ?? ''}&waitMs=${waitMs}`,
      headers: this.#options.headers(),
      timeoutMs: Math.min(waitMs, HEARTBEAT_MS) + TIMEOUT_MS,
      hasHeartbeats: true,
      signal: this.#stop.signal,
    });
    const report = parseShardReport(JSON.parse(body.toString('utf8')));
    this.sighting = { address, replication: report.replication, hasQuorum: report.hasQuorum };
    this.#sightingTag = routingTag(report);
    const mismatch = identityMismatch(report, this.#options);
    if (mismatch !== undefined) throw new Error(mismatch);
    return { report, tag: encodeURIComponent(String(headers['paxoskv-routing-tag'])) };
  }

  #noteReport(address: string, report: ShardReport): void {
    const { shard, observe } = this.#options;
    this.report = mergeReports(this.report, report);
    this.isReachable = true;
    this.isSilent = false;
    if (this.#hasWarned)
      observe({ kind: 'notice', name: 'shard-reached', text: `shard ${shard} is reachable again` });
    this.#hasWarned = false;
    // Only the leader knows which members are down. If it has just failed, this replica reports the next one.
    const leader = report.members.find(({ id }) => id === report.leader);
    const preferred = leader === undefined ? address : hostAndPort(leader.host, leader.adminPort);
    const next = this.#errors.has(preferred) ? address : preferred;
    this.#errors.clear();
    this.#timer = this.#schedule(report.hasQuorum ? next : this.#after(address), PAUSE_MS);
  }

  #noteError(address: string, error: NodeJS.ErrnoException): void {
    if (this.#last?.address === address) this.#last = undefined;
    this.#errors.set(address, error.code ?? error.message);
    const hasTriedAll = this.#addresses().every((each) => this.#errors.has(each));
    if (hasTriedAll) this.#noteUnreachable();
    this.#timer = this.#schedule(this.#after(address), hasTriedAll ? RETRY_MS : PAUSE_MS);
  }

  #noteUnreachable(): void {
    const { shard, observe, isExpected } = this.#options;
    this.isReachable = false;
    this.isSilent = true;
    if (this.#hasWarned || !isExpected()) return;
    this.#hasWarned = true;
    const causes = Array.from(this.#errors, ([address, cause]) => `${address}: ${cause}`).join('; ');
    const text = `cannot reach shard ${shard} (${causes}). Check its replicas with paxosctl shards status`;
    observe({ kind: 'notice', name: 'shard-unreachable', text });
  }

  #after(address: string): string | undefined {
    const addresses = this.#addresses();
    return addresses[addresses.indexOf(address) + 1];
  }

  #addresses(): string[] {
    const members = this.report?.members.map(({ host, adminPort }) => hostAndPort(host, adminPort)) ?? [];
    return [...new Set([...this.endpoints.map(addressOf), ...members])];
  }
}
