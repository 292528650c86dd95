/** How gateways serve the requests that concern several shards. */
import { CROSS_SLOT_POLICIES, PIPELINE_ORDERS } from '../../../../node/lib/sharding/gateway-settings.ts';
import { choice, optional, record } from '../schema/description.ts';

export const ROUTING = record(
  'How gateways serve pipelines and commands that span several shards. A change restarts no pod. CONFIG SET cannot override these settings.',
  {
    pipelineOrder: optional(
      choice(
        'With connection, the default, the requests of a connection take effect in order, which costs a round trip at each change of shard. With slot, they run concurrently, and in order only within each hash slot.',
        PIPELINE_ORDERS,
      ),
    ),
    crossSlotCommands: optional(
      choice(
        'With divide, MGET, MSET, DEL, UNLINK, EXISTS, TOUCH, JSON.MGET and JSON.MSET may span hash slots, but are atomic only within each. With refuse, they fail with CROSSSLOT instead. Without this field, MSET and JSON.MSET are refused unless database 0 evicts, and the others are divided.',
        CROSS_SLOT_POLICIES.filter((policy) => policy !== 'auto'),
      ),
    ),
  },
);
