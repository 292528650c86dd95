/**
 * Gauges for the replica's environment: its process, disk, heap, clock and certificate. They are read at each
 * scrape.
 */
import type { StatsFs } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import { collectDefaultMetrics, Gauge, type Registry } from 'prom-client';
import type { DiskSpace } from './disk-space.ts';
import { memoryLimitBytes } from '../../lib/memory-limit.ts';

export interface MachineSources {
  /** The file system of the log and the snapshots. */
  readonly diskSpace: DiskSpace;
  /** The value of `--memory-limit`, if it is given. */
  readonly memoryLimitBytes?: number | undefined;
  /** The elapsed time of the log write in progress, or 0 if there is none. */
  writeUnderWayMs(): number;
  /** The memory used by records that are not on disk yet. */
  unwrittenBytes(): number;
  /** The expiry time of the current certificate, in milliseconds since 1970. Undefined without TLS. */
  certificateEndMs(): number | undefined;
}

/** The default in Node.js 26. */
const SEMI_SPACE_MIB = 32;

/**
 * Returns the part of V8's heap limit that is reserved for the young generation (three semi-spaces). Data
 * does not stay there, so the process crashes when the rest is full. If the Node.js option is repeated, the
 * last one applies.
 */
export function youngBytes(nodeOptions: readonly string[]): number {
  const given = /.*--max.semi.space.size=(\d+)/.exec(nodeOptions.join(' '))?.[1];
  return 3 * Number(given ?? SEMI_SPACE_MIB) * 1024 * 1024;
}

/** prom-client's sampling of the event loop cannot be turned off. `EventLoopDelay` replaces its figures. */
const EVENT_LOOP_SAMPLE_MS = 3_600_000;

export function registerMachineGauges(registry: Registry, sources: MachineSources): void {
  const registers = [registry];
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: EVENT_LOOP_SAMPLE_MS });
  registerDiskGauges(registry, sources.diskSpace);
  const write: Gauge = new Gauge({
    name: 'paxoskv_log_write_under_way_seconds',
    help: 'Elapsed time of the log write in progress; 0 if there is none',
    registers,
    collect: () => write.set(sources.writeUnderWayMs() / 1000),
  });
  const unwritten: Gauge = new Gauge({
    name: 'paxoskv_log_unwritten_bytes',
    help: 'Memory used by log records that are not yet on disk; above a limit that grows with its memory, up to 64 MiB, the replica neither accepts nor proposes entries',
    registers,
    collect: () => unwritten.set(sources.unwrittenBytes()),
  });
  new Gauge({
    name: 'paxoskv_heap_limit_bytes',
    help: 'Maximum size of the old generation of the JavaScript heap; the process crashes if it needs more',
    registers,
  }).set(heapLimitBytes());
  const memory: Gauge = new Gauge({
    name: 'paxoskv_memory_limit_bytes',
    help: "Limit for process_resident_memory_bytes: the container's memory limit, or the machine's memory",
    registers,
    collect: () => memory.set(memoryLimitBytes(sources.memoryLimitBytes)),
  });
  const clock: Gauge = new Gauge({
    name: 'paxoskv_clock_seconds',
    help: "The machine's clock as Unix time, sampled up to 1 s before the scrape",
    registers,
    collect: () => clock.set(Date.now() / 1000),
  });
  const certificate: Gauge = new Gauge({
    name: 'paxoskv_certificate_expiry_timestamp_seconds',
    help: 'Expiry time of the current certificate as Unix time; only with TLS',
    registers,
    collect: () => {
      certificate.remove();
      const endMs = sources.certificateEndMs();
      if (endMs !== undefined) certificate.set(endMs / 1000);
    },
  });
  // A gauge without labels would otherwise be exported as 0 from the start.
  certificate.remove();
}

export function heapLimitBytes(): number {
  const nodeOptions = [process.env['NODE_OPTIONS'] ?? '', ...process.execArgv];
  return getHeapStatistics().heap_size_limit - youngBytes(nodeOptions);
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
    'Size of the file system of the data directory; absent while the disk is unresponsive',
    ({ blocks, bsize }) => blocks * bsize,
  );
  gauge(
    'paxoskv_disk_free_bytes',
    'Free space of the file system of the data directory; absent while the disk is unresponsive',
    ({ bavail, bsize }) => bavail * bsize,
  );
}
