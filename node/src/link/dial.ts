/**
 * One attempt to connect to a peer. Name resolution, TCP, TLS, the upgrade, the hello and the proofs share
 * one timeout. So does the second connection of an attempt that falls back to plaintext.
 */
import assert from 'node:assert/strict';
import { isIPv6 } from 'node:net';
import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';

import { type ClientOptions, WebSocket } from 'ws';

import type { Secret } from '../auth/secret.ts';
import type { Tls } from '../../lib/tls/tls.ts';
import { receiveFirstFrame, receiveProofs } from './handshake-frames.ts';
import type { FirstFrameOutcome } from './handshake-frames.ts';
import { encodeHello, mismatchOf } from './hello.ts';
import type { Hello } from './hello.ts';
import { channelOf, encodeProofs, secretsProven } from './secret-challenge.ts';
import type { Transcript } from './secret-challenge.ts';
import { resolveHost } from '../../lib/net/resolve-host.ts';
import { FALLBACK_HEADER, PEER_PATH, WEB_SOCKET_OPTIONS, discard, zeroMask } from './web-socket-options.ts';

export interface DialTarget {
  readonly host: string;
  readonly port: number;
  /** If it is set, `host` is not resolved, and only names the expected certificate. */
  readonly ip?: string | undefined;
  /** The number of the attempt. If the name has several addresses, each attempt uses the next one. */
  readonly attempt: number;
  readonly timeoutMs: number;
  /** Undefined if this replica does not use TLS. */
  readonly tls: Pick<Tls, 'dialOptions' | 'allowsPlaintext'> | undefined;
  /** Both ends must prove that they know one of these secrets. If it is empty, no proof is exchanged. */
  readonly secrets: readonly Secret[];
}

export type Dialled =
  /** The peer did not answer, or not in time. */
  | { readonly kind: 'failed'; readonly reason: string }
  /**
   * The peer's first frame. The connection is open and has no listeners, and the callee takes ownership of
   * it.
   */
  | {
      readonly kind: 'answered';
      readonly answer: Answer;
      readonly webSocket: WebSocket;
      readonly socket: Socket;
      /** The secrets that the peer has proven it knows. */
      readonly secrets: readonly Secret[];
    };

export const WRONG_SECRET = {
  kind: 'invalid',
  reason: 'the two replicas have different cluster secrets: give both the same --cluster-secret-file',
} as const;

export type Answer = Exclude<FirstFrameOutcome, { readonly kind: 'failed' }>;

/**
 * Calls `done` once, asynchronously. The returned function cancels the attempt. `hello` is called when the
 * connection is open.
 */
export function dial(target: DialTarget, hello: () => Hello, done: (dialled: Dialled) => void): () => void {
  const attempt = new Attempt(target, hello, done);
  attempt.start();
  return () => {
    attempt.abandon();
  };
}

class Attempt {
  readonly #target: DialTarget;
  readonly #hello: () => Hello;
  readonly #done: (dialled: Dialled) => void;
  #timer: NodeJS.Timeout | undefined;
  #cancelResolving: (() => void) | undefined;
  #webSocket: WebSocket | undefined;
  #socket: Socket | undefined;
  #settled = false;

  constructor(target: DialTarget, hello: () => Hello, done: (dialled: Dialled) => void) {
    this.#target = target;
    this.#hello = hello;
    this.#done = done;
  }

