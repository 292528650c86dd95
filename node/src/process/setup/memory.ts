/** Divides the memory of the process, and keeps the process within its limit. */
import { type MemoryBudget, SOCKET_BYTES } from '../../../lib/memory/budget.ts';
import { SocketBuffers } from '../../../lib/net/socket-buffers.ts';
import { MemoryGuard } from '../../flow/guard/guard.ts';
import { LiveBudget } from '../../flow/guard/live-budget.ts';
import { ProcessMemory } from '../../flow/guard/process-memory.ts';
import { heapLimitBytes } from '../../observe/process-gauges.ts';
import { type WatchLimits, watchLimitsFor } from '../../watch/limits.ts';
import { WatchHub } from '../../watch/watch-hub.ts';
import { EXIT_USAGE } from '../exit-codes.ts';
import type { Options } from '../options/options.ts';
import { CapacityCheck } from './capacity-check.ts';
import type { Events } from './events.ts';
import type { Exit } from './exit.ts';
import { memoryLowNotices, memoryResizedText } from './memory-notices.ts';

export interface MemoryPlan {
  readonly budget: LiveBudget;
  /** Keeps the history for watches, which has a share of the budget. */
  readonly hub: WatchHub;
}

export interface GuardedMemory {
  readonly budget: LiveBudget;
  readonly usage: ProcessMemory;
  readonly guard: MemoryGuard;
  readonly sockets: SocketBuffers;
  readonly capacityCheck: CapacityCheck;
}

export function planMemory(options: Options): MemoryPlan {
  const budget = new LiveBudget(options, heapLimitBytes());
  budget.makeRoomFor('dataBytes', options.dataQuotaBytes ?? 0);
  return { budget, hub: new WatchHub({ defer: setImmediate, limits: watchLimitsOf(budget.shares) }) };
}

export function guardMemory(
  { budget, hub }: MemoryPlan,
  { notice, observe }: Events,
  exit: Exit,
): GuardedMemory {
  const { shares } = budget;
  const usage = new ProcessMemory();
  const capacityCheck = new CapacityCheck(budget, usage, (text) =>
    exit.end(EXIT_USAGE, 'memory-too-small', text),
  );
  const sockets = new SocketBuffers({
    freeBytes: () => guard.freeBytes,
    onReset: (client, why) => {
      notice('closing-client', `closed the connection of client ${client}: ${why}`);
      observe({ kind: 'clientCut', reason: 'memory' });
    },
  });
  const guard: MemoryGuard = new MemoryGuard(shares, {
    memory: usage,
    socketBytes: () => sockets.heldBytes + SOCKET_BYTES * sockets.count,
    nowMs: () => performance.now(),
    onChange: memoryLowNotices(shares, (text) => notice('memory-low', text)),
  });
  budget.onResize(() => {
    guard.resize(shares);
    hub.resize(watchLimitsOf(shares));
    notice('memory-resized', memoryResizedText(shares));
  });
  return { budget, usage, guard, sockets, capacityCheck };
}

function watchLimitsOf({ historyBytes, commandBytes }: MemoryBudget): WatchLimits {
  return watchLimitsFor(historyBytes, commandBytes);
}
