/**
 * What surrounds the replica and may bring it down: its process, disk, heap, clock and certificate. Asked for
 * at each scrape.
 */
import type { StatsFs } from 'node:fs';
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { collectDefaultMetrics, Gauge, type Registry } from 'prom-client';
import type { DiskSpace } from './disk-space.ts';

export interface MachineSources {
  /** The file system of the log and the snapshots. */
  readonly diskSpace: DiskSpace;
  /** The value of `--memory-limit`, if it is given. */
  readonly memoryLimitBytes?: number | undefined;
  /** How long the log's present write has taken; 0 while there is none. */
  writeUnderWayMs(): number;
  /** What records that are not on disk yet take of the memory. */
  unwrittenBytes(): number;
  /** When the certificate in force ends, in milliseconds since 1970; undefined without TLS. */
  certificateEndMs(): number | undefined;
}

/** In Node.js 24 without an option. */
const SEMI_SPACE_MIB = 64;

/**
 * Of the limit that V8 tells: three semi-spaces for what is young. Data does not stay there, and the process
 * ends when the rest is full. Of the options of Node.js the last one counts.
 */
export function youngBytes(nodeOptions: readonly string[]): number {
  const given = /.*--max.semi.space.size=(\d+)/.exec(nodeOptions.join(' '))?.[1];
  return 3 * Number(given ?? SEMI_SPACE_MIB) * 1024 * 1024;
}

/** Precision of the event loop's delay: coarser than prom-client's 10 ms, since each sample is a wake-up. */
const EVENT_LOOP_SAMPLE_MS = 20;

export function registerMachineGauges(registry: Registry, sources: MachineSources): void {
  const registers = [registry];
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: EVENT_LOOP_SAMPLE_MS });
  registerDiskGauges(registry, sources.diskSpace);
  const write: Gauge = new Gauge({
    name: 'paxoskv_log_write_under_way_seconds',
    help: 'Time that the current write to the log has taken so far; 0 without one',
    registers,
    collect: () => write.set(sources.writeUnderWayMs() / 1000),
  });
  const unwritten: Gauge = new Gauge({
    name: 'paxoskv_log_unwritten_bytes',
    help: 'Memory of records that are not on disk yet; above 64 MiB the replica accepts no entries from peers',
    registers,
    collect: () => unwritten.set(sources.unwrittenBytes()),
  });
  new Gauge({
    name: 'paxoskv_heap_limit_bytes',
    help: 'Limit of nodejs_heap_size_used_bytes without young objects; above it the process ends',
    registers,
  }).set(heapLimitBytes());
  const memory: Gauge = new Gauge({
    name: 'paxoskv_memory_limit_bytes',
    help: "Limit of process_resident_memory_bytes: the container's, or the memory of the machine",
    registers,
    collect: () => memory.set(memoryLimitBytes(sources.memoryLimitBytes)),
  });
  const clock: Gauge = new Gauge({
    name: 'paxoskv_clock_seconds',
    help: "The machine's clock, in seconds since 1970, up to 1 s old",
    registers,
    collect: () => clock.set(Date.now() / 1000),
  });
  const certificate: Gauge = new Gauge({
    name: 'paxoskv_certificate_expiry_timestamp_seconds',
    help: 'Expiry of the current certificate, in seconds since 1970; only with TLS',
    registers,
    collect: () => {
      certificate.remove();
      const endMs = sources.certificateEndMs();
      if (endMs !== undefined) certificate.set(endMs / 1000);
    },
  });
  // Without labels it would be there as 0 from the start.
  certificate.remove();
}

export function heapLimitBytes(): number {
  const nodeOptions = [process.env['NODE_OPTIONS'] ?? '', ...process.execArgv];
  return getHeapStatistics().heap_size_limit - youngBytes(nodeOptions);
}

/**
 * Returns the lowest of the configured limit, the limit of the cgroup and the memory of the machine. A cgroup
 * without a limit reports 0, or more than any machine has.
 */
export function memoryLimitBytes(configuredBytes = Infinity): number {
  return Math.min(configuredBytes, process.constrainedMemory() || Infinity, totalmem());
}

function registerDiskGauges(registry: Registry, space: DiskSpace): void {
  const gauge = (name: string, help: string, bytesOf: (fileSystem: StatsFs) => number): void => {
    const made: Gauge = new Gauge({
      name,
      help,
      registers: [registry],
      collect: async () => {
        const fileSystem = await space.ask();
        if (fileSystem === undefined) made.remove();
        else made.set(bytesOf(fileSystem));
      },
    });
  };
  gauge(
    'paxoskv_disk_size_bytes',
    'Size of the file system of the data directory; absent while the disk does not answer',
    ({ blocks, bsize }) => blocks * bsize,
  );
  gauge(
    'paxoskv_disk_free_bytes',
    'Free space of the file system of the data directory; absent while the disk does not answer',
    ({ bavail, bsize }) => bavail * bsize,
  );
}
