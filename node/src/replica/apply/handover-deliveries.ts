/** The deliveries for which `give` waits, because their elements could not return afterwards. */
import { keySlot } from '../../../lib/redis/key-slot.ts';
import { containsSlot } from '../../../lib/sharding/ownership.ts';
import { connectionOf, type Delivery } from '../../kv/state/deliveries.ts';
import type { Store } from '../../kv/store.ts';
import type { ReplicationState } from '../../replication/state.ts';

export const AWAITS_DELIVERIES = 'popped elements are still on their way to clients';

/**
 * The keys of a split move to a shard that gets no verdicts. In a switchover, gateways bring theirs to the new
 * primary, but the processes of this cluster cannot.
 */
export function awaitedDeliveries({ state, rules }: Store, { handover }: ReplicationState): Delivery[] {
  if (!rules.protectsAllPops) return [];
  const slots = handover?.split?.slots;
  return state.deliveries
    .all()
    .filter(({ holder, database, key }) =>
      slots === undefined
        ? connectionOf(holder) === undefined
        : database === 0 && containsSlot(slots, keySlot(key)),
    );
}

/** Called for a `give` whose other conditions hold. After a refusal, all replicas hold their pops back. */
export function refuseGive(store: Store, replication: ReplicationState): string | undefined {
  const { deliveries } = store.state;
  const mustWait = awaitedDeliveries(store, replication).length > 0;
  deliveries.refusedGives = mustWait ? deliveries.refusedGives + 1 : 0;
  return mustWait ? AWAITS_DELIVERIES : undefined;
}
