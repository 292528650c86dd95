/** A TCP proxy that behaves like the network between two regions: it delays all data, and can fail. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

/** `reset` closes connections. `silent` leaves them open and never delivers their data. */
export type LinkOutage = 'reset' | 'silent';

const HOST = '127.0.0.1';
/** The data in flight in one direction of a connection. This is the largest TCP window of Linux. */
const WINDOW_BYTES = 6 * 1024 * 1024;

export class DistantLink {
  /** A change applies to the data that is sent from then on. */
  roundTripMs: number;
  /** Called with the size of each piece of a response, before it is forwarded. */
  onResponse: (bytes: number) => void = () => undefined;
  readonly #servers: readonly Server[];
  readonly #sockets = new Set<Socket>();
  readonly #silenced = new WeakSet<Socket>();
  #outage: LinkOutage | undefined;

  /** Opens one port for each of the given ports of this machine. */
  static async open(targets: readonly number[], roundTripMs = 0): Promise<DistantLink> {
    const link = new DistantLink(targets, roundTripMs);
    await Promise.all(link.#servers.map((server) => once(server.listen(0, HOST), 'listening')));
    return link;
  }

  private constructor(targets: readonly number[], roundTripMs: number) {
    this.roundTripMs = roundTripMs;
    this.#servers = targets.map((target) =>
      createServer({ noDelay: true }, (client) => this.#accept(client, target)),
    );
  }

  get ports(): number[] {
    return this.#servers.map((server) => (server.address() as AddressInfo).port);
  }

  /** The ports in the syntax of `--endpoints`. */
  get endpoints(): string {
    return this.ports.map((port) => `${HOST}:${port}`).join(',');
  }

  cut(outage: LinkOutage = 'reset'): void {
    this.#outage = outage;
    for (const socket of this.#sockets) this.#break(socket);
  }

  /** New connections work again. Those that existed during the outage do not recover. */
  restore(): void {
    this.#outage = undefined;
  }

  close(): void {
    this.cut('reset');
    for (const server of this.#servers) server.close();
  }

  #accept(client: Socket, port: number): void {
    this.#track(client);
    if (this.#outage !== undefined) return this.#break(client);
    const server = connect({ host: HOST, port, noDelay: true });
    this.#track(server);
    server.on('data', ({ length }) => this.onResponse(length));
    // A real client could send nothing until the TCP handshake has taken one round trip.
    this.#forward(client, server, performance.now() + this.roundTripMs);
    this.#forward(server, client, 0);
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    // The 'close' event follows an error, and is passed on to the other side.
    socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket));
  }

  #break(socket: Socket): void {
    if (this.#outage === 'reset') socket.destroy();
    else this.#silenced.add(socket.resume());
  }

  #forward(from: Socket, to: Socket, establishedMs: number): void {
    const queue: { readonly dueMs: number; readonly deliver: () => void }[] = [];
    let bytesInFlight = 0;
    const deliverDue = (): void => {
      for (let next = queue[0]; next !== undefined; next = queue[0]) {
        const waitMs = next.dueMs - performance.now();
        if (waitMs > 0) return void setTimeout(deliverDue, Math.ceil(waitMs));
        queue.shift();
        if (!this.#silenced.has(to)) next.deliver();
      }
    };
    const send = (deliver: () => void): void => {
      const dueMs = Math.max(performance.now(), establishedMs) + this.roundTripMs / 2;
      if (queue.push({ dueMs, deliver }) === 1) deliverDue();
    };
    from.on('data', (chunk) => {
      bytesInFlight += chunk.length;
      if (bytesInFlight > WINDOW_BYTES) from.pause();
      send(() =>
        to.write(chunk, () => {
          bytesInFlight -= chunk.length;
          if (bytesInFlight <= WINDOW_BYTES) from.resume();
        }),
      );
    });
    from.on('close', () => send(() => to.destroySoon()));
  }
}
