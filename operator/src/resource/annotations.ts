/** Annotations of a `PaxosCluster` that the kubectl plugin sets and the operator reads. */

/** The operator bootstraps no empty cluster. */
export const AWAIT_RESTORE_ANNOTATION = 'paxoskv.dev/await-restore';
/** Each new value requests a backup. */
export const BACKUP_ANNOTATION = 'paxoskv.dev/backup';
