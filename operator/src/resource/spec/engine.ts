/** Settings of the replicas that can change while the cluster runs. */
import { atLeast, boolean, defaulted, integer, optional, quantity, record } from '../schema/description.ts';

const QUOTA_MIN = '1Mi';
/** A longer timeout than a day is no better than none. */
const QUORUM_LOSS_SECONDS_MAX = 86_400;

export const ENGINE = record("The replicas' settings. A change restarts the pods one at a time.", {
  dataQuota: optional(
    quantity(
      'The maximum total size of all keys and values, including 112 bytes of overhead per key. The quota ' +
        'can be at most a third of storage.size. When the data exceeds this quota, the cluster evicts keys ' +
        'according to its eviction policy. If no key can be evicted, the cluster rejects writes that add ' +
        'data. If the memory limit allows less data than this quota, the lower amount applies. While this ' +
        'field is set, CONFIG SET cannot change maxmemory.',
      {
        rules: [
          atLeast(
            QUOTA_MIN,
            `must be at least ${QUOTA_MIN}: to derive the quota from the memory limit, omit the field`,
          ),
        ],
      },
    ),
  ),
  leaseReads: defaulted(
    boolean(
      "Whether the leader serves reads under a lease. This is faster, but reads can be stale if a clock's rate is off by 20% or if the leader's machine is suspended.",
    ),
    false,
  ),
  maxClusterVersion: optional(
    integer(
      'The highest cluster version that the replicas may agree on. It keeps an upgrade from finishing, so that ' +
        'you can still roll back. It never lowers the version, and holds no cluster below version 7.',
      { min: 2, max: 255 },
    ),
  ),
  quorumLossTimeoutSeconds: optional(
    integer(
      'The time without a quorum after which a replica disconnects its clients, so that they reconnect to ' +
        'another replica. If it is omitted, the time is 30 seconds. With 0, clients stay connected.',
      { min: 0, max: QUORUM_LOSS_SECONDS_MAX },
    ),
  ),
});
