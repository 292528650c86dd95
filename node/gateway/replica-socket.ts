/** One connection to a replica: the handshake, and then the frames of a link. */
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely, type ConnectionOptions } from 'node:tls';
import { hostAndPort } from '../lib/addresses.ts';
import { ReplicaFrameReader } from '../lib/gateway-protocol/frame-reader.ts';
import { GatewayFrameWriter } from '../lib/gateway-protocol/frame-writer.ts';
import { encodeLinkRequest, LINK_ACCEPTED, type LinkRequest } from '../lib/gateway-protocol/handshake.ts';
import { DirectWriter } from '../lib/net/direct-writer.ts';
import { readWithSharedBuffer } from '../lib/net/shared-read-buffer.ts';
import type { SocketBuffers } from '../lib/net/socket-buffers.ts';
import type { LinkSocket } from './core/gateway-io.ts';
import type { Gateway } from './core/gateway.ts';
import type { Link } from './core/link.ts';
import type { Target } from './discovery.ts';
import type { PauseGuard } from './pause-guard.ts';

/** This allows for one lost SYN packet. A new attempt is quicker than further retransmissions. */
const HANDSHAKE_MS_MAX = 3_000;
/** No reply to `PXKV.LINK` is longer. */
const ANSWER_BYTES_MAX = 1024;
/** The frames of one write. With one more payload, they still fit in the buffer of `DirectWriter`. */
const BATCH_BYTES_MAX = 128 * 1024;

export interface ReplicaSocketOptions {
  readonly gateway: Gateway;
  readonly target: Target;
  readonly request: LinkRequest;
  readonly tls: ConnectionOptions | undefined;
  readonly buffers: SocketBuffers;
  readonly pauses: PauseGuard;
  /** Called once. `mayLackTls` is true if the replica accepted the connection but showed no certificate. */
  readonly onClosed: (reason: string, mayLackTls: boolean) => void;
}

export class ReplicaSocket implements LinkSocket {
  readonly address: string;
  readonly isEndpoint: boolean;
  readonly frames: GatewayFrameWriter = new GatewayFrameWriter(() => setImmediate(() => this.#flush()));
  readonly #options: ReplicaSocketOptions;
  readonly #socket: Socket;
  readonly #handshakeTimer: NodeJS.Timeout;
  #writer: DirectWriter | undefined;
  #reader: ReplicaFrameReader | undefined;
  #link: Link | undefined;
  #answer = '';
  #hasAskedForLocations = false;
  #closeReason: string | undefined;

  constructor(options: ReplicaSocketOptions) {
    const { target, tls } = options;
    this.#options = options;
    this.address = hostAndPort(target.ip, target.port);
    this.isEndpoint = target.isEndpoint;
    const to = { host: target.ip, port: target.port };
    const secure = tls && connectSecurely({ ...tls, ...to });
    this.#socket = (secure ?? connect(to)).setNoDelay(true);
    options.buffers.addLink(this.#socket);
    this.#handshakeTimer = setTimeout(
      () => this.close(`it did not answer within ${HANDSHAKE_MS_MAX} ms`),
      HANDSHAKE_MS_MAX,
    );
    let isConnected = false;
    this.#socket
      .once('connect', () => (isConnected = true))
      .once(secure === undefined ? 'connect' : 'secureConnect', () => this.#requestLink())
      .on('drain', () => this.#link?.writable())
      .on('error', (error: Error & { readonly reason?: string }) => this.close(error.reason ?? error.message))
      .once('end', () => this.close('it closed the connection'))
      .once('close', () => {
        const reason = this.#closeReason ?? 'it closed the connection';
        clearTimeout(this.#handshakeTimer);
        options.onClosed(reason, isConnected && secure?.authorized === false && !secure.authorizationError);
        this.#link?.closed(reason);
      });
  }

  /** Undefined until the replica has accepted the link. */
  get link(): Link | undefined {
    return this.#link;
  }

  get isCongested(): boolean {
    return this.frames.pendingBytes >= BATCH_BYTES_MAX || this.#socket.writableNeedDrain;
  }

  close(reason: string): void {
    this.#closeReason ??= reason;
    this.#reader?.stop();
    this.#socket.destroy();
  }

  /** Sends the remaining frames, and then closes the connection. */
  end(): void {
    if (this.#link === undefined) return this.close('the gateway is stopping');
    this.#flush();
    this.#socket.end();
  }

  #requestLink(): void {
    const receive = (chunk: Buffer): void => {
      if (!this.#socket.destroyed) this.#receive(chunk);
    };
    readWithSharedBuffer(this.#socket, (chunk) => this.#options.pauses.pass(chunk, receive));
    this.#writer = new DirectWriter(this.#socket);
    this.#writer.write(encodeLinkRequest(this.#options.request));
  }

  #receive(chunk: Buffer): void {
    if (this.#reader === undefined) return this.#receiveAnswer(chunk);
    const problem = this.#reader.feed(chunk);
    if (problem !== undefined) this.close(`it violated the protocol: ${problem}`);
    else if (!this.#hasAskedForLocations && this.#link?.lastStatus !== undefined) {
      this.#hasAskedForLocations = true;
      this.frames.locate(this.#options.target);
    }
  }

  #receiveAnswer(chunk: Buffer): void {
    const lineBytes = chunk.indexOf('\n') + 1;
    this.#answer += chunk.latin1Slice(0, lineBytes || chunk.length);
    if (lineBytes === 0 && this.#answer.length <= ANSWER_BYTES_MAX) return;
    if (this.#answer !== LINK_ACCEPTED) return this.close(describeRefusal(this.#answer));
    clearTimeout(this.#handshakeTimer);
    this.#link = this.#options.gateway.addLink(this);
    this.#reader = new ReplicaFrameReader(this.#link);
    this.#receive(chunk.subarray(lineBytes));
  }

  #flush(): void {
    const bytes = this.frames.take();
    if (bytes === '' || !this.#socket.writable) return;
    this.#writer?.write(bytes);
    this.#link?.writable();
  }
}

/** The error for an unknown command quotes the gateway's key, which must not be logged. */
function describeRefusal(answer: string): string {
  if (/^-(?:ERR unknown command|NOAUTH)/.test(answer))
    return 'it does not support gateways. Upgrade the cluster as docs/operate/older-data.md describes';
  if (answer.includes('speaks TLS'))
    return 'it requires TLS. Set --cluster-ca-file, or --standby-ca-file for the standby';
  if (answer.startsWith('-')) return `it refused the link: ${answer.slice(1, ANSWER_BYTES_MAX).trim()}`;
  return 'it does not speak the Redis protocol. Check that --endpoints names the Redis port';
}
