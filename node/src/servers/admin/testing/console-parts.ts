/** The parts of a console under test: no passwords, no measurements, no events. */
import { DURATION_BOUNDS_SECONDS } from '../../../observe/histogram.ts';
import type { ReplicaApi } from '../../../replica/replica-api.ts';
import type { ConsoleParts } from '../console/console.ts';
import { RecentEvents } from '../console/recent-events.ts';

const NOTHING = {
  bounds: DURATION_BOUNDS_SECONDS,
  counts: [...DURATION_BOUNDS_SECONDS, 0].map(() => 0),
  sum: 0,
};

export function consoleParts(replica: ReplicaApi, changes: Partial<ConsoleParts> = {}): ConsoleParts {
  return {
    replica,
    latencies: () => ({ round: NOTHING, fsync: NOTHING, command: NOTHING }),
    writeUnderWayMs: () => 0,
    recentEvents: new RecentEvents(Date.now),
    shardingFindings: () => ({ sinceMs: 0, findings: [] }),
    passwords: undefined,
    clientsShowCertificates: false,
    writes: false,
    ...changes,
  };
}
