/** One process of a gateway: the production core, with simulated sockets and timers. */
import { hash } from 'node:crypto';
import type { CloseReason, GatewayEvent, GatewayOptions } from '../../gateway/core/gateway-io.ts';
import { Gateway } from '../../gateway/core/gateway.ts';
import { ELECTION_MS_MAX, TICK_MS } from '../../gateway/core/limits.ts';
import type { LinkRequest } from '../../lib/gateway-protocol/handshake.ts';
import { RecentPause } from '../../lib/net/recent-pause.ts';
import type { Machine } from '../machine/machine.ts';
import { Process } from '../runtime/process.ts';
import type { Random } from '../random.ts';
import { SimulatedLinkSocket } from './link-socket.ts';
import type { RedisPorts } from './redis-ports.ts';
import { WireEnd } from './wire.ts';
import type { GatewayWorld } from './world.ts';
import { drawZone, FlapChecker, paceOf, zoneOf } from './zones.ts';

/** One end learns of a broken connection at once, or only after the other end has given up on it. */
export const NOTICE_DELAYS_MS = [0, 0, 300, 8_000];
const DIAL_SHARE = 0.4;
const LOOPBACK_DELAY_MEAN_MS = 0.3;

/** What has happened to a connection at its gateway. Only checkers use it. */
export interface ConnectionRecord {
  readonly wire: WireEnd;
  /** The bytes that the gateway has written, and that have not reached the application. */
  bytesInFlight: number;
  /** Set if the input ended at the gateway during an outage of a cluster without shards. */
  endedInOutage?: { readonly sinceMs: number; readonly isLong: boolean };
  end?: { readonly reason: CloseReason | 'killed'; readonly detail: string };
}

export type GatewayStart = Pick<GatewayOptions, 'clusterId' | 'awaitsEndpoints'>;

export class SimulatedGateway {
  readonly request: LinkRequest;
  readonly process: Process;
  readonly core: Gateway;
  readonly links = new Map<Machine, SimulatedLinkSocket>();
  readonly zone: number;
  isDraining = false;
  wasKilled = false;
  readonly #world: GatewayWorld;
  readonly #random: Random;
  readonly #records = new Map<string, ConnectionRecord>();
  readonly #flapChecker: FlapChecker;
  readonly #pause = new RecentPause();
  #outageSinceMs: number | undefined;

  constructor(name: string, random: Random, world: GatewayWorld, start: GatewayStart = {}) {
    const { quorumTimeoutMs, bufferBytes, zones } = world.options;
    const nowMs = (): number => world.time.now;
    this.zone = drawZone(random.fork('zone'));
    this.#flapChecker = new FlapChecker(name, paceOf(zones));
    this.#world = world;
    this.#random = random;
    this.request = { key: hash('md5', name), name, timeoutMs: quorumTimeoutMs };
    this.process = new Process(world.time);
    this.core = new Gateway({
      ...start,
      quorumTimeoutMs,
      bufferBytes,
      stopwatch: { nowMs, idleMs: nowMs },
      unreadMs: () => this.#pause.unreadMs(nowMs()),
      choicePace: paceOf(zones),
      observe: (event) => this.#observe(event),
    });
    this.#tick();
  }

