/**
 * Answers probes while the main thread is busy. Both threads hold the listening socket of the admin port, but
 * this one accepts connections only while it is active. It cannot know what a connection asks for before it
 * has accepted it, so it relays all other requests to the main thread, where they wait for their turn.
 */
import { createServer, type Socket } from 'node:net';
import type { SecureContext, SecureContextOptions } from 'node:tls';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { type AcceptControl, acceptControlOf } from '../../../lib/net/socket-handles.ts';
import { PortStream } from './port-stream.ts';
import type { ProbeAnswers, RelayedClient } from './thread-protocol.ts';

/** The time that a client has to begin its request, and to read the answer to a probe. */
const CLIENT_MS_MAX = 10_000;
/** Connections that may be accepted beyond the limit of relayed ones, so that probes still get through. */
const UNRELAYED_MAX = 16;

const REQUEST_LINE = /^GET (\S+) HTTP\/1\.[01]\r\n/;
/** The first byte of a TLS connection. */
const TLS_HANDSHAKE = 22;
/** A client that tries TLS first must learn that the port has none without waiting for the main thread. */
const NO_TLS = 'HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\nConnection: close\r\n\r\n';

type Relay = (port: MessagePort, client: RelayedClient) => void;

export class ProbeResponder {
  readonly #relay: Relay;
  #handles: readonly AcceptControl[] = [];
  #answers: ProbeAnswers | undefined;
  #secureContext: SecureContext | undefined;
  #isActive = false;
  #relayed = 0;
  #relayedMax = 0;

  constructor(relay: Relay) {
    this.#relay = relay;
  }

  sharePort(descriptors: readonly number[], connectionsMax: number): void {
    this.#relayedMax = connectionsMax;
    this.#handles = descriptors.flatMap((descriptor) => this.#share(descriptor) ?? []);
  }

  #share(descriptor: number): AcceptControl | undefined {
    // Relayed connections have no idle timeout, so TCP must detect clients that are gone.
    const options = { noDelay: true, keepAlive: true, keepAliveInitialDelay: CLIENT_MS_MAX };
    const server = createServer(options, (socket) => this.#accept(socket));
    server.maxConnections = this.#relayedMax + UNRELAYED_MAX;
    // A connection could not be accepted. The main thread reports the cause when it gets the same error.
    server.on('error', () => this.setActive(false));
    server.listen({ fd: descriptor });
    const handle = acceptControlOf(server);
    // Stopping has an effect only after a start.
    handle?.readStart();
    handle?.readStop();
    return handle;
  }

  setAnswers(answers: ProbeAnswers): void {
    this.#answers = answers;
    this.#secureContext = undefined;
  }

  setActive(isActive: boolean): void {
    if (this.#handles.length === 0 || this.#answers === undefined || isActive === this.#isActive) return;
    this.#isActive = isActive;
    for (const handle of this.#handles) {
      if (isActive) handle.readStart();
      else handle.readStop();
    }
  }

  #accept(socket: Socket): void {
    const timer = setTimeout(() => socket.destroy(), CLIENT_MS_MAX);
    socket.on('error', () => socket.destroy());
    socket.once('close', () => clearTimeout(timer));
    const { tls, allowsPlaintext = false } = this.#answers ?? {};
    if (tls !== undefined && !allowsPlaintext) return this.#serve(this.#decrypted(socket, tls), timer);
    socket.once('readable', () => {
      const bytes = socket.read() as Buffer | null;
      if (bytes === null) return void socket.destroy();
      socket.unshift(bytes);
      if (bytes[0] !== TLS_HANDSHAKE) this.#serve(socket, timer);
      else if (tls !== undefined) this.#serve(this.#decrypted(socket, tls), timer);
      else socket.end(NO_TLS).on('data', () => undefined);
    });
  }

  #serve(socket: Socket, timer: NodeJS.Timeout): void {
    socket.once('data', (chunk: Buffer) => {
      const target = REQUEST_LINE.exec(chunk.toString('latin1'))?.[1] ?? '';
      const response = this.#answers?.responses.get(target);
      if (response !== undefined) return void socket.end(response);
      clearTimeout(timer);
      if (this.#relayed < this.#relayedMax) this.#relayConnection(socket, chunk);
      else socket.destroy();
    });
  }

  #decrypted(socket: Socket, options: SecureContextOptions): Socket {
    const { createSecureContext, TLSSocket } = process.getBuiltinModule('node:tls');
    this.#secureContext ??= createSecureContext(options);
    const decrypted = new TLSSocket(socket, { isServer: true, secureContext: this.#secureContext });
    return decrypted.on('error', () => decrypted.destroy());
  }

  #relayConnection(socket: Socket, firstChunk: Buffer): void {
    const { port1, port2 } = new MessageChannel();
    const stream = new PortStream(port1);
    this.#relayed += 1;
    port1.once('close', () => {
      this.#relayed -= 1;
    });
    stream.on('error', () => socket.destroy());
    stream.once('close', () => socket.destroySoon());
    socket.once('close', () => stream.destroy());
    stream.write(firstChunk);
    socket.pipe(stream).pipe(socket);
    this.#relay(port2, { remoteAddress: socket.remoteAddress, encrypted: 'encrypted' in socket });
  }
}
