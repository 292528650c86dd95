/**
 * What the links need from the outside world: a clock, a resolver, a dialer and a port. `system-transport.ts`
 * has the real ones, and the simulator has its own.
 */
import type { Socket } from 'node:net';
import type { Resolved } from '../../lib/net/resolve-host.ts';
import type { Hello, Refusal } from './hello.ts';
import type { LinkTiming } from './link-timing.ts';

export type Cancel = () => void;

export interface LinkClock {
  /** Returns the time of a monotonic clock. */
  nowMs(): number;
  /** Returns the Unix time. */
  clockMs(): number;
  after(delayMs: number, run: () => void): Cancel;
  /** Calls `run` as soon as the caller has returned to the event loop. */
  defer(run: () => void): void;
}

export interface Transport {
  readonly clock: LinkClock;
  /** Calls `done` once, asynchronously. */
  resolve(host: string, done: Resolved): Cancel;
  /** Calls one of the handlers, asynchronously. Cancelling also closes a channel that has been opened. */
  dial(route: Route, handlers: DialHandlers): Cancel;
  makePort(owner: PeerPortOwner, timing: LinkTiming): PeerPort;
}

export interface Route {
  readonly address: string;
  readonly port: number;
  /** The name that the peer's certificate must have. */
  readonly host: string;
}

export interface DialHandlers {
  /** `explain` adds the likely cause to the reason why the channel has ended before the peer's first frame. */
  opened(channel: Channel, explain: (reason: string) => string): void;
  failed(reason: string): void;
}

export interface PeerPort {
  /** Calls `done` with the bound port, which differs from `port` if that is 0. */
  listen(host: string, port: number, done: (error: Error | undefined, port: number) => void): void;
  /** Closes every incoming connection, and calls `done` when the port is free. */
  close(done: () => void): void;
}

export interface ReceivedHello {
  readonly hello: Hello;
  /** The hello exactly as it was received. */
  readonly text: string;
}

export interface PeerPortOwner {
  /**
   * Called with a valid hello. `admit` lifts the time and byte limits. Without it the connection is closed
   * soon.
   */
  helloReceived(received: ReceivedHello, channel: Channel, admit: () => void): void;
  /** Takes a pulse connection. Returns false if no open link has issued the ticket. */
  acceptPulses(ticket: string, socket: Socket, head: Buffer): boolean;
  /** `from` is the remote address, for the log. */
  refused(from: string, reason: string): void;
  failed(error: Error): void;
}

/** The next message of a handshake. `error` is absent if the peer has closed the connection. */
export type HandshakeInput =
  | { readonly kind: 'message'; readonly bytes: Buffer; readonly isBinary: boolean }
  | { readonly kind: 'ended'; readonly error?: string };

export interface ChannelListener {
  /** The callee takes ownership of the bytes. */
  message(bytes: Buffer, isBinary: boolean): void;
  pong(data: Buffer): void;
  /** It may be called more than once. */
  ended(reason: string): void;
}

/** One open WebSocket. A message that arrives while nobody waits for it is dropped. */
export interface Channel {
  readonly isOpen: boolean;
  readonly isEncrypted: boolean;
  readonly localIp: string;
  readonly remoteIp: string;
  readonly bytesRead: number;
  readonly queuedBytes: number;
  /** Derives a value that only the two ends of a TLS connection know. It is empty without TLS. */
  binding(): Uint8Array;
  sendText(text: string): void;
  /** Calls `done` once, in the turn in which the input arrives. */
  receiveNext(done: (input: HandshakeInput) => void): void;
  /** Ends the handshake. The listener gets all further input. */
  establish(listener: ChannelListener): FrameOutput;
  /** The peer answers with a pong that has the same data. */
  ping(data: Buffer): void;
  pong(data: string | Buffer): void;
  /** Sends the reason, and then closes the connection. */
  refuse(refusal: Refusal): void;
  /** Closes the connection at once. `violation` is sent as the reason, if the kernel takes it. */
  discard(violation?: string): void;
}

export interface FrameOutput {
  /** Sends one binary frame that consists of `parts`. For `sent`, see `Links.sendBulk`. */
  send(parts: readonly Uint8Array[], sent?: () => void): void;
  flush(): void;
}
