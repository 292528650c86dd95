/** The parts of the process that exist before the data directory is opened. None of them is ever replaced. */
import type { Logger } from '../../../lib/logging/logger.ts';
import type { LivenessThread } from '../../link/liveness/liveness-thread.ts';
import type { TracingParts } from '../../observe/trace/open-tracing.ts';
import type { WatchHub } from '../../watch/watch-hub.ts';
import type { Options } from '../options/options.ts';
import type { Access } from './access.ts';
import type { Events } from './events.ts';
import type { Exit } from './exit.ts';
import type { GuardedMemory } from './memory.ts';
import type { Monitor } from './monitor.ts';

/** Each later phase picks the parts that it needs. */
export interface Setup {
  readonly options: Options;
  readonly logger: Logger;
  readonly exit: Exit;
  readonly hub: WatchHub;
  readonly monitor: Monitor;
  readonly events: Events;
  /** Undefined if tracing is disabled. Its packages are not loaded in that case. */
  readonly tracing: TracingParts | undefined;
  readonly memory: GuardedMemory;
  readonly access: Access;
  readonly liveness: LivenessThread;
}
