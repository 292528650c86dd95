/** Keeps a link to every known address of one cluster, and logs why an address cannot be used. */
import type { Logger } from '../lib/logging/logger.ts';
import { backoffMs, type BackoffPolicy } from '../lib/retry/backoff.ts';
import type { LinkStatus } from '../lib/gateway-protocol/frames.ts';
import type { LinkRequest } from '../lib/gateway-protocol/handshake.ts';
import type { SocketBuffers } from '../lib/net/socket-buffers.ts';
import type { ClusterTls } from './cluster-tls.ts';
import type { Gateway } from './core/gateway.ts';
import type { Link } from './core/link.ts';
import { isHealthy } from './core/replicas.ts';
import type { Discovery, Target } from './discovery.ts';
import type { PauseGuard } from './pause-guard.ts';
import { ReplicaSocket } from './replica-socket.ts';

/** A restarted replica is linked again before a rolling restart stops the next one. */
const REDIAL_BACKOFF: BackoffPolicy = { initialMs: 50, maxMs: 500, jitter: 'equal' };
/** A follower learns of a switchover a little later than its leader, which deserves no warning. */
const SUPERSEDED_GRACE_MS = 2_000;

export interface DialerOptions {
  readonly gateway: Gateway;
  readonly discovery: Discovery;
  /** Where the gateway listens. A member may be recorded there if the gateway has taken over its port. */
  readonly ownAddress: string;
  readonly request: LinkRequest;
  readonly tls: ClusterTls | undefined;
  readonly buffers: SocketBuffers;
  readonly pauses: PauseGuard;
  readonly logger: Logger;
}

interface Dial {
  socket: ReplicaSocket | undefined;
  failures: number;
  retryAtMs: number;
  triesPlaintext: boolean;
  problem: string | undefined;
  supersededAtMs?: number | undefined;
}

export class Dialer {
  readonly #options: DialerOptions;
  readonly #dials = new Map<string, Dial>();
  #memberLists: readonly Link['members'][] = [];
  #hasFoundQuorum = false;
  #hasEnded = false;

  constructor(options: DialerOptions) {
    this.#options = options;
  }

  /** Whether a replica has ever been serving with a quorum, in any role. */
  get hasFoundQuorum(): boolean {
    return this.#hasFoundQuorum;
  }