  start(): void {
    const { host, ip, timeoutMs } = this.#target;
    this.#timer = setTimeout(() => {
      this.#fail(`no hello within ${timeoutMs} ms`);
    }, timeoutMs);
    this.#cancelResolving = resolveHost(ip ?? host, (error, addresses) => {
      const address = addresses[this.#target.attempt % addresses.length];
      if (address === undefined) this.#fail(error?.message ?? `${host} has no address`);
      else this.#connect(address);
    });
  }

  abandon(): void {
    this.#settled = true;
    this.#tearDown();
  }

  #connect(address: string): void {
    const { host, port, tls } = this.#target;
    const location = `${isIPv6(address) ? `[${address}]` : address}:${port}${PEER_PATH}`;
    const fail = (reason: string): void => this.#fail(this.#withHint(reason));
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
      this.#open(`ws://${location}`, { headers: { [FALLBACK_HEADER]: 'true' } }, (plainReason) =>
        this.#fail(`${reason}; without TLS: ${plainReason}`),
      );
    });
  }

  /** Calls `onFailed` if the connection ends before the peer's first frame. */
  #open(url: string, options: ClientOptions | ConnectionOptions, onFailed: (reason: string) => void): void {
    const webSocket = new WebSocket(url, {
      ...WEB_SOCKET_OPTIONS,
      ...options,
      generateMask: zeroMask,
    });
    let hello: Hello;
    let sent: string;
    this.#webSocket = webSocket;
    webSocket.once('upgrade', (response) => {
      this.#socket = response.socket;
      response.socket.setNoDelay(true);
    });
    webSocket.once('open', () => {
      hello = this.#hello();
      sent = encodeHello(hello);
      webSocket.send(sent);
    });
    receiveFirstFrame(webSocket, (outcome) => {
      if (this.#settled) return;
      if (outcome.kind === 'failed') return onFailed(outcome.reason);
      if (outcome.kind !== 'hello') return this.#answered(webSocket, outcome, []);
      const mismatch = mismatchOf(hello, outcome.hello);
      if (mismatch !== undefined) {
        this.#answered(webSocket, { kind: 'invalid', reason: mismatch }, []);
      } else if (hello.nonce === undefined) {
        this.#answered(webSocket, outcome, []);
      } else this.#prove(webSocket, outcome, sent);
    });
  }

  /** The peer sends its proof first, so that an unknown program at that address gets no proof to analyse. */
  #prove(webSocket: WebSocket, answer: Extract<Answer, { readonly kind: 'hello' }>, sent: string): void {
    const { secrets } = this.#target;
    receiveProofs(webSocket, (outcome) => {
      if (this.#settled) return;
      if (outcome.kind === 'failed') return this.#fail(outcome.reason);
      if (outcome.kind !== 'proofs') return this.#answered(webSocket, outcome, []);
      const channel = channelOf(this.#openSocket());
      const transcript: Transcript = { dialler: sent, acceptor: answer.text, channel };
      const proven = secretsProven(secrets, 'acceptor', transcript, outcome.proofs);
      if (proven.length === 0) return this.#answered(webSocket, WRONG_SECRET, []);
      webSocket.send(encodeProofs(secrets, 'dialler', transcript));
      this.#answered(webSocket, answer, proven);
    });
  }

  #answered(webSocket: WebSocket, answer: Answer, secrets: readonly Secret[]): void {
    this.#settle({ kind: 'answered', answer, webSocket, socket: this.#openSocket(), secrets });
  }

  #openSocket(): Socket {
    assert.ok(this.#socket !== undefined, 'a frame comes after the upgrade');
    return this.#socket;
  }

  /** Adds the likely cause when a connection closes before its hello. */
  #withHint(reason: string): string {
    if (this.#target.tls?.allowsPlaintext === true)
      return `${reason} (check that both replicas trust each other's certificates)`;
    if (this.#target.tls !== undefined)
      return `${reason} (check that the other replica uses TLS, too, and that both trust each other's certificates)`;
    return reason.endsWith('400')
      ? `${reason} (the other replica may require TLS: see --tls-cert-file)`
      : reason;
  }

  #fail(reason: string): void {
    if (this.#settled) return;
    this.#tearDown();
    this.#settle({ kind: 'failed', reason });
  }

  #settle(dialled: Dialled): void {
    this.#settled = true;
    clearTimeout(this.#timer);
    this.#done(dialled);
  }

  #tearDown(): void {
    clearTimeout(this.#timer);
    this.#cancelResolving?.();
    if (this.#webSocket !== undefined) discard(this.#webSocket);
  }
}
