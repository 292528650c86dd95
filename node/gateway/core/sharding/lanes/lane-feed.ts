/** Takes requests from the input of a connection for its lanes. */
import { PAYLOAD_BYTES_MAX } from '../../../../lib/gateway-protocol/limits.ts';
import type { HeldRequests } from '../held-requests.ts';
import { describeRequest } from '../request-keys.ts';
import type { RoutingParts } from '../routed-connection.ts';
import type { LaneAdmission } from './lane-admission.ts';
import type { LaneGroup } from './lane-group.ts';

/**
 * Adds as many requests as possible. Returns why the next one was not added: it is `incomplete`, or it waits
 * only because the `order` is `connection`.
 */
export function feedLanes(
  lanes: LaneGroup,
  held: HeldRequests,
  admission: LaneAdmission,
  { connection, buffers: { input }, shards }: RoutingParts,
): 'incomplete' | 'order' | undefined {
  let obstacle: 'incomplete' | 'order' | undefined;
  let end = input.start;
  // Requests are cut from a longer text, because finding each of them in the input would take too long.
  let text = '';
  let textStart = 0;
  for (let head = held.first; head !== undefined; head = held.first) {
    const request = describeRequest(head.words);
    const use = admission.useOf(head, request);
    if (use === 'incomplete') obstacle = use;
    else if (use !== undefined && !lanes.isEmpty && !shards.ordersBySlot) obstacle = 'order';
    if (use === undefined || use === 'incomplete' || obstacle !== undefined || !lanes.takes(request)) break;
    // A stopping gateway lets the lanes run empty, and decides anew before the next command.
    if (connection.drainMs !== undefined && !lanes.isNew) break;
    if (head.end > textStart + text.length) {
      textStart = head.start;
      text = input.between(head.start, Math.max(head.end, head.start + PAYLOAD_BYTES_MAX));
    }
    const own = text.slice(head.start - textStart, head.end - textStart);
    if (use === 'whole') lanes.addWhole(own, head.end, request);
    else lanes.addDivided(own, head.end, use);
    end = head.end;
    held.shift();
  }
  input.handOver(end);
  return obstacle;
}
