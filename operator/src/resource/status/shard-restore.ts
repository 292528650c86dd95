/** The restore of one shard in place. */
import { choice, optional, record, required, text, type ValueOf } from '../schema/description.ts';
import { SHARD_RESTORE_CHARACTERS_MAX, tokenOf } from '../shard-restore-request.ts';
import { MESSAGE } from './message.ts';

const CLUSTER_ID = { charactersMax: 32 };

export const SHARD_RESTORE_STATUS = record(
  'The restore of this shard alone, which the annotation paxoskv.dev/restore-shard requests.',
  {
    token: required(
      text(
        'The beginning of the annotation. It changes with every request, so an annotation acts only once.',
        {
          charactersMax: 64,
        },
      ),
    ),
    request: optional(
      record('The last request.', {
        annotation: required(
          text("The annotation's value, possibly truncated.", {
            charactersMax: SHARD_RESTORE_CHARACTERS_MAX,
          }),
        ),
        phase: required(
          choice(
            'The replicas keep running while the archive is verified, and are stopped while it is restored. The shard keeps its old data until the phase is Starting. A failed request is never retried.',
            ['Verifying', 'Restoring', 'Starting', 'Joining', 'Completed', 'Failed'],
          ),
        ),
        message: required(MESSAGE),
      }),
    ),
    result: optional(
      record('The last restore that has replaced the data.', {
        fromCluster: optional(text('The id of the replaced cluster.', CLUSTER_ID)),
        toCluster: required(text('The id of the restored cluster.', CLUSTER_ID)),
        content: required({ ...MESSAGE, meaning: 'The amount of the restored data, and its point in time.' }),
      }),
    ),
    ignoredRequest: optional({ ...MESSAGE, meaning: 'Why the annotation has no effect.' }),
  },
);

export type ShardRestoreStatus = ValueOf<typeof SHARD_RESTORE_STATUS>;
export type ShardRestoreRequest = NonNullable<ShardRestoreStatus['request']>;

interface WithShardRestore {
  readonly shardRestore?: ShardRestoreStatus | undefined;
}

export function isRestorePhase(
  { shardRestore }: WithShardRestore,
  ...phases: readonly ShardRestoreRequest['phase'][]
): boolean {
  return phases.some((phase) => phase === shardRestore?.request?.phase);
}

/** Identifies the work of a restore pod. Returns undefined in the phases that need none. */
export function restoreTaskOf(status: WithShardRestore): string | undefined {
  const request = status.shardRestore?.request;
  if (request === undefined || !isRestorePhase(status, 'Verifying', 'Restoring')) return undefined;
  return `${tokenOf(request.annotation)}/${request.phase}`;
}
