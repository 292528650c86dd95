/** Loads the snapshot and replays the log, with the real disk, clocks and randomness. */
import { randomInt } from 'node:crypto';
import { BackgroundThrottle } from '../../flow/background-throttle.ts';
import { REAL_LOOP } from '../../flow/event-loop.ts';
import type { Volume } from '../../replica/members/memory-updates.ts';
import { type Started, type StartOptions, startReplica } from '../../replica/start.ts';
import type { Setup } from '../setup/setup.ts';
import { SYSTEM_CLOCK } from '../system-clock.ts';
import { openColdTier } from './cold-data.ts';
import { type DataDirectory, refuseDirectory } from './data-directory.ts';
import { forkPointFile } from './fork-point-file.ts';
import { readFailedEvent } from './halt-log.ts';
import type { Halting } from './halting.ts';
import { LoadReport } from './load-report.ts';
import { diskFiles, logOptions } from './log-files.ts';
import { timingAt } from './timing-at.ts';

export interface ReplayParts extends DataDirectory {
  readonly halting: Halting;
  readonly volume: Volume;
  readonly makeLinks: StartOptions['makeLinks'];
}

/**
 * Ends the process if the directory cannot be read. Otherwise it calls `serve` as soon as the replica is
 * assembled, before anything else can run, and also if the replica has halted during the replay.
 */
export function replayLog(
  setup: Omit<Setup, 'logger'>,
  { copyCheck, trail, divergence, halting, volume, makeLinks }: ReplayParts,
  serve: (started: Started) => void,
): void {
  const { options, hub, monitor, tracing, memory, liveness } = setup;
  const { observe } = setup.events;
  const { capacityCheck, guard } = memory;
  const { ceiling } = memory.budget;
  const report = new LoadReport(setup);
  startReplica(
    {
      files: diskFiles(setup),
      logOptions: logOptions(setup),
      copied: copyCheck.copied,
      forkPointStore: forkPointFile(options.directory, setup.events.notice),
      incarnation: randomInt(1, 2 ** 48 - 1),
      addresses: options.addresses,
      digests: monitor.digests,
      hashSeed: randomInt(2 ** 32),
      coldTier: openColdTier(setup),
      volume,
      clock: SYSTEM_CLOCK,
      random: Math.random,
      defer: setImmediate,
      after: (delayMs, callback) => REAL_LOOP.after(delayMs, callback),
      throttle: new BackgroundThrottle().take,
      observe,
      timing: timingAt(options.addresses.host),
      storeListener: hub,
      makeGate: (through) => capacityCheck.around(trail.begin(through)),
      onLoading: capacityCheck.reviewLoading,
      onProgress: report.note,
      halted: halting.halt,
      diverged: halting.diverge,
      divergence,
      noteLeader: liveness.noteLeader,
      readFailed: (command, details) => observe(readFailedEvent(command, details)),
      traceHook: tracing?.traceHook,
      versionMax: options.versionMax,
      lease: options.lease,
      quorumLossTimeoutMs: options.quorumLossTimeoutMs,
      verifyIntervalMs: options.verifyIntervalMs,
      dataQuotaBytes: options.dataQuotaBytes,
      memory: memory.budget.shares,
      sharedCeiling: ceiling && { scriptMemory: ceiling.commandBytes, dataMemory: ceiling.dataBytes },
      memoryPressure: guard,
      guard,
      makeLinks,
    },
    (error, started) => {
      if (error !== undefined) refuseDirectory(setup, error);
      report.end();
      serve(started);
    },
  );
}
