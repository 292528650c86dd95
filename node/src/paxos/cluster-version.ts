/**
 * What a cluster has agreed on being able to do: which formats stand in its log, which commands its replicas apply.
 * The number stands in the configuration, and so is agreed on like any other value of the log. A replica does
 * nothing that needs a later version than that, though it could; so replicas of two releases, one version apart,
 * agree on every slot, and one can be replaced by the other while the cluster serves.
 *
 * | version | what came with it |
 * | --- | --- |
 * | 1 | one configuration for ever, a log that is kept whole |
 * | 2 | snapshots and a log that loses its oldest segments, changes of membership, transfers, leases, sessions, transactions with conditions, a data quota |
 * | 3 | keys past their deadline are absent for every command, commands and transactions may name more keys, errors speak of the present request alone, leaders tell the time of the log, requests for reads name a ballot, `GETBIT`, `SETBIT`, and all command codes from 256 on: Redis's data types, clients that wait, scripts, messages between clients, users, settings |
 */

/**
 * The first version that has each of these features: below it a member may run a release without it.
 * `kv/feature-versions.ts` has the versions that commands need.
 */
export const SINCE = {
  changes: 2,
  transfers: 2,
  leases: 2,
  snapshots: 2,
  startCounts: 2,
  fullDisks: 2,
  logTimes: 3,
  ballotsInReads: 3,
  messages: 3,
} as const;

/** The newest version that this program supports. New clusters begin with it. */
export const VERSION = 3;
/** The oldest version whose clusters it can join and upgrade. */
export const VERSION_OLDEST = 1;

/** The refusal of a request that needs a later version than the cluster uses. */
export const OLDER_RELEASE = 'a member runs an older release, which does not support this: upgrade it first';
