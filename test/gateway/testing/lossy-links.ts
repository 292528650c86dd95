/**
 * Proxies between a gateway and its replicas, which lose output and cut the links at chosen points. They hide
 * the members' addresses, so that the gateway cannot go around them.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { TestContext } from 'node:test';
import { ReplicaFrameReader } from '../../../node/lib/gateway-protocol/frame-reader.ts';
import { ReplicaFrameWriter } from '../../../node/lib/gateway-protocol/frame-writer.ts';
import type { Checkpoint, LinkStatus } from '../../../node/lib/gateway-protocol/frames.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';

export class LossyLinks {
  readonly ports: number[] = [];
  /** The output that has been lost since `loseOutput`, or undefined while output is delivered. */
  lost: string | undefined;
  /** The last checkpoint that was delivered. */
  checkpoint: Checkpoint | undefined;
  /** The links are cut in place of the output frame that brings this number to zero. */
  framesUntilCut = Number.POSITIVE_INFINITY;
  editState = (state: string): string => state;
  /** It may drop frames, but must not change their length. */
  editInput = (frames: string): string => frames;
  /** The sockets to the gateway that have carried a stream. */
  readonly #used = new Set<Socket>();

  static async start(t: TestContext, replicaPorts: readonly number[]): Promise<LossyLinks> {
    const links = new LossyLinks();
    for (const port of replicaPorts) {
      const server = createServer({ noDelay: true }, (socket) => links.#relay(socket, port));
      await once(server.listen(0, '127.0.0.1'), 'listening');
      t.after(() => void server.close());
      links.ports.push((server.address() as AddressInfo).port);
    }
    return links;
  }

  /** Drops replies, checkpoints and the ends of streams until the next cut. */
  loseOutput(): void {
    this.lost = '';
  }

  async hasLost(text: string): Promise<void> {
    await eventually(
      () => `${JSON.stringify(text)} is in the lost output ${JSON.stringify(this.lost)}`,
      () => this.lost?.includes(text),
      30_000,
    );
  }

  async seesBlockedClient(): Promise<void> {
    await eventually('a client is blocked', () => this.checkpoint?.isBlocked);
  }

  /** Closes the links that are in use, so that their connections move. */
  cut(): void {
    for (const socket of this.#used) socket.end();
    this.#used.clear();
    this.lost = this.checkpoint = undefined;
    this.framesUntilCut = Number.POSITIVE_INFINITY;
  }

  #relay(gateway: Socket, port: number): void {
    const replica = connect({ port, host: '127.0.0.1', noDelay: true });
    // The 'close' event follows an error.
    gateway.on('error', () => undefined).on('close', () => replica.destroy());
    replica.on('error', () => undefined).on('close', () => gateway.destroy());
    gateway.on('data', (chunk: Buffer) => {
      if (gateway.writable) replica.write(this.editInput(chunk.toString('latin1')), 'latin1');
    });
    const filter = new FrameFilter(this, gateway, () => this.#used.add(gateway));
    const reader = new ReplicaFrameReader(filter);
    let isGreeted = false;
    replica.on('data', (chunk: Buffer) => {
      const start = isGreeted ? 0 : chunk.indexOf('\n') + 1;
      if (!isGreeted) gateway.write(chunk.subarray(0, start));
      isGreeted = true;
      assert.equal(reader.feed(chunk.subarray(start)), undefined);
      if (gateway.writable) gateway.write(filter.take(), 'latin1');
    });
  }
}

class FrameFilter extends ReplicaFrameWriter {
  readonly #links: LossyLinks;
  readonly #socket: Socket;
  readonly #noteUse: () => void;

  constructor(links: LossyLinks, socket: Socket, noteUse: () => void) {
    super(() => undefined);
    this.#links = links;
    this.#socket = socket;
    this.#noteUse = noteUse;
  }

  override status(status: LinkStatus): void {
    super.status({ ...status, members: undefined });
  }

  override attached(stream: number): void {
    this.#noteUse();
    super.attached(stream);
  }

  override end(stream: number, reason: string): void {
    if (this.#links.lost === undefined) super.end(stream, reason);
  }

  override output(stream: number, bytes: string, checkpoint: Checkpoint | undefined): void {
    const links = this.#links;
    if (!this.#socket.writable) return;
    links.framesUntilCut -= 1;
    if (links.framesUntilCut === 0) links.cut();
    else if (links.lost === undefined) {
      links.checkpoint = checkpoint ?? links.checkpoint;
      const state = checkpoint?.state === undefined ? undefined : links.editState(checkpoint.state);
      super.output(stream, bytes, checkpoint && { ...checkpoint, state });
    } else links.lost += bytes;
  }
}
