/** The two kinds of connections of a port: those of direct clients, and those that gateways carry. */
import type { DisconnectReason } from '../../events/replica-events.ts';
import { NO_BYTES } from '../../../lib/gateway-protocol/frame-body.ts';
import type { Client } from '../resp/client/client.ts';
import type { ClientTransport, TransportListener } from '../resp/output/client-transport.ts';
import { Connection } from '../resp/connection/connection.ts';
import type { GatewayLinks } from '../gateway/link/gateway-links.ts';
import { detectLink } from '../gateway/link/link-detection.ts';
import type { LinkStream } from '../gateway/link/link-stream.ts';
import type { StreamSetup } from '../gateway/resumable/session-holder.ts';
import type { ServerContext } from '../resp/server-context.ts';

export interface ConnectionOwner extends ServerContext {
  /** Undefined if the port does not accept gateways. */
  readonly links: GatewayLinks | undefined;
  /** Calls `work` at the end of the turn. */
  readonly schedule: (connection: Connection) => void;
  remove(connection: Connection): void;
}

/** If its first request is `PXKV.LINK`, it stops being a client, and passes its transport to a link. */
export class DirectConnection extends Connection {
  readonly #transport: ClientTransport;
  readonly #port: ConnectionOwner;
  /** The input so far, while it may be the beginning of `PXKV.LINK`. */
  #firstInput: Buffer | undefined = NO_BYTES;
  #link: TransportListener | undefined;

  constructor(transport: ClientTransport, client: Client, port: ConnectionOwner) {
    super(transport, client, port, port.schedule);
    this.#transport = transport;
    this.#port = port;
  }

  override received(chunk: Buffer): void {
    if (this.#link !== undefined) this.#link.received(chunk);
    else if (this.#firstInput === undefined) super.received(chunk);
    else this.#detect(this.#firstInput.length === 0 ? chunk : Buffer.concat([this.#firstInput, chunk]));
  }

  override inputEnded(): void {
    if (this.#link === undefined) super.inputEnded();
    else this.#link.inputEnded();
  }

  override drained(): void {
    if (this.#link === undefined) super.drained();
    else this.#link.drained();
  }

  override closed(): void {
    if (this.#link !== undefined) return this.#link.closed();
    super.closed();
    this.#port.remove(this);
  }

  #detect(input: Buffer): void {
    const found = detectLink(input);
    const { links } = this.#port;
    this.#firstInput = undefined;
    if (found.kind === 'client' || this.#transport.isOutputEnded) super.received(input);
    else if (found.kind === 'incomplete') this.#firstInput = Buffer.from(input);
    else if (found.kind === 'invalid') this.#refuse(found.problem);
    else if (links === undefined) this.#refuse('this port does not accept gateways: use the Redis port');
    else {
      this.closed();
      this.#link = links.accept(this.#transport, found.request, this.client.remoteAddress);
      this.#link.received(input.subarray(found.bytes));
    }
  }

  #refuse(problem: string): void {
    this.#transport.write(`-ERR ${problem}\r\n`);
    this.drain();
  }
}

export class GatewayConnection extends Connection {
  readonly #stream: LinkStream;
  readonly #port: ConnectionOwner;

  constructor(setup: StreamSetup & { readonly stream: LinkStream }, client: Client, port: ConnectionOwner) {
    super(setup.stream, client, port, port.schedule, setup);
    this.#stream = setup.stream;
    this.#port = port;
  }

  /** Whether both are attempts to serve the same connection of one gateway. */
  servesSameClientAs(other: Connection): boolean {
    if (!(other instanceof GatewayConnection)) return false;
    const { gateway, connection } = other.#stream.opening;
    return gateway === this.#stream.opening.gateway && connection === this.#stream.opening.connection;
  }

  /** The shard that the connection uses decides whether it is idle. */
  override get expectsOutput(): boolean {
    return this.#stream.isParked || this.#stream.listensElsewhere || super.expectsOutput;
  }

  override disconnect(reason: DisconnectReason, why?: string): void {
    if (reason === 'no-quorum') this.interrupt('this replica has no quorum');
    // The credentials of a resumed connection may only be waiting to be checked.
    else if (reason === 'unauthenticated' && !this.#stream.isAttached)
      this.interrupt('this replica could not authenticate the connection in time');
    else if (reason === 'memory' || reason === 'unread-answers') {
      // A move frees the memory too. Only the gateway knows whether its application has stopped reading.
      this.#stream.detach('this replica needs the memory of the connection');
      super.disconnect(reason, why && `${why}. Its gateway may resume it`);
    } else super.disconnect(reason, why);
  }

  override closed(): void {
    super.closed();
    this.#port.remove(this);
  }
}