  /**
   * Whether an endpoint may yet reveal a cluster. One that has failed is awaited only if none of the others
   * has answered, because then the whole cluster may be restarting.
   */
  get awaitsEndpoints(): boolean {
    const { discovery } = this.#options;
    if (!discovery.hasEndpoints) return false;
    const dials = [...discovery.targets].flatMap(([address, { isEndpoint }]) =>
      isEndpoint ? [this.#dials.get(address)] : [],
    );
    const unanswered = dials.filter((dial) => dial?.socket?.link?.lastStatus?.isServing !== true);
    if (discovery.isResolving || unanswered.length === dials.length) return true;
    return unanswered.some((dial) => (dial?.failures ?? 0) === 0);
  }

  /** Why addresses cannot be used. */
  get problems(): string[] {
    return [...this.#dials].flatMap(([address, { problem }]) =>
      problem === undefined ? [] : [`${address}: ${problem}`],
    );
  }

  /** The number of addresses without a link. */
  get unreachable(): number {
    return [...this.#dials.values()].filter(({ socket }) => socket?.link === undefined).length;
  }

  tick(nowMs: number): void {
    const { gateway, discovery } = this.#options;
    const links: Link[] = [...this.#dials.values()]
      .flatMap(({ socket }) => socket?.link ?? [])
      .filter((link) => gateway.links.has(link));
    // The core has closed the links to serving replicas of other clusters.
    const serving = links.filter((link) => link.lastStatus?.isServing === true);
    this.#noteMembers(serving.map((link) => link.members));
    discovery.setLocations(
      serving.flatMap((link) => link.memberLocations),
      nowMs,
    );
    const isComplete = this.unreachable === 0 && gateway.isAvailable;
    const healthy = links.filter(({ lastStatus }) => isHealthy(lastStatus));
    this.#hasFoundQuorum ||= healthy.length > 0;
    discovery.tick(nowMs, isComplete, new Set(healthy.map(({ socket }) => socket.address)));
    const { targets } = discovery;
    targets.delete(this.#options.ownAddress);
    for (const address of targets.keys()) {
      if (!this.#dials.has(address))
        this.#dials.set(address, {
          socket: undefined,
          failures: 0,
          retryAtMs: 0,
          triesPlaintext: false,
          problem: undefined,
        });
    }
    for (const [address, dial] of this.#dials) {
      const target = targets.get(address);
      // A working link stays even if its address is no longer listed.
      if (dial.socket !== undefined) this.#noteStatus(address, dial, dial.socket.link?.lastStatus, nowMs);
      else if (target === undefined) this.#dials.delete(address);
      else if (nowMs >= dial.retryAtMs) this.#connect(address, dial, target);
    }
  }

  /** Closes all links. `tick` must not be called afterwards. */
  end(): void {
    this.#hasEnded = true;
    for (const { socket } of this.#dials.values()) socket?.end();
  }

  /** Each replica lists the members of all shards, so the lists are merged only when one has changed. */
  #noteMembers(lists: readonly Link['members'][]): void {
    const before = this.#memberLists;
    if (lists.length === before.length && lists.every((list, index) => list === before[index])) return;
    this.#memberLists = lists;
    const members = new Map(lists.flat().map((member) => [`${member.host} ${member.port}`, member]));
    this.#options.discovery.setMembers([...members.values()]);
  }

  #connect(address: string, dial: Dial, target: Target): void {
    const { gateway, request, tls } = this.#options;
    dial.socket = new ReplicaSocket({
      gateway,
      target,
      request,
      buffers: this.#options.buffers,
      pauses: this.#options.pauses,
      tls: dial.triesPlaintext ? undefined : tls?.dialOptions(target.hosts),
      onClosed: (reason, mayLackTls) => {
        dial.socket = undefined;
        dial.triesPlaintext = mayLackTls && tls?.allowsPlaintext === true;
        if (dial.triesPlaintext || this.#hasEnded) return;
        dial.retryAtMs = performance.now() + backoffMs(dial.failures, REDIAL_BACKOFF);
        dial.failures += 1;
        this.#report(
          address,
          dial,
          mayLackTls ? `the TLS handshake failed (${reason}). Check that it uses TLS` : reason,
        );
      },
    });
  }

  #noteStatus(address: string, dial: Dial, status: LinkStatus | undefined, nowMs: number): void {
    if (status === undefined) return;
    dial.failures = 0;
    dial.supersededAtMs = this.#options.gateway.isSuperseded(status)
      ? (dial.supersededAtMs ?? nowMs)
      : undefined;
    const isSuperseded = nowMs - (dial.supersededAtMs ?? nowMs) >= SUPERSEDED_GRACE_MS;
    this.#report(address, dial, problemOf(status, isSuperseded));
  }

  #report(address: string, dial: Dial, problem: string | undefined): void {
    if (problem === dial.problem) return;
    dial.problem = problem;
    const { logger } = this.#options;
    if (problem === undefined)
      logger.log('info', 'replica-usable', `the replica at ${address} is usable`, { address });
    else
      logger.log('warn', 'replica-unusable', `cannot use the replica at ${address}: ${problem}`, { address });
  }
}

function problemOf(status: LinkStatus, isSuperseded: boolean): string | undefined {
  const { cluster, role, isServing, hasQuorum } = status;
  if (cluster === '') return 'it is starting, or has not joined a cluster yet';
  if (!isServing) return 'it is not serving clients';
  if (role === 'fenced' || isSuperseded) return 'another cluster has become the primary';
  return hasQuorum ? undefined : 'it has no quorum';
}
