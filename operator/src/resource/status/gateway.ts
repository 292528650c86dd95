/** The status of the gateways. */
import { integer, optional, record, required, type ValueOf } from '../schema/description.ts';

const COUNT = { min: 0, max: 2 ** 31 - 1 };

export const GATEWAY_STATUS = record('The gateways, if the spec requests them.', {
  nodes: required(integer('The number of nodes that should run a gateway.', COUNT)),
  readyNodes: required(integer('The number of nodes with a ready gateway.', COUNT)),
  updatedNodes: required(integer('The number of nodes whose gateway has the current settings.', COUNT)),
  misscheduledNodes: optional(
    integer('The number of further nodes whose gateway is not updated because of a taint.', COUNT),
  ),
});

export type GatewayStatus = ValueOf<typeof GATEWAY_STATUS>;
