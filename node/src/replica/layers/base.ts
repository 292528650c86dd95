/** The consensus core, and the state that most other parts share. */
import type { ReplicaId } from '../../paxos/ballot.ts';
import { Paxos } from '../../paxos/paxos.ts';
import { Differences } from '../digests/differences.ts';
import { DiskMonitor } from '../health/disk-monitor.ts';
import { DiskWatchdog } from '../health/disk-watchdog.ts';
import { Lifecycle } from '../health/lifecycle.ts';
import { Readiness } from '../health/readiness.ts';
import { UNWRITTEN_BYTES_MAX } from '../limits.ts';
import { ClusterVersionUpgrade } from '../members/cluster-version-upgrade.ts';
import { ForkGuard } from '../peers/fork-guard.ts';
import { Outbox } from '../peers/outbox.ts';
import { PeerQueries } from '../peers/peer-queries.ts';
import { ClusterIdentity } from '../peers/peer-registry.ts';
import type { ReplicaOptions } from '../replica-options.ts';
import { TimeKeeper } from '../time/time-keeper.ts';

export interface Base {
  readonly core: Paxos;
  readonly outbox: Outbox;
  readonly connected: Set<ReplicaId>;
  readonly peerQueries: PeerQueries;
  readonly identity: ClusterIdentity;
  readonly timeKeeper: TimeKeeper;
  readonly versionUpgrade: ClusterVersionUpgrade;
  readonly watchdog: DiskWatchdog;
  readonly disk: DiskMonitor;
  readonly readiness: Readiness;
  readonly lifecycle: Lifecycle;
  readonly forkGuard: ForkGuard;
  readonly differences: Differences;
}

export function buildBase(options: ReplicaOptions): Base {
  const { self, clock, observe, random, timing, lease, memory } = options;
  // The flow control windows of three replicas may all be waiting for the same disk.
  const { unwrittenBytesMax = Math.min(3 * memory.logBytes, UNWRITTEN_BYTES_MAX) } = options;
  const { log, links, applier, pendingWrites, forkPointStore } = options;
  const windowBytes = memory.logCacheBytes;
  const isCopy = options.copied !== undefined;
  const { startedAtMs, restored } = options;
  const core = new Paxos({ self, timing, lease, random, windowBytes, isCopy, startedAtMs }, restored);
  const outbox = new Outbox(links, observe);
  const connected = new Set<ReplicaId>();
  const watchdog = new DiskWatchdog(log, observe);
  const identity = new ClusterIdentity(log, options.cluster);
  return {
    core,
    outbox,
    connected,
    peerQueries: new PeerQueries(core, outbox, connected),
    identity,
    timeKeeper: new TimeKeeper(core, applier, outbox, { self, clock, observe }),
    versionUpgrade: new ClusterVersionUpgrade(self, core, options.versionMax),
    watchdog,
    disk: new DiskMonitor(core, outbox, { self, log, pendingWrites, unwrittenBytesMax, watchdog }),
    readiness: new Readiness(),
    lifecycle: new Lifecycle(applier, options.divergence),
    forkGuard: new ForkGuard({ self, core, applier, links, identity, isCopy, forkPointStore }),
    differences: new Differences(clock, observe),
  };
}
