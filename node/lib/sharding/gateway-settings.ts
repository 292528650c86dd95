/** The settings that choose how gateways serve a sharded cluster. The first value of each is its default. */

export const PIPELINE_ORDER_SETTING = 'pipeline-order';
export const PIPELINE_ORDERS = ['connection', 'slot'] as const;

export const CROSS_SLOT_SETTING = 'cross-slot-commands';
export const CROSS_SLOT_POLICIES = ['auto', 'divide', 'refuse'] as const;
