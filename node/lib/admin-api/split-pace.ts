/**
 * The request with which a replicator slows down the source of a split, so that the new shard can catch up.
 */
import type { HttpRequest } from './http-client.ts';

export const PACE_ROUTE = '/v1/shard/pace';
/** The source keeps this share of its time for writes, so that a split cannot stop it. */
export const PACE_PERCENT_MIN = 2;
export const UNPACED_PERCENT = 100;
/** A replica forgets the request after this time, so a replicator that has died slows nobody. */
export const PACE_HOLD_MS = 3_000;
/** The request is repeated this often, so that it outlasts a few delays. */
export const PACE_RENEWAL_MS = 500;

/** `percent` is the share of its time that the leader may spend on executing writes. */
export function paceRequest(percent: number): HttpRequest {
  return { method: 'POST', path: `${PACE_ROUTE}?percent=${percent}` };
}
