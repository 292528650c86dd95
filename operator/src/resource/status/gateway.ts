/** The status of the gateways. */
import {
  boolean,
  integer,
  list,
  optional,
  record,
  required,
  text,
  type ValueOf,
} from '../schema/description.ts';
import { MESSAGE } from './message.ts';

const COUNT = { min: 0, max: 2 ** 31 - 1 };
export const MISSING_GATEWAYS_MAX = 10;

const MISSING_GATEWAY = record('One node.', {
  node: required(text('The name of the node.', { charactersMax: 253 })),
  reason: required(text('A machine-readable cause, such as Unschedulable.', { charactersMax: 1_024 })),
  message: required(MESSAGE),
});

export type MissingGateway = ValueOf<typeof MISSING_GATEWAY>;

export const GATEWAY_STATUS = record('The gateways, if the cluster has them.', {
  nodes: required(integer('The number of nodes that should run a gateway.', COUNT)),
  readyNodes: required(integer('The number of nodes with a ready gateway.', COUNT)),
  updatedNodes: required(integer('The number of nodes whose gateway has the current settings.', COUNT)),
  misscheduledNodes: optional(
    integer('The number of further nodes whose gateway is not updated because of a taint.', COUNT),
  ),
  downNodes: optional(integer('The number of further nodes that should run a gateway, but are down.', COUNT)),
  outdatedDownNodes: optional(
    integer('How many of those nodes lack a pod with the current settings.', COUNT),
  ),
  missing: optional(
    list(
      `Up to ${MISSING_GATEWAYS_MAX} nodes that have had no ready gateway for a minute.`,
      MISSING_GATEWAY,
      { itemsMax: MISSING_GATEWAYS_MAX, keys: ['node'] },
    ),
  ),
  bound: optional(boolean('True if the Secrets of the cluster lead to the gateways.')),
  started: optional(
    boolean(
      'If the gateways are bound, true once all of them have been ready. Until then, the cluster is not Ready.',
    ),
  ),
});

export type GatewayStatus = ValueOf<typeof GATEWAY_STATUS>;
