/**
 * The cluster version determines which formats may appear in the log and how entries are applied. It is part
 * of the configuration, so the members agree on it like on any other value of the log. A replica uses no
 * feature of a later version, even if it supports it. Replicas of different releases therefore compute the
 * same result for every slot.
 *
 * A version is closed when it is released. From then on, every change to a reply, an error text, a limit or a
 * work count that is produced while applying an entry needs the next version and a rule in `kv/rules`.
 */

/** The newest version that this program supports. */
export const VERSION = 8;
/**
 * The version of the previous release. Below it, a replica applies entries and serves no client, and its leader
 * proposes nothing but the next version (invariant ServesOneVersion).
 */
export const VERSION_SERVED_MIN = 7;
/** The oldest version whose entries this program can apply. */
export const VERSION_OLDEST = 1;

/**
 * What the newest version adds outside the state machine. Compare versions with this table, never with a
 * number. `kv/rules` describes how each version applies an entry.
 */
export const SINCE = {
  /** The log refuses writes that disturb a live import. Replicas that support this refuse them earlier too. */
  importGuards: 8,
  /** The leader ends an exemption from the memory budget by itself. */
  lapsingExemptions: 8,
  /** The leader proposes a volume quota, up to which the data may exceed the memory. */
  volumeQuota: 8,
  /** A replica's own snapshots may refer to its runs. */
  localSnapshots: 8,
} as const;

/**
 * The error for a request that needs a later version than the cluster uses. paxosctl matches on this text.
 */
export const OLDER_RELEASE = 'a member runs an older release, which does not support this: upgrade it first';
/** The same for clients, whose request may also fail because the version is held. */
export const VERSION_TOO_LOW = `${OLDER_RELEASE}. If all members are upgraded, remove --max-cluster-version if it is set, and wait until the upgrade finishes by itself, or run paxosctl upgrade finish (on Kubernetes, remove spec.engine.maxClusterVersion, and set spec.clusterVersion)`;

/** Why a replica serves no client beside peers that keep the cluster below `VERSION_SERVED_MIN`. */
export function notServedText(version: number): string {
  return `the cluster uses version ${version}, but this release serves only from version ${VERSION_SERVED_MIN} on: start this replica with release 0.6.0 again and run paxosctl upgrade finish, or stop all replicas and start them with this release (docs/operate/older-data.md)`;
}
