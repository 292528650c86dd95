/** Annotations of a `PaxosCluster` that users or the kubectl plugin set, and the operator reads. */

/** The operator bootstraps no empty cluster. */
export const AWAIT_RESTORE_ANNOTATION = 'paxoskv.dev/await-restore';
/** Each new value requests a backup. */
export const BACKUP_ANNOTATION = 'paxoskv.dev/backup';
/** Asks for a new key in place of the managed certificate authority with this id. */
export const REPLACE_AUTHORITY_ANNOTATION = 'paxoskv.dev/replace-authority';
/** Requests the replacement of the member with this replica id. Ids are never reused, so it applies once. */
export const REPLACE_MEMBER_ANNOTATION = 'paxoskv.dev/replace-member';

/** On a primary, `STANDBY_ID/TOKEN` requests a switchover. The token is in its `status.standby`. */
export const SWITCHOVER_ANNOTATION = 'paxoskv.dev/switchover';

/** On a standby, `STANDBY_ID/TOKEN` requests a forced promotion, and confirms that the primary is stopped. */
export const PROMOTE_ANNOTATION = 'paxoskv.dev/promote';

/** On the resource of a shard, replaces its data from the archive: see `shard-restore-request.ts`. */
export const RESTORE_SHARD_ANNOTATION = 'paxoskv.dev/restore-shard';

/** On a copy from another namespace, the name of its own namespace makes it an independent cluster. */
export const DETACH_COPY_ANNOTATION = 'paxoskv.dev/detach-copy';
/** Names the surviving pods from which a cluster that has lost its quorum is recovered. */
export const RECOVER_ANNOTATION = 'paxoskv.dev/recover';
