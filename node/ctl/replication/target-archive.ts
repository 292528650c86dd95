/** Asks the archiver of a new shard whether that shard could be restored. */
import { parseArchiveStatus } from '../../lib/admin-api/archive-status.ts';
import { attempt } from './attempt.ts';
import { type ClusterLink, jsonOf } from './cluster-link.ts';

export interface ArchiveReadiness {
  /** Undefined if the shard is archived. */
  readonly obstacle: string | undefined;
  /** Whether its first backup is being written, which may take long. */
  readonly isAdvancing: boolean;
}

export async function archiveReadiness(
  archiver: ClusterLink,
  cluster: string,
  signal: AbortSignal,
): Promise<ArchiveReadiness> {
  const status = await attempt(
    archiver.ask({ path: '/v1/status', signal, parse: (answer) => jsonOf(answer, parseArchiveStatus) }),
  );
  if (status instanceof Error)
    return { obstacle: 'the archiver of the new shard does not respond', isAdvancing: false };
  const { windows, log, errors, running } = status;
  if (status.cluster === cluster && windows.length > 0 && log !== null && errors.log === null)
    return { obstacle: undefined, isAdvancing: false };
  if ((errors.backup ?? errors.log) !== null)
    return { obstacle: 'the archiver of the new shard fails, and its log says why', isAdvancing: false };
  return { obstacle: 'the new shard has not been archived yet', isAdvancing: running !== null };
}
