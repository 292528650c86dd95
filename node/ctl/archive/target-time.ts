/** Converts the time of a restore into the log time of an archive. */
import { refused } from '../../lib/cli/failure.ts';
import { isNotable } from './archiver-clock.ts';
import { backupsFor } from './catalog.ts';
import { timeText } from '../../lib/cli/output.ts';
import type { ListedArchive } from './listed-archives.ts';
import type { RestoreTarget } from './restore-target.ts';

/** Throws `CommandFailure` if it matters which clock is meant, and the target does not say. */
export async function inLogTime(listed: ListedArchive, target: RestoreTarget): Promise<RestoreTarget> {
  const { timeMs, clock } = target;
  if (timeMs === undefined || clock === 'cluster') return target;
  if (clock === undefined) await requireAgreement(listed, timeMs);
  return {
    ...target,
    clock: 'cluster',
    timeMs: clock === undefined ? timeMs : await convert(listed, timeMs),
  };
}

/** Either clock may be the wrong one, and a time may have been read from either. */
async function requireAgreement({ catalog, clock }: ListedArchive, timeMs: number): Promise<void> {
  const leadMs = (await clock.leadsAround(timeMs)).findLast(isNotable);
  if (leadMs === undefined) return;
  // The destination may have another cluster for that time.
  if ([timeMs, timeMs + leadMs].every((each) => backupsFor(catalog, each).length === 0)) return;
  throw refused(
    `${timeText(timeMs)} is ambiguous, because the cluster's clock was then ${Math.round(Math.abs(leadMs) / 1_000)} s ${leadMs > 0 ? 'ahead of' : 'behind'} the archiver's`,
    'add --clock archiver if you took the time from a wall clock, or --clock cluster if you took it from TIME or from the restorable periods. On Kubernetes, set spec.bootstrap.recovery.clock',
  );
}

async function convert({ archive, catalog, clock }: ListedArchive, clockMs: number): Promise<number> {
  const timeMs = await clock.logTimeAt(clockMs);
  if (timeMs === undefined && backupsFor(catalog, clockMs).length > 0)
    throw refused(
      `the archive of cluster ${archive.cluster} does not record the archiver's clock at ${timeText(clockMs)}, because release 0.4.0 or older wrote it`,
      "omit --clock to use the cluster's clock",
    );
  return timeMs ?? clockMs;
}
