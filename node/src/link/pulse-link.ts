/**
 * The two pulse connections that belong to one consensus connection, one for each direction. The liveness
 * thread writes to the outgoing one, and the main thread reads the incoming one.
 *
 * Each end sends a random ticket over the consensus connection, and admits the pulse connection that presents
 * it. The liveness thread therefore needs neither the cluster secret nor a handshake.
 */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import type { Socket } from 'node:net';

import type { LivenessThread } from './liveness/liveness-thread.ts';
import { type Pulse, PULSE_ACCEPTED, PULSE_KEEP_ALIVE_MS, pulseReader } from './liveness/pulse-format.ts';
import type { Tls } from '../../lib/tls/tls.ts';
import { TICKET_BYTES } from './connection.ts';
import type { LinkTiming } from './link-timing.ts';
import { nextRoute } from './location.ts';
import { Redial } from './redial.ts';
import type { Transport } from './transport.ts';
import { hostAndPort } from '../../lib/addresses.ts';

export type PulseDialler = Pick<LivenessThread, 'connect'>;

export interface PulseLinkOptions {
  readonly dialler: PulseDialler;
  readonly timing: LinkTiming;
  readonly random: () => number;
  readonly transport: Pick<Transport, 'clock' | 'resolve'>;
  readonly tls: Tls | undefined;
  /** Returns the address that the peer has reported. */
  readonly peerIp?: () => string | undefined;
  readonly onPulse: (pulse: Pulse) => void;
  /** Called when attempts to open the outgoing connection fail repeatedly. */
  readonly onUnreachable: (where: string, reason: string) => void;
}

interface Target {
  readonly host: string;
  readonly peerPort: number;
}

/**
 * The first failures are not reported. A peer that stops also closes this connection, and the loss of its
 * link is already reported.
 */
const UNREPORTED_FAILURES = 3;

export class PulseLink {
  readonly ticket = randomBytes(TICKET_BYTES);
  readonly #options: PulseLinkOptions;
  readonly #redial: Redial;
  #target: Target | undefined;
  #peerTicket: string | undefined;
  #incoming: Socket | undefined;

  constructor(options: PulseLinkOptions) {
    this.#options = options;
    this.#redial = new Redial((failures) => this.#attempt(failures), options);
  }

  /** An open connection stays open. */
  setTarget(target: Target): void {
    this.#target = target;
    this.#scheduleDial();
  }

  setPeerTicket(ticket: Buffer): void {
    this.#peerTicket = ticket.toString('hex');
    this.#scheduleDial();
  }

  hasIssued(ticket: string): boolean {
    const given = Buffer.from(ticket, 'hex');
    return given.length === TICKET_BYTES && timingSafeEqual(given, this.ticket);
  }

  /** Takes the connection that has presented the ticket. `head` has the bytes that followed its request. */
  accept(socket: Socket, head: Buffer): void {
    this.#incoming?.destroy();
    this.#incoming = socket;
    const read = pulseReader(this.#options.onPulse);
    // The peer opens a new connection when it finds this one closed.
    socket.on('error', () => socket.destroy());
    socket.on('end', () => socket.destroy());
    socket.on('data', read);
    socket.setKeepAlive(true, PULSE_KEEP_ALIVE_MS).write(PULSE_ACCEPTED);
    read(head);
  }

  close(): void {
    this.#redial.stop();
    this.#incoming?.destroy();
  }

  #scheduleDial(): void {
    if (this.#target !== undefined && this.#peerTicket !== undefined) this.#redial.begin(0);
  }

  /** An attempt lasts as long as its connection. */
  #attempt(failures: number): () => void {
    const { dialler, transport, tls, peerIp, onUnreachable } = this.#options;
    const [target, ticket] = [this.#target, this.#peerTicket];
    if (target === undefined || ticket === undefined)
      throw new Error('a pulse connection is dialled only with an address and a ticket');
    const { host, peerPort: port } = target;
    const sinceMs = transport.clock.nowMs();
    const ended = (reason: string): void => {
      if (failures >= UNREPORTED_FAILURES) onUnreachable(hostAndPort(host, port), reason);
      this.#redial.succeeded();
      this.#redial.lost(transport.clock.nowMs() - sinceMs);
      this.#scheduleDial();
    };
    const { ip, attempt } = nextRoute(failures, peerIp?.());
    let abandon = transport.resolve(ip ?? host, (error, addresses) => {
      const address = addresses[attempt % addresses.length];
      if (address === undefined) ended(error?.message ?? `${host} has no address`);
      else abandon = dialler.connect({ address, port, tls: tls?.dialOptions(host), ticket }, ended);
    });
    return () => abandon();
  }
}
