/**
 * The metrics of the process and the instruments that they read. They already count events while the log is
 * replayed, so the certificate and the replica are attached later.
 */
import { PAXOSKV_VERSION } from '../../../lib/release.ts';
import type { Tls } from '../../../lib/tls/tls.ts';
import { DigestCheckpoints } from '../../observe/digest-checkpoints.ts';
import { DiskSpace } from '../../observe/disk-space.ts';
import { EventLoopDelay } from '../../observe/event-loop-delay.ts';
import { ReplicaMetrics } from '../../observe/metrics.ts';
import { registerFileMetrics } from '../../observe/file-metrics.ts';
import { registerRetentionMetric } from '../../observe/retention-metric.ts';
import { WriteTimer } from '../../observe/write-timer.ts';
import type { Started } from '../../replica/start.ts';
import type { WatchHub } from '../../watch/watch-hub.ts';
import type { Options } from '../options/options.ts';

export class Monitor {
  readonly digests: DigestCheckpoints;
  readonly writes = new WriteTimer(() => performance.now());
  readonly diskSpace: DiskSpace;
  readonly metrics: ReplicaMetrics;
  readonly eventLoopDelay: EventLoopDelay;
  #tls: Tls | undefined;
  #started: Started | undefined;

  constructor(options: Options, hub: WatchHub) {
    this.digests = new DigestCheckpoints(
      options.falsifiesDigests,
      () => this.#started?.replica.contentChecks.latest,
    );
    this.diskSpace = new DiskSpace(options.directory);
    this.metrics = new ReplicaMetrics({
      version: PAXOSKV_VERSION,
      status: () => {
        if (this.#started === undefined) throw new Error('no metrics before the replica runs');
        return this.#started.replica.clients.status();
      },
      logBytes: () => this.#started?.log.bytes ?? 0,
      unwrittenBytes: () => this.#started?.log.unwrittenBytes ?? 0,
      writeUnderWayMs: () => this.writes.underWayMs,
      queueDepths: () => this.#started?.replica.flowMonitor.queueDepths ?? {},
      writeRateLimit: () => this.#started?.replica.flowMonitor.writeRateLimit ?? 0,
      watchCounts: () => hub.counts,
      broker: () => this.#started?.replica.clients.broker,
      digests: this.digests,
      diskSpace: this.diskSpace,
      memoryLimitBytes: options.memoryLimitBytes,
      certificateEndMs: () => this.#tls?.certificateEndMs,
    });
    this.eventLoopDelay = new EventLoopDelay(this.metrics.registry);
    registerFileMetrics(this.metrics.registry, () => this.#started?.replica.snapshots.fileFigures);
    registerRetentionMetric(
      this.metrics.registry,
      () => this.#started?.replica.snapshots.retention.bytes ?? 0,
    );
  }

  attachTls(tls: Tls | undefined): void {
    this.#tls = tls;
  }

  attachReplica(started: Started): void {
    this.#started = started;
  }
}
