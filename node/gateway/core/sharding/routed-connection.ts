/** What the routing between shards needs from a connection. */
import type { Checkpoint, Opening } from '../../../lib/gateway-protocol/frames.ts';
import type { BufferBudget } from '../buffer-budget.ts';
import type { ConnectionBuffers } from '../connection-buffers.ts';
import type { CloseReason, GatewayOptions, MoveReason } from '../gateway-io.ts';
import type { Upstream } from '../upstream.ts';
import type { Link } from '../link.ts';
import type { Shards } from '../shards.ts';
import type { Stream, StreamOwner } from '../stream.ts';

export interface RoutedConnection extends StreamOwner {
  readonly isOpen: boolean;
  /** It stands still while the connection has lanes. */
  readonly checkpoint: Checkpoint;
  readonly hasUnanswered: boolean;
  /** The upstream at which the unanswered requests that have been sent are resolved. */
  upstream: Upstream;
  readonly blockedMs: number;
  readonly hasInputEnded: boolean;
  /** How long the gateway has been stopping, or undefined if it is not. */
  readonly drainMs: number | undefined;
  /** Why the unanswered input cannot be sent again. */
  obstacleToMoving(): string | undefined;
  /** Gives `upstream` a new stream on `link`. */
  openStream(upstream: Upstream, link: Link, owner: StreamOwner, start: StreamStart): Stream;
  /** Sends and delivers whatever has become possible. */
  place(): void;
  /** A lane has left its stream. */
  noteMove(reason: MoveReason, detail: string): void;
  /** The application has got a further reply. */
  noteReply(): void;
  noteSlowPipeline(): void;
  /** Lanes have answered all input before this position. */
  skipTo(position: number): void;
  end(reason: CloseReason, detail: string): void;
}

export type StreamStart = Pick<Opening, 'replayFrom' | 'answered' | 'blockedMs' | 'isSettled'>;

export interface RoutingParts {
  readonly connection: RoutedConnection;
  readonly buffers: ConnectionBuffers;
  readonly budget: BufferBudget;
  readonly shards: Shards;
  readonly observe: GatewayOptions['observe'];
}
