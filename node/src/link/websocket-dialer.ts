/** Opens a WebSocket to a peer: TCP, TLS and the upgrade. It falls back to plaintext if that is allowed. */
import assert from 'node:assert/strict';
import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { type ClientOptions, WebSocket } from 'ws';
import { hostAndPort } from '../../lib/addresses.ts';
import type { Tls } from '../../lib/tls/tls.ts';
import type { Cancel, DialHandlers, Route } from './transport.ts';
import { FALLBACK_HEADER, PEER_PATH, WEB_SOCKET_OPTIONS, zeroMask } from './web-socket-options.ts';
import { errorText, WebSocketChannel } from './websocket-channel.ts';

/** See `Transport.dial`. `tls` is undefined if this replica does not use TLS. */
export function dialWebSocket(route: Route, tls: Tls | undefined, handlers: DialHandlers): Cancel {
  const dialer = new WebSocketDialer(tls, handlers);
  dialer.start(route);
  return () => dialer.cancel();
}

class WebSocketDialer {
  readonly #tls: Tls | undefined;
  readonly #handlers: DialHandlers;
  #webSocket: WebSocket | undefined;
  #isCancelled = false;
  #explain = (reason: string): string => this.#withHint(reason);

  constructor(tls: Tls | undefined, handlers: DialHandlers) {
    this.#tls = tls;
    this.#handlers = handlers;
  }

  start({ address, port, host }: Route): void {
    const tls = this.#tls;
    const location = `${hostAndPort(address, port)}${PEER_PATH}`;
    const fail = (reason: string): void => this.#handlers.failed(this.#explain(reason));
    if (tls === undefined) return this.#open(`ws://${location}`, {}, fail);
    // A peer port without TLS closes the connection during the handshake. A certificate that this end rejects
    // causes another error, and a peer that rejects this end's certificate closes after the handshake.
    let isHandshakeDone = false;
    let lacksTls = false;
    const finishRequest: ClientOptions['finishRequest'] = (request) => {
      request.once('socket', (socket) => socket.once('secureConnect', () => (isHandshakeDone = true)));
      request.prependOnceListener('error', ({ code }: NodeJS.ErrnoException) => {
        lacksTls = code === 'ECONNRESET' && !isHandshakeDone;
      });
      request.end();
    };
    this.#open(`wss://${location}`, { ...tls.dialOptions(host), finishRequest }, (reason) => {
      if (!lacksTls || !tls.allowsPlaintext) return fail(reason);
      this.#explain = (plainReason) => `${reason}; without TLS: ${plainReason}`;
      this.#open(`ws://${location}`, { headers: { [FALLBACK_HEADER]: 'true' } }, fail);
    });
  }

  cancel(): void {
    this.#isCancelled = true;
    this.#webSocket?.terminate();
  }

  #open(url: string, options: ClientOptions | ConnectionOptions, onFailed: (reason: string) => void): void {
    const webSocket = new WebSocket(url, { ...WEB_SOCKET_OPTIONS, ...options, generateMask: zeroMask });
    this.#webSocket = webSocket;
    let socket: Socket | undefined;
    let isSettled = false;
    webSocket.on('error', (error) => {
      if (isSettled || this.#isCancelled) return;
      isSettled = true;
      onFailed(errorText(error));
    });
    webSocket.once('upgrade', (response) => (socket = response.socket.setNoDelay(true)));
    webSocket.once('open', () => {
      assert.ok(socket !== undefined, 'a WebSocket opens after the upgrade');
      isSettled = true;
      const channel = new WebSocketChannel(webSocket, socket, { isDialled: true, tls: this.#tls });
      this.#handlers.opened(channel, this.#explain);
    });
  }

  /** Adds the likely cause when a connection closes before its hello. */
  #withHint(reason: string): string {
    if (this.#tls?.allowsPlaintext === true)
      return `${reason} (check that both replicas trust each other's certificates)`;
    if (this.#tls !== undefined)
      return `${reason} (check that the other replica uses TLS, too, and that both trust each other's certificates)`;
    return reason.endsWith('400')
      ? `${reason} (the other replica may require TLS: see --tls-cert-file)`
      : reason;
  }
}
