/** Locks the data directory and checks that this replica may use it. If not, the process ends. */
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import type { Divergence } from '../../../lib/admin-api/divergence.ts';
import { NewerData } from '../../../lib/errors.ts';
import { readDivergence } from '../../storage/divergence-mark.ts';
import { DIRECTORY_MODE } from '../../storage/files/disk-files.ts';
import { lockDirectory } from '../../storage/files/lock.ts';
import { ApplyTrail, TRAIL_NAME, TrailFile } from '../apply-trail.ts';
import { EXIT_REFUSED, EXIT_RETIRED, EXIT_TRY_AGAIN } from '../exit-codes.ts';
import type { Events } from '../setup/events.ts';
import type { Setup } from '../setup/setup.ts';
import { requireKnownVersionAtStart } from '../stored-version.ts';
import { CopyCheck } from './copy-check.ts';
import { directoryFailure } from './directory-failure.ts';
import { interruptedEvent } from './halt-log.ts';

type Needs = Pick<Setup, 'options' | 'exit' | 'events' | 'memory'>;

export interface DataDirectory {
  readonly copyCheck: CopyCheck;
  readonly trail: ApplyTrail;
  /** Set if an earlier process has diverged. */
  readonly divergence: Divergence | undefined;
}

export function openDirectory(setup: Needs): DataDirectory {
  const { options, events } = setup;
  let copyCheck: CopyCheck;
  let divergence: Divergence | undefined;
  try {
    mkdirSync(options.directory, { recursive: true, mode: DIRECTORY_MODE });
    lockDirectory(options.directory);
    requireKnownVersionAtStart(options.directory);
    copyCheck = new CopyCheck({ ...options, notice: events.notice });
    divergence = readDivergence(options.directory);
  } catch (error) {
    refuseDirectory(setup, error as Error);
  }
  if (copyCheck.refusal !== undefined) retire(events, 'superseded', copyCheck.refusal);
  return { copyCheck, trail: openTrail(setup), divergence };
}

export function refuseDirectory({ options: { directory }, exit, events }: Needs, error: Error): never {
  if (error instanceof NewerData) retire(events, 'outdated', `cannot use ${directory}: ${error.message}`);
  const { isTemporary, text } = directoryFailure(directory, error);
  if (isTemporary) return exit.end(EXIT_TRY_AGAIN, 'directory-unavailable', text);
  return exit.end(EXIT_REFUSED, 'refused-directory', text);
}

function retire({ observe }: Events, why: keyof typeof EXIT_RETIRED, reason: string): never {
  observe({ kind: 'retired', why, reason });
  process.exit(EXIT_RETIRED[why]);
}

/** Call this only while the directory is locked. */
function openTrail({ options, events: { observe, notice }, memory }: Needs): ApplyTrail {
  const file = new TrailFile(path.join(options.directory, TRAIL_NAME), ({ message }) =>
    notice('apply-interrupted', `cannot record the progress of log replay: ${message}`),
  );
  const trail = new ApplyTrail(file);
  if (trail.previous !== undefined)
    observe(interruptedEvent(trail.previous, memory.budget.shares.limitBytes));
  return trail;
}
