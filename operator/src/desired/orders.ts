/** The ConfigMap with startup orders for pods: see `plan/steps/orders.ts`. A change restarts no pods. */
import type { V1ConfigMap } from '@kubernetes/client-node';
import { ordersName } from './names.ts';
import { ownedMetadata, type Owned } from './owned-object.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

export const ORDERS_KEY = 'orders.json';

export function orders(input: DesiredStateInput): Owned<V1ConfigMap> {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: ownedMetadata(input, ordersName(input.metadata.name)),
    data: { [ORDERS_KEY]: JSON.stringify(input.orders) },
  };
}
