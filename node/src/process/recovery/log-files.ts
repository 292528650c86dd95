/** Sets up the files of the log for the file system that they are on, and reports their failures. */
import { randomInt } from 'node:crypto';
import { LogThrottle } from '../../../lib/logging/log-throttle.ts';
import type { StartOptions } from '../../replica/start.ts';
import { DiskFiles } from '../../storage/files/disk-files.ts';
import {
  copyOnWriteFileSystem,
  copyOnWriteWarning,
  supportsPreallocation,
} from '../../storage/files/file-system.ts';
import { preallocationWarning, Preallocator } from '../../storage/files/preallocator.ts';
import { SEGMENT_SIZES } from '../../storage/segments/segment-size.ts';
import { EXIT_TRY_AGAIN } from '../exit-codes.ts';
import type { Setup } from '../setup/setup.ts';

/** The tests of upgrades build a release with another value. */
const SEGMENT_BYTES = SEGMENT_SIZES.segmentBytes;

type Needs = Pick<Setup, 'options' | 'exit' | 'monitor' | 'events'>;

export function diskFiles({ options, events: { notice } }: Needs): DiskFiles {
  const reports = new LogThrottle();
  return new DiskFiles(options.directory, ({ message }) => {
    if (!reports.admits()) return;
    notice('no-space', `cannot open a log file, retrying: ${message}. Raise the open file limit`);
  });
}

export function logOptions({ options, exit, monitor, events }: Needs): StartOptions['logOptions'] {
  const { directory } = options;
  const { writes } = monitor;
  const { observe, notice } = events;
  const copying = copyOnWriteFileSystem(directory);
  if (copying !== undefined) notice('no-space', copyOnWriteWarning(directory, copying));
  const preallocator = supportsPreallocation(directory)
    ? new Preallocator(directory, (reason) => notice('preallocation-failed', preallocationWarning(reason)))
    : undefined;
  return {
    ...SEGMENT_SIZES,
    segmentBytes: SEGMENT_BYTES,
    overwritesTakeSpace: copying !== undefined,
    preallocate: preallocator?.preallocate,
    generateReplicaId: () => randomInt(1, 2 ** 48 - 1),
    fatal: (error) =>
      exit.end(
        EXIT_TRY_AGAIN,
        'disk-failed',
        `the disk failed, so this replica is stopping: ${error.message}`,
      ),
    onWrite: () => writes.begin(),
    onSynced: (bytes, records) => {
      observe({ kind: 'logSynced', durationMs: writes.end(), bytes, records });
    },
  };
}
