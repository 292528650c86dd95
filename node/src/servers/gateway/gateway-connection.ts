/** The connection of a client behind a gateway, for as long as one stream carries it to this replica. */
import type { DisconnectReason } from '../../events/replica-events.ts';
import type { SubscriberMoves } from '../../pubsub/subscriber-moves.ts';
import type { Client } from '../resp/client/client.ts';
import { Connection, type ConnectionOwner } from '../resp/connection/connection.ts';
import type { RequestHooks } from '../resp/dispatch/request-hooks.ts';
import type { RefusalCounts } from '../sharding/refusal-counts.ts';
import { mayResume } from './link/gateway-stream.ts';
import type { LinkStream } from './link/link-stream.ts';
import { ResumableConnection } from './resumable/resumable-connection.ts';
import type { StreamSetup } from './resumable/session-holder.ts';

interface GatewayHooks extends RequestHooks {
  readonly resumption: ResumableConnection;
}

export class GatewayConnection extends Connection<GatewayHooks> {
  readonly #stream: LinkStream;
  readonly #moves: SubscriberMoves;

  constructor(
    setup: StreamSetup & { readonly stream: LinkStream },
    client: Client,
    port: ConnectionOwner & { readonly shardingRefusals: RefusalCounts },
  ) {
    client.isResumable = true;
    super(setup.stream, client, port, (caller, parts) => {
      const resumption = new ResumableConnection(setup, caller, parts, port.shardingRefusals);
      caller.access.writeThrough(resumption.submit.bind(resumption));
      return { slots: resumption.slots, resumption };
    });
    this.#stream = setup.stream;
    this.#moves = port.replica.broker.moves;
  }

  /** Accepts or resumes the stream. The port must have registered the connection. */
  start(): void {
    this.hooks.resumption.start();
  }

  noteSilence(isSilent: boolean): void {
    this.hooks.resumption.holder.session?.noteSilence(isSilent);
  }

  /** Whether both are attempts to serve the same connection of one gateway. */
  servesSameClientAs(other: Connection): boolean {
    if (!(other instanceof GatewayConnection)) return false;
    const { gateway, connection } = other.#stream.opening;
    return gateway === this.#stream.opening.gateway && connection === this.#stream.opening.connection;
  }

  get hasFinalRequest(): boolean {
    return this.hooks.resumption.hasFinalRequest && !this.usage().isWaiting;
  }

  override get isParked(): boolean {
    return this.#stream.isParked;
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

  override interrupt(reason: string): void {
    this.hooks.resumption.holder.detach(reason);
    super.interrupt(reason);
  }

  override whenKilled(done: () => void): void {
    this.hooks.resumption.holder.endForKill(done);
  }

  override forbidResumption(): void {
    this.hooks.resumption.forbid();
    this.workLater();
  }

  /** The client must get the replies to the requests that ran before its connection moved. */
  override closeGracefully(elapsedMs: number, mayGetJob = false): void {
    if (!this.hooks.resumption.isReplaying && !this.hasFinalRequest)
      super.closeGracefully(elapsedMs, mayGetJob);
  }

  /** A gateway ends the stream when its client has closed the connection in both directions. */
  override get isStillRead(): boolean {
    return !this.hooks.resumption.holder.isOver;
  }

  /** A client that has left during a move would lose the element. */
  protected override refusesPops(): boolean {
    const { resumption } = this.hooks;
    return super.refusesPops() || (this.hasInputEnded && resumption.hasMoved && !resumption.isReplaying);
  }

  override write(data: string | Buffer): void {
    this.hooks.resumption.write(data);
  }

  protected override repliesSent(): void {
    this.hooks.resumption.flush();
  }

  protected override released(): void {
    if (this.client.subscriber?.isSubscribed === true && mayResume(this.#stream.ending))
      this.#moves.note('left');
    this.hooks.resumption.holder.release();
  }
}
