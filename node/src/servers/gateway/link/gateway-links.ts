/** The links of all gateways to one port. It sends them the replica's status, and enforces their limits. */
import { isDeepStrictEqual } from 'node:util';
import type { ReplicationStatus } from '../../../../lib/admin-api/replication.ts';
import { BusyMeter } from '../../../../lib/gateway-protocol/busy-meter.ts';
import type {
  LinkStatus,
  MemberAddress,
  MemberLocation,
  ReplicaCondition,
  ShardStatus,
} from '../../../../lib/gateway-protocol/frames.ts';
import { LINK_ACCEPTED, type LinkRequest } from '../../../../lib/gateway-protocol/handshake.ts';
import { STATUS_INTERVAL_MS } from '../../../../lib/gateway-protocol/limits.ts';
import { dividesCommands, keepsAtomicity, ordersBySlot } from '../../../kv/state/settings.ts';
import type { ReplicaStatus, RoutingApi } from '../../../replica/replica-api.ts';
import type { ClientTransport, TransportListener } from '../../resp/output/client-transport.ts';
import { gatewayId, GatewayLink, type LinkOwner } from './gateway-link.ts';
import { NEARLY_FULL_SHARE } from './limits.ts';
import type { LinkHost } from './link-host.ts';
import { LinkMemory } from './link-memory.ts';
import { OUTDATED_GATEWAY, OutdatedGateways } from './outdated-gateways.ts';
import { conditionOf } from './replica-condition.ts';
import { SlowedGateways } from './slowed-gateways.ts';

const STOPPING = 'this replica is shutting down';
const ROLE_CHANGED = 'the role of this cluster has changed';

type SettingFlags = Pick<LinkStatus, 'ordersBySlot' | 'dividesCommands'>;

export class GatewayLinks implements LinkOwner {
  readonly host: LinkHost;
  readonly memory: LinkMemory;
  readonly sessions: LinkOwner['sessions'];
  readonly slowedGateways: SlowedGateways;
  readonly outdatedGateways = new OutdatedGateways();
  readonly #routing: RoutingApi;
  /** The oldest link comes first. */
  readonly #links = new Set<GatewayLink>();
  readonly #busy = new BusyMeter();
  #condition: ReplicaCondition | undefined;
  #members: readonly MemberAddress[] = [];
  #locations: readonly MemberLocation[] = [];
  /** The term in which the streams were accepted. Undefined while the cluster is not the primary. */
  #servedTerm: LinkStatus['term'] | undefined;
  #sentSettings: SettingFlags | undefined;
  #isTicking = false;
  #isClosed = false;

