/** The gateway's socket of one link: the handshake and the real codec, on a simulated wire. */
import type { LinkSocket } from '../../gateway/core/gateway-io.ts';
import type { Gateway } from '../../gateway/core/gateway.ts';
import type { Link } from '../../gateway/core/link.ts';
import { ReplicaFrameReader } from '../../lib/gateway-protocol/frame-reader.ts';
import { GatewayFrameWriter } from '../../lib/gateway-protocol/frame-writer.ts';
import { encodeLinkRequest, LINK_ACCEPTED, type LinkRequest } from '../../lib/gateway-protocol/handshake.ts';
import type { TransportListener } from '../../src/servers/resp/output/client-transport.ts';
import { Violation } from '../violation.ts';
import type { Trace } from '../trace.ts';
import type { WireEnd } from './wire.ts';

const HANDSHAKE_MS_MAX = 3_000;
const TRACED_CHARACTERS_MAX = 500;

export class SimulatedLinkSocket implements LinkSocket, TransportListener {
  readonly address: string;
  readonly isEndpoint = true;
  readonly wire: WireEnd;
  readonly frames: LinkSocket['frames'];
  readonly #gateway: Gateway;
  readonly #trace: Trace;
  readonly #name: string;
  #answer = '';
  #link: Link | undefined;
  #reader: ReplicaFrameReader | undefined;

  constructor(wire: WireEnd, address: string, gateway: Gateway, request: LinkRequest, trace: Trace) {
    this.wire = wire;
    this.address = address;
    this.#gateway = gateway;
    this.#trace = trace;
    this.#name = request.name;
    const writer: GatewayFrameWriter = new GatewayFrameWriter(() =>
      wire.process.after(0, () => wire.write(writer.take())),
    );
    this.frames = this.#traced(writer, '→');
    wire.start(this);
    wire.write(encodeLinkRequest(request));
    wire.process.after(HANDSHAKE_MS_MAX, () => {
      if (this.#link === undefined) this.close();
    });
  }

  get isCongested(): boolean {
    return this.wire.needsDrain;
  }

  close(): void {
    this.#reader?.stop();
    this.wire.destroy();
  }

  received(chunk: Buffer): void {
    const answerBytes = Math.min(chunk.length, LINK_ACCEPTED.length - this.#answer.length);
    this.#answer += chunk.latin1Slice(0, answerBytes);
    if (!LINK_ACCEPTED.startsWith(this.#answer))
      throw new Violation(`FramesAreValid: a link was refused: ${chunk.toString()}`);
    if (this.#answer !== LINK_ACCEPTED) return;
    this.#link ??= this.#gateway.addLink(this);
    this.#reader ??= new ReplicaFrameReader(this.#traced(this.#link, '←'));
    const problem = this.#reader.feed(chunk.subarray(answerBytes));
    if (problem !== undefined) throw new Violation(`FramesAreValid: ${problem}`);
  }

  inputEnded(): void {
    this.close();
  }

  drained(): void {
    this.#link?.writable();
  }

  closed(): void {
    this.#link?.closed();
  }

  /** Shows the frames in the readable trace, except for the periodic ones. */
  #traced<Frames extends object>(frames: Frames, arrow: string): Frames {
    if (!this.#trace.isReadable) return frames;
    return new Proxy(frames, {
      get:
        (target, name: string) =>
        (...fields: unknown[]) => {
          if (name !== 'status' && name !== 'ping')
            this.#trace.line(
              () => `${this.#name} ${arrow} ${this.address} ${name} ${JSON.stringify(fields, shorten)}`,
            );
          (target as Record<string, (...fields: unknown[]) => void>)[name]?.(...fields);
        },
    });
  }
}

function shorten(_name: string, value: unknown): unknown {
  if (value === false) return undefined;
  return typeof value === 'string' ? value.slice(0, TRACED_CHARACTERS_MAX) : value;
}
