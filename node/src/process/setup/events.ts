/** Passes each event of the replica to the metrics, the log and the other parts that follow events. */
import type { Logger } from '../../../lib/logging/logger.ts';
import type { NoticeName, Observer } from '../../events/replica-events.ts';
import { logLines } from '../../observe/log-lines.ts';
import type { ReplicaMetrics } from '../../observe/metrics.ts';
import { RecentEvents } from '../../servers/admin/console/recent-events.ts';
import type { LogFeed } from '../../servers/admin/log-feed.ts';
import type { Diagnostics } from '../../servers/resp/diagnostics/diagnostics.ts';
import { EXIT_RETIRED } from '../exit-codes.ts';
import type { Exit } from './exit.ts';

export interface Events {
  readonly observe: Observer;
  readonly notice: (name: NoticeName, text: string) => void;
  readonly recent: RecentEvents;
  /** The diagnostics and the feed belong to servers, which exist only after the replay. */
  attachDiagnostics(diagnostics: Diagnostics): void;
  attachFeed(feed: LogFeed): void;
}

/** `observe` is on the hot path, so it calls each receiver directly instead of walking a list. */
export function routeEvents(logger: Logger, metrics: ReplicaMetrics, exit: Exit): Events {
  const recent = new RecentEvents(Date.now);
  const writeLine = logLines(logger);
  let diagnostics: Diagnostics | undefined;
  let feed: LogFeed | undefined;
  const observe: Observer = (event) => {
    metrics.observe(event);
    writeLine(event);
    recent.observe(event);
    diagnostics?.observe(event);
    if (event.kind === 'applied') feed?.noteApplied();
    else if (event.kind === 'retired') exit.leave(EXIT_RETIRED[event.why]);
  };
  return {
    observe,
    notice: (name, text) => observe({ kind: 'notice', name, text }),
    recent,
    attachDiagnostics: (attached) => {
      diagnostics = attached;
    },
    attachFeed: (attached) => {
      feed = attached;
    },
  };
}
