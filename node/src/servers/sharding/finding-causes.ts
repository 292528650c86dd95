/** The ways in which sharding affects a request, each with its reason in the metric and its remedy. */
import type { ShardingRefusal } from '../../events/replica-events.ts';
import { ALL_SLOTS_IN_SCRIPT, CROSS_DATABASE, FOREIGN_PATTERN } from '../../kv/sharding/refusals.ts';
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import { CROSS_SLOT_SETTING, PIPELINE_ORDER_SETTING } from '../../../lib/sharding/gateway-settings.ts';

export const CAUSES = {
  redisPort: {
    reason: 'redis-port',
    remedy: 'Connect through a gateway or with a cluster client, or use a database other than 0.',
  },
  sync: { reason: 'redis-port', remedy: 'Send SYNC to the cluster port of each shard.' },
  slots: {
    reason: 'cross-slot',
    remedy: 'Give the keys one hash tag, send separate requests, or use a database other than 0.',
  },
  scriptSlots: {
    reason: 'cross-slot',
    remedy: 'Give all keys that the script uses one hash tag, or run it in a database other than 0.',
  },
  allKeys: {
    reason: 'cross-slot',
    remedy: 'Send this command by itself, outside of scripts, transactions and PXKV.ONCE.',
  },
  sortPattern: {
    reason: 'cross-slot',
    remedy: 'Put the hash tag of the sorted key before the first * of each BY and GET pattern.',
  },
  databases: {
    reason: 'cross-database',
    remedy: 'Use separate requests for database 0 and for the other databases.',
  },
  dividedValues: {
    reason: 'cross-slot',
    remedy: `Give the keys one hash tag, or set them separately. If concurrent commands may leave a mix of their values, set ${CROSS_SLOT_SETTING} to divide.`,
  },
  divided: {
    reason: 'divided',
    remedy: `If the command must be atomic, give its keys one hash tag, and set ${CROSS_SLOT_SETTING} to refuse.`,
  },
  pipeline: {
    reason: 'pipeline',
    remedy: `Set ${PIPELINE_ORDER_SETTING} to slot if no application needs the order between hash slots, or use a hash tag.`,
  },
} as const satisfies Record<string, { readonly reason: ShardingRefusal; readonly remedy: string }>;

export type Cause = keyof typeof CAUSES;

/** Returns undefined if the error only says that the keys are in several hash slots. */
export function specialCauseOf(refusal: ErrorReply): Cause | undefined {
  if (refusal === CROSS_DATABASE) return 'databases';
  if (refusal === FOREIGN_PATTERN) return 'sortPattern';
  return refusal === ALL_SLOTS_IN_SCRIPT ? 'allKeys' : undefined;
}
