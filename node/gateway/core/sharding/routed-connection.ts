/** What the routing between shards needs from a connection. */
import type { Checkpoint } from '../../../lib/gateway-protocol/frames.ts';
import type { BufferBudget } from '../buffer-budget.ts';
import type { ConnectionBuffers } from '../connection-buffers.ts';
import type { CloseReason, GatewayOptions, MoveReason } from '../gateway-io.ts';
import type { ResumableStream } from '../resumable-stream.ts';
import type { Shards } from '../shards.ts';
import type { StreamOpener } from '../stream-opener.ts';
import type { StreamOwner } from '../stream.ts';

export interface RoutedConnection extends StreamOwner {
  readonly isOpen: boolean;
  /** It stands still while the connection has lanes. */
  readonly checkpoint: Checkpoint;
  readonly hasUnanswered: boolean;
  /** The upstream at which the unanswered requests that have been sent are resolved. */
  upstream: ResumableStream;
  readonly blockedMs: number;
  readonly hasInputEnded: boolean;
  /** How long the gateway has been stopping, or undefined if it is not. */
  readonly drainMs: number | undefined;
  /** Why the unanswered input cannot be sent again. */
  obstacleToMoving(): string | undefined;
  /** Sends and delivers whatever has become possible. */
  routeAndSend(): void;
  /** A lane has left its stream. */
  noteMove(reason: MoveReason, detail: string): void;
  /** The application has got a further reply. */
  noteReply(): void;
  noteSlowPipeline(): void;
  /** Lanes have answered all input before this position. */
  skipTo(position: number): void;
  end(reason: CloseReason, detail: string): void;
}

export interface RoutingParts {
  readonly connection: RoutedConnection;
  readonly opener: StreamOpener;
  readonly buffers: ConnectionBuffers;
  readonly budget: BufferBudget;
  readonly shards: Shards;
  readonly observe: GatewayOptions['observe'];
}