  /** Connects an application, whose name serves as its address. */
  connect(name: string): ConnectionRecord {
    const { time } = this.#world;
    const options = { time, random: this.#random, delayMeanMs: LOOPBACK_DELAY_MEAN_MS };
    const own = new WireEnd(this.process, new Process(time), options);
    const record = { wire: own.peer, bytesInFlight: 0 };
    this.#records.set(name, record);
    this.process.run(() => this.#accept(own, name, record));
    return record;
  }

  /** Stops the gateway as `SIGTERM` does. */
  drain(): void {
    this.isDraining = true;
    this.process.run(() => this.core.drain());
  }

  kill(): void {
    this.wasKilled = true;
    this.process.end();
    for (const { wire } of this.links.values()) wire.cut(0, this.#random.pick(NOTICE_DELAYS_MS));
    for (const record of this.#records.values()) {
      record.end = { reason: 'killed', detail: 'the gateway was killed' };
      record.wire.cut(0, 0);
    }
  }

  #accept(wire: WireEnd, remoteAddress: string, record: ConnectionRecord): void {
    const connection = this.core.accept({
      remoteAddress,
      localAddress: this.request.name,
      write(bytes) {
        record.bytesInFlight += bytes.length;
        wire.write(bytes);
        return !wire.needsDrain;
      },
      pause: () => wire.pauseInput(),
      resume: () => wire.resumeInput(),
      // A wire whose other end is closed closes by itself.
      probe: () => undefined,
      end: () => wire.destroy(),
      destroy: () => wire.destroy(),
    });
    wire.start({
      received: (chunk) => connection.receive(chunk.latin1Slice()),
      inputEnded: () => {
        this.#noteInputEnded(remoteAddress);
        connection.finish();
      },
      drained: () => connection.writable(),
      closed: () => connection.closed(),
    });
  }

  #noteInputEnded(name: string): void {
    const sinceMs = this.#outageSinceMs;
    if (sinceMs === undefined) return;
    const isLong = this.core.shards.outageMs >= ELECTION_MS_MAX;
    (this.#records.get(name) as ConnectionRecord).endedInOutage = { sinceMs, isLong };
  }

  #tick(): void {
    if (this.isDraining && this.core.isDrained) return this.#exit();
    const { cluster, ports, stranger } = this.#world;
    for (const machine of cluster.machines) this.#keepLinked(machine, ports);
    if (stranger !== undefined) this.#keepLinked(stranger.machine, stranger.ports);
    this.#pause.note(this.#world.time.now);
    this.core.tick(this.#world.time.now);
    this.process.after(TICK_MS, () => this.#tick());
  }

  #exit(): void {
    this.core.stop();
    this.process.after(TICK_MS, () => {
      for (const link of this.links.values()) link.close();
      this.process.end();
    });
  }

  #keepLinked(machine: Machine, ports: RedisPorts): void {
    const wire = this.links.get(machine)?.wire;
    if (wire === undefined || wire.isClosed) this.#dial(machine, ports);
    else if (wire.peer.process.ended) wire.cut(this.#random.pick(NOTICE_DELAYS_MS), 0);
  }

  #dial(machine: Machine, ports: RedisPorts): void {
    const { time, trace, options } = this.#world;
    const port = ports.of(machine);
    const { process, addresses } = machine;
    if (port === undefined || process === undefined || !this.#random.chance(DIAL_SHARE)) return;
    const wire = new WireEnd(this.process, process, {
      time,
      random: this.#random,
      delayMeanMs: options.linkDelayMeanMs,
      distanceMs: zoneOf(machine) === this.zone ? 0 : (options.zones?.distanceMs ?? 0),
    });
    process.run(() => port.accept(wire.peer, this.request.name, addresses.host));
    this.links.set(machine, new SimulatedLinkSocket(wire, addresses.host, this.core, this.request, trace));
  }

  #observe(event: GatewayEvent): void {
    this.#world.trace.event(`${this.request.name}: ${Object.values(event).join(', ')}`);
    if (event.kind === 'preferred')
      this.#outageSinceMs = (event.address ?? event.shard) === undefined ? this.#world.time.now : undefined;
    this.#flapChecker.observe(event, this.#world.time.now);
    if (event.kind === 'nearest') this.#world.count(event.hasLed ? 'former leader kept' : 'follower chosen');
    if (event.kind === 'left') this.#world.count('nearest replica left');
    if (event.kind === 'divided') this.#world.count('command divided');
    if (event.kind !== 'moved' && event.kind !== 'closed') return;
    this.#world.count(`connection ${event.kind} (${event.reason})`);
    if (event.kind === 'closed') (this.#records.get(event.client) as ConnectionRecord).end = event;
  }
}
