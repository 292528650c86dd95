/** Annotations of a `PaxosCluster` that users or the kubectl plugin set, and the operator reads. */

/** The operator bootstraps no empty cluster. */
export const AWAIT_RESTORE_ANNOTATION = 'paxoskv.dev/await-restore';
/** Each new value requests a backup. */
export const BACKUP_ANNOTATION = 'paxoskv.dev/backup';
/** Asks for a new key in place of the managed certificate authority with this id. */
export const REPLACE_AUTHORITY_ANNOTATION = 'paxoskv.dev/replace-authority';
