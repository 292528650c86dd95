/** Settings of the replicas that can change while the cluster runs. */
import { atLeast, boolean, defaulted, optional, quantity, record } from '../schema/description.ts';

const QUOTA_MIN = '1Mi';

export const ENGINE = record("The replicas' settings. A change restarts the pods one at a time.", {
  dataQuota: optional(
    quantity(
      'The limit for all keys and values, with 112 bytes added for each key. Above it, the cluster evicts keys where a policy allows that, and otherwise refuses writes and still accepts deletes. At most a third of storage.size. The memory limit sets a quota, too, and the lower one applies. While the field is set, CONFIG SET cannot change maxmemory.',
      {
        rules: [
          atLeast(
            QUOTA_MIN,
            `must be at least ${QUOTA_MIN}: to leave the quota to the memory limit, omit the field`,
          ),
        ],
      },
    ),
  ),
  leaseReads: defaulted(
    boolean(
      'Whether the leader answers reads by a lease. This is faster, but reads can be stale if a clock runs wrong by a fifth or a machine freezes.',
    ),
    false,
  ),
});
