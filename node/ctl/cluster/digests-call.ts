/** Calls `GET /v1/digests`, which returns a replica's digest at each of its most recently applied slots. */
import type { Connections } from '../client/connections.ts';
import type { SlotDigest } from './digest-comparison.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { jsonObject, problemOf, Refusal } from '../client/problem.ts';

/** Throws `CommandFailure`. */
export async function digestsOf(
  connections: Connections,
  endpoint: Endpoint,
  signal: AbortSignal,
): Promise<readonly SlotDigest[]> {
  const answer = await connections.send('admin', endpoint, { path: '/v1/digests', signal });
  if (answer.status !== 200) throw new Refusal(endpoint, problemOf(answer.status, answer.body));
  const digests = jsonObject(answer.body)?.['digests'];
  return Array.isArray(digests) ? (digests as readonly SlotDigest[]) : [];
}
