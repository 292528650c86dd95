/** Settings of the replicas that can change while the cluster runs. */
import { atLeast, boolean, defaulted, optional, quantity, record } from '../schema/description.ts';

const QUOTA_MIN = '1Mi';

export const ENGINE = record("The replicas' settings. A change restarts the pods one at a time.", {
  dataQuota: optional(
    quantity(
      'The size limit for all keys and values, counting 112 bytes of overhead per key. Above it, the cluster evicts keys if an eviction policy allows that. Otherwise it rejects writes but still accepts deletes. The memory limit also implies a quota, and the lower of the two applies. While this field is set, CONFIG SET cannot change maxmemory. It can be at most a third of storage.size.',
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
      "Whether the leader serves reads under a lease. This is faster, but reads can be stale if a clock's rate is off by 20% or a machine freezes.",
    ),
    false,
  ),
});