  constructor(host: LinkHost, sessions: LinkOwner['sessions'], routing: RoutingApi) {
    this.host = host;
    this.memory = new LinkMemory(host.memory);
    this.sessions = sessions;
    this.slowedGateways = new SlowedGateways(() => host.loop.nowMs());
    this.#routing = routing;
    const report = (): void => this.#sendStatus(this.#links);
    routing.onChange(report);
    host.sharding?.replication.onOwnershipChange(report);
    host.sharding?.directory.onChange(report);
    host.replica.definitions.onChange('setting', () => {
      if (this.#links.size === 0) return;
      const hasChanged =
        !isDeepStrictEqual(this.#settings(), this.#sentSettings) ||
        this.#keepsAtomicity() !== (this.#condition?.keepsAtomicity === true);
      if (hasChanged) host.atEndOfTurn(report);
    });
  }

  get acceptsStreams(): boolean {
    return this.#isServing() && this.#servedTerm !== undefined;
  }

  get busyPercent(): number {
    return Math.round(100 * this.#busy.share);
  }

  get memberCount(): number {
    return this.#members.filter(({ id }) => id !== 0).length;
  }

  #isServing(): boolean {
    const needsJoin = this.host.sharding?.replication.ownership?.needsJoin === true;
    return !this.#isClosed && this.#routing.servesGateways && !needsJoin;
  }

  /** Returns the reason if this gateway must not get a link. */
  refusalOf({ key }: LinkRequest): string | undefined {
    return this.outdatedGateways.has(gatewayId(key)) ? OUTDATED_GATEWAY : undefined;
  }

  /** Answers `PXKV.LINK`. The caller passes all further events of the transport to the result. */
  accept(transport: ClientTransport, request: LinkRequest, address: string): TransportListener {
    this.#limitUnauthenticated();
    const link = new GatewayLink(transport, request, address, this);
    this.#links.add(link);
    transport.write(LINK_ACCEPTED);
    this.#sendStatus(new Set([link]));
    if (this.#isClosed) link.leave(STOPPING);
    else if (!this.#isTicking) this.#tickLater();
    return link;
  }

  remove(link: GatewayLink): void {
    this.#links.delete(link);
  }

  /** Links without a password go first, so that they cannot displace those that serve applications. */
  freeMemory(): void {
    const buffering = [...this.#links].filter(({ bufferedBytes }) => bufferedBytes > 0);
    const unauthenticated = buffering.filter(({ isAuthenticated }) => !isAuthenticated);
    const largest = (unauthenticated.length > 0 ? unauthenticated : buffering).reduce((most, each) =>
      each.bufferedBytes > most.bufferedBytes ? each : most,
    );
    largest.disconnect(
      `all links together buffer more than ${this.memory.limitBytes} bytes, and this one buffers ${largest.bufferedBytes} bytes`,
    );
  }

  /** Closes all links. Their gateways may reconnect. */
  disconnect(reason: string): void {
    for (const link of this.#links) link.leave(reason);
  }

  close(): void {
    this.#isClosed = true;
    this.#sendStatus(this.#links);
    this.disconnect(STOPPING);
  }

  /**
   * A link to a follower may never carry a stream, so it has no deadline for authentication. Only the number
   * of such links is limited, at the expense of the host that has the most.
   */
  #limitUnauthenticated(): void {
    const { max } = this.host.unauthenticated;
    if (this.#links.size < max || !this.host.needsPassword) return;
    const links = [...this.#links].filter((link) => !link.isAuthenticated);
    if (links.length < max) return;
    const [oldest] = Map.groupBy(links, ({ remoteHost }) => remoteHost)
      .values()
      .reduce((most, each) => (each.length > most.length ? each : most));
    oldest?.disconnect(`no client has authenticated on ${max} links, and its host has the most of them`);
  }

  #tickLater(): void {
    this.#isTicking = this.#links.size > 0;
    if (!this.#isTicking) return;
    const { loop } = this.host;
    const nowMs = loop.nowMs();
    this.#busy.read(nowMs, loop.idleMs?.() ?? nowMs);
    loop.after(STATUS_INTERVAL_MS, () => {
      for (const link of this.#links) link.tick();
      this.#sendStatus(this.#links);
      this.#tickLater();
    });
  }

  #sendStatus(links: ReadonlySet<GatewayLink>): void {
    if (links.size === 0) return;
    const replicaStatus = this.host.replica.status();
    const status = this.#status(replicaStatus);
    const condition = this.#reviewCondition(replicaStatus);
    // A replica that is not serving may not know the users yet.
    const areMembersPublic = status.isServing && !this.host.needsPassword;
    for (const link of links) {
      link.wantsCondition ||= condition.keepsAtomicity === true;
      if (link.wantsCondition) link.sendCondition(condition);
      link.sendStatus(status, areMembersPublic);
      link.sendLocations(this.#locations);
    }
    const term = status.role === 'primary' ? status.term : undefined;
    if (isDeepStrictEqual(term, this.#servedTerm)) return;
    this.#servedTerm = term;
    for (const link of this.#links) link.detachStreams(ROLE_CHANGED);
  }

  #reviewCondition(status: ReplicaStatus): ReplicaCondition {
    const condition = {
      ...conditionOf(status, this.host.replica.staleness.ageMs, this.#routing),
      ...(this.#keepsAtomicity() && { keepsAtomicity: true }),
    };
    if (this.#condition === undefined || !isDeepStrictEqual(condition, this.#condition))
      this.#condition = condition;
    return this.#condition;
  }

  #keepsAtomicity(): boolean {
    const { replica, sharding } = this.host;
    const isSharded = (sharding?.replication.ownership ?? null) !== null;
    return isSharded && this.#settings().dividesCommands === true && keepsAtomicity(replica.definitions);
  }

  #settings(): SettingFlags {
    const { replica } = this.host;
    return {
      ordersBySlot: ordersBySlot(replica.definitions),
      dividesCommands: dividesCommands(replica.definitions),
    };
  }

  #status(status: ReplicaStatus): LinkStatus {
    this.#sentSettings = this.#settings();
    const members = status.members.map(({ id, addresses }) => ({
      id,
      host: addresses.host,
      port: addresses.redisPort,
    }));
    const shard = status.replication && shardStatusOf(status.replication);
    for (const { shard: number, report } of this.host.sharding?.directory.shards ?? []) {
      if (number === shard?.number || report === null) continue;
      members.push(...report.members.map(({ host, redisPort }) => ({ id: 0, host, port: redisPort })));
    }
    if (!isDeepStrictEqual(members, this.#members)) this.#members = members;
    const locations = status.members.flatMap(({ ip, addresses }) =>
      ip === undefined ? [] : { ip, port: addresses.redisPort },
    );
    if (!isDeepStrictEqual(locations, this.#locations)) this.#locations = locations;
    return {
      id: status.id,
      cluster: status.cluster ?? '',
      role: status.replication?.role ?? 'primary',
      lineage: status.replication?.lineage ?? status.cluster ?? '',
      term: status.replication?.term ?? { promotions: 0, handover: 0 },
      version: this.#routing.clusterVersion,
      leader: status.leader,
      ballot: status.ballot,
      // A gateway that used a replaced shard would take its successor for a stranger.
      isServing: this.#isServing() && status.replication?.isSuspended !== true,
      hasQuorum: this.#routing.hasQuorum,
      isNearlyFull: this.host.clients.size >= NEARLY_FULL_SHARE * this.host.clientsMax,
      ...this.#sentSettings,
      busyPeers: this.#routing.busyPeers,
      shard,
      members: this.#members,
    };
  }
}

function shardStatusOf({ ownership, target }: ReplicationStatus): ShardStatus | undefined {
  if (ownership === null) return undefined;
  const { shard: number, slots } = target ?? ownership;
  return { number, slots, count: 1 + Math.max(0, ...ownership.shards.map(({ shard }) => shard)) };
}
