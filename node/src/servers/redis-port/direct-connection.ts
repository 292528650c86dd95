/** The connection of a client that has connected to the replica itself. */
import { NO_BYTES } from '../../../lib/gateway-protocol/frame-body.ts';
import type { GatewayLinks } from '../gateway/link/gateway-links.ts';
import { detectLink } from '../gateway/link/link-detection.ts';
import type { Client } from '../resp/client/client.ts';
import { Connection, type ConnectionOwner } from '../resp/connection/connection.ts';
import { NO_RESUMPTION } from '../resp/dispatch/request-hooks.ts';
import type { ClientTransport, TransportListener } from '../resp/output/client-transport.ts';
import { DirectSlotCheck } from '../sharding/direct-slot-check.ts';
import type { RefusalCounts } from '../sharding/refusal-counts.ts';

export interface DirectConnectionOwner extends ConnectionOwner {
  /** Undefined if the port does not accept gateways. */
  readonly links: GatewayLinks | undefined;
  readonly shardingRefusals: RefusalCounts;
}

/** If its first request is `PXKV.LINK`, it stops being a client, and passes its transport to a link. */
export class DirectConnection extends Connection {
  readonly #transport: ClientTransport;
  readonly #port: DirectConnectionOwner;
  /** The input so far, while it may be the beginning of `PXKV.LINK`. */
  #firstInput: Buffer | undefined = NO_BYTES;
  #link: TransportListener | undefined;

  constructor(transport: ClientTransport, client: Client, port: DirectConnectionOwner) {
    super(transport, client, port, (caller, parts) => ({
      slots: new DirectSlotCheck(caller, parts, port.shardingRefusals),
      resumption: NO_RESUMPTION,
    }));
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
    if (this.#link === undefined) super.closed();
    else this.#link.closed();
  }

  /** A client that has left would lose the element. */
  protected override refusesPops(): boolean {
    return super.refusesPops() || this.hasLeftWhileHeld;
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
      const refusal = links.refusalOf(found.request);
      if (refusal !== undefined) return this.#refuse(refusal);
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
