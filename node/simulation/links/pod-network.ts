/** A network of IP addresses with a name server. It gives each process the `Transport` of its links. */
import { isIP } from 'node:net';
import { receiveHello } from '../../src/link/handshake-frames.ts';
import type { LinkTiming } from '../../src/link/link-timing.ts';
import type { Cancel, DialHandlers, PeerPort, PeerPortOwner, Transport } from '../../src/link/transport.ts';
import type { Random } from '../random.ts';
import type { RunContext } from '../run-context.ts';
import type { Time } from '../runtime/time.ts';
import { type End, type Medium, SimulatedChannel } from './channel.ts';
import { NameServer } from './name-server.ts';

export interface PodNetworkOptions {
  readonly delayMsMax: number;
  readonly dnsCacheMs: number;
}

interface OpenPort {
  readonly end: End;
  readonly accept: (channel: SimulatedChannel) => void;
}

export class PodNetwork implements Medium {
  readonly time: Time;
  readonly names: NameServer;
  /** The paths that lose everything, as `from to`. */
  readonly cuts = new Set<string>();
  /** The addresses that refuse connections. Any other address without a port stays silent. */
  readonly refusing = new Set<string>();
  readonly #count: RunContext['count'];
  readonly #random: Random;
  readonly #options: PodNetworkOptions;
  readonly #ports = new Map<string, OpenPort>();
  #channels: SimulatedChannel[] = [];

  constructor({ time, count }: RunContext, random: Random, options: PodNetworkOptions) {
    this.time = time;
    this.#count = count;
    this.#random = random;
    this.#options = options;
    this.names = new NameServer(time, options.dnsCacheMs);
  }

  /** The open ends of all connections, in processes that still run. */
  get channels(): readonly SimulatedChannel[] {
    this.#channels = this.#channels.filter(({ isOpen, process }) => isOpen && !process.ended);
    return this.#channels;
  }

  delayMs(): number {
    return this.#random.between(0, this.#options.delayMsMax);
  }

  isCut(fromIp: string, toIp: string): boolean {
    return this.cuts.has(`${fromIp} ${toIp}`);
  }

  /** `name` selects the DNS cache, which outlives the process. */
  transportOf(name: string, end: End): Transport {
    const { process } = end;
    return {
      clock: {
        nowMs: () => this.time.now,
        clockMs: () => this.time.now,
        after: process.startTimer,
        defer: (run) => void process.after(0, run),
      },
      resolve: (host, done) =>
        process.startTimer(this.delayMs(), () => {
          const ip = isIP(host) === 0 ? this.#lookUp(name, host) : host;
          if (ip === undefined) done(new Error(`${host} has no address`), []);
          else done(undefined, [ip]);
        }),
      dial: ({ address }, handlers) => this.#dial(end, address, handlers),
      makePort: (owner, timing) => this.#makePort(end, owner, timing),
    };
  }

  #lookUp(client: string, host: string): string | undefined {
    const ip = this.names.lookUp(client, host);
    if (ip !== this.names.records.get(host))
      this.#count(`outdated DNS ${ip === undefined ? 'denial' : 'address'}`);
    return ip;
  }

  #dial(near: End, address: string, handlers: DialHandlers): Cancel {
    const { process } = near;
    let channel: SimulatedChannel | undefined;
    let cancelStep = process.startTimer(this.delayMs(), () => {
      if (this.isCut(near.ip, address) || this.isCut(address, near.ip)) return;
      const port = this.#ports.get(address);
      if (port === undefined || port.end.process.ended) {
        if (this.refusing.has(address)) handlers.failed(`connect ECONNREFUSED ${address}`);
        return;
      }
      const [dialled, accepted] = SimulatedChannel.pair(this, near, port.end);
      channel = dialled;
      this.#channels.push(dialled, accepted);
      port.end.process.run(() => port.accept(accepted));
      cancelStep = process.startTimer(this.delayMs(), () => {
        if (dialled.isOpen) handlers.opened(dialled, (reason) => reason);
        else handlers.failed('socket hang up');
      });
    });
    return () => {
      cancelStep();
      channel?.discard();
    };
  }

  #makePort(end: End, owner: PeerPortOwner, { handshakeMsMax }: LinkTiming): PeerPort {
    const accept = (channel: SimulatedChannel): void => {
      const admit = end.process.startTimer(handshakeMsMax, () => channel.discard());
      receiveHello(channel, owner, channel.remoteIp, admit);
    };
    return {
      listen: (_host, port, done) => {
        this.#ports.set(end.ip, { end, accept });
        done(undefined, port);
      },
      close: (done) => {
        this.#ports.delete(end.ip);
        for (const channel of this.channels) if (channel.process === end.process) channel.discard();
        done();
      },
    };
  }
}
