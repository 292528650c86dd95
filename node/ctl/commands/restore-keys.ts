/** `paxosctl restore-keys`: brings keys from an archive or a backup back into the running cluster. */
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { throwIfInterrupted } from '../../lib/cli/failure.ts';
import { ARCHIVE_FORMS, STORE_OPTIONS } from '../archive/destination-options.ts';
import { TARGET_OPTIONS } from '../archive/restore-target.ts';
import type { Command } from '../cli/command.ts';
import { requestOf, RESTORE_KEYS_OPTIONS } from '../restore-keys/request.ts';

export const RESTORE_KEYS: Command = {
  name: 'restore-keys',
  operands: [],
  summary: 'Restore flushed or earlier keys into the running cluster',
  notes:
    'Without --yes, only shows what would be restored. ' +
    'Later writes are kept, unless --existing replace is given. The command records its progress in the ' +
    'keys paxosctl-restore:…, so it can be interrupted and repeated without restoring anything twice. ' +
    'It needs as much memory as a replica, and access to the Redis port of the cluster.\n' +
    'Exits with 2 if an archive is given without --before-flush, --time or --backup. ' +
    'Exits with 4 if it refuses before it has restored anything, and with 1 if a conflict or an error reply ' +
    'stops it later. See docs/operate/restore-keys.md.',
  options: [
    { name: 'from', value: 'SOURCE', help: `backup file or archive (${ARCHIVE_FORMS})` },
    ...RESTORE_KEYS_OPTIONS,
    ...TARGET_OPTIONS,
    ...STORE_OPTIONS,
  ],
  async run(invocation): Promise<ExitCode> {
    const request = requestOf(invocation.line);
    // Loaded on demand: it needs the whole store, which would slow down the start of every other command.
    const { runRestoreKeys } = await import('../restore-keys/run-restore-keys.ts');
    throwIfInterrupted(invocation.signal);
    await runRestoreKeys(request, invocation);
    return EXIT.ok;
  },
};
