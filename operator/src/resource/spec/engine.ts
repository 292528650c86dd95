/** Settings of the replicas that can change while the cluster runs. */
import { atLeast, boolean, defaulted, optional, quantity, record } from '../schema/description.ts';

const QUOTA_MIN = '1Mi';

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
});
