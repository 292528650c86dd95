/** A channel on a real socket. */
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { RawData, WebSocket } from 'ws';
import { unmappedAddress } from '../../lib/addresses.ts';
import type { Tls } from '../../lib/tls/tls.ts';
import { FrameReceiver } from './frame-receiver.ts';
import { FrameSender } from './frame-sender.ts';
import { encodeRefusal, type Refusal } from './hello.ts';
import type { Channel, ChannelListener, FrameOutput, HandshakeInput } from './transport.ts';

/** A channel binding in the style of RFC 9266, with a label specific to this protocol. */
const BINDING_LABEL = 'EXPORTER-paxoskv-peer';
const BINDING_BYTES = 32;
/** The close codes of RFC 6455 for data of a type that this end cannot accept, and for a policy violation. */
const CLOSE_UNSUPPORTED = 1003;
const CLOSE_REFUSED = 1008;
/** Time for a refusal to reach the other side before its socket is destroyed. */
const REFUSAL_MS_MAX = 1_000;

type Origin = { readonly isDialled: false } | { readonly isDialled: true; readonly tls: Tls | undefined };

export class WebSocketChannel implements Channel {
  readonly #webSocket: WebSocket;
  readonly #socket: Socket;
  readonly #origin: Origin;

  constructor(webSocket: WebSocket, socket: Socket, origin: Origin) {
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.#origin = origin;
    // Without a listener, `ws` would throw the error.
    webSocket.on('error', () => webSocket.terminate());
  }

  get isOpen(): boolean {
    return this.#webSocket.readyState === this.#webSocket.OPEN;
  }

  get isEncrypted(): boolean {
    return this.#socket instanceof TLSSocket;
  }

  get localIp(): string {
    return unmappedAddress(this.#socket.localAddress ?? '');
  }

  get remoteIp(): string {
    return unmappedAddress(this.#socket.remoteAddress ?? '');
  }

  get bytesRead(): number {
    return this.#socket.bytesRead;
  }

  get queuedBytes(): number {
    return this.#webSocket.bufferedAmount;
  }

  binding(): Uint8Array {
    return this.#socket instanceof TLSSocket
      ? this.#socket.exportKeyingMaterial(BINDING_BYTES, BINDING_LABEL, Buffer.alloc(0))
      : new Uint8Array(0);
  }

  sendText(text: string): void {
    this.#webSocket.send(text);
  }

  receiveNext(done: (input: HandshakeInput) => void): void {
    const webSocket = this.#webSocket;
    const settle = (input: HandshakeInput): void => {
      webSocket.off('message', onMessage).off('error', onError).off('close', onClose);
      done(input);
    };
    // With the default `binaryType`, `ws` always passes a Buffer.
    const onMessage = (data: RawData, isBinary: boolean): void =>
      settle({ kind: 'message', bytes: data as Buffer, isBinary });
    const onError = (error: Error): void => settle({ kind: 'ended', error: errorText(error) });
    const onClose = (): void => settle({ kind: 'ended' });
    webSocket.on('message', onMessage).on('error', onError).on('close', onClose);
  }

  establish(listener: ChannelListener): FrameOutput {
    const [webSocket, socket, origin] = [this.#webSocket, this.#socket, this.#origin];
    const sender = new FrameSender(webSocket, socket, origin.isDialled);
    new FrameReceiver(webSocket, socket, origin.isDialled, (frame) => listener.message(frame, true)).start();
    webSocket.on('message', (data, isBinary) => listener.message(data as Buffer, isBinary));
    webSocket.on('pong', (data) => listener.pong(data));
    webSocket.on('error', (error) => listener.ended(error.message));
    webSocket.on('close', () => listener.ended('the connection was closed'));
    // A killed process sends FIN or RST at once. `ws` would first finish writing, and delay an election.
    socket.on('error', (error) => listener.ended(error.message));
    socket.on('end', () => listener.ended('the peer closed the connection'));
    // The peer port has counted the connections that it accepted.
    if (origin.isDialled && !this.isEncrypted) origin.tls?.plaintext?.add('peer', socket);
    return sender;
  }

  ping(data: Buffer): void {
    this.#webSocket.ping(data);
  }

  pong(data: string | Buffer): void {
    this.#webSocket.pong(data);
  }

  refuse(refusal: Refusal): void {
    const timer = setTimeout(() => this.discard(), REFUSAL_MS_MAX);
    this.#webSocket.once('close', () => clearTimeout(timer));
    // A close reason is limited to 123 bytes, so a text frame carries it.
    this.#webSocket.send(encodeRefusal(refusal));
    this.#webSocket.close(CLOSE_REFUSED);
  }

  discard(violation?: string): void {
    // The close frame enters the kernel's buffer at once, so it is sent before the socket is destroyed.
    if (violation !== undefined) this.#webSocket.close(CLOSE_UNSUPPORTED, violation);
    this.#webSocket.terminate();
  }
}

/** OpenSSL's messages mostly name its own source files, so only their `reason` is useful. */
export function errorText(error: Error): string {
  return 'reason' in error && typeof error.reason === 'string' ? `TLS: ${error.reason}` : error.message;
}
