/**
 * Sends an admin request to the leader. Any other replica responds with status 421 and names the leader, and
 * the request is then sent there.
 */
import type { HttpRequest } from '../../lib/admin-api/http-client.ts';
import { type Connections, wasNeverSent } from './connections.ts';
import type { Endpoint } from './endpoint.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { jsonObject, problemOf, Refusal } from './problem.ts';
import { survey } from './cluster-status.ts';

/** During an election, replicas may redirect to each other in a loop. */
const REDIRECTS_MAX = 5;
const STATUS_MISDIRECTED = 421;

export interface LeaderResponse {
  /** The leader that executed the request. */
  readonly endpoint: Endpoint;
  readonly body: Readonly<Record<string, unknown>>;
}

/** Finds the leader and sends the request to it. Throws `CommandFailure`. */
export async function sendToLeader(connections: Connections, request: HttpRequest): Promise<LeaderResponse> {
  const { leader, reached } = await survey(connections, request.signal);
  const first = leader ?? reached[0];
  if (first === undefined) throw noLeader();
  return await sendWithRedirects(connections, first.endpoint, request);
}

/** Sends the request to this endpoint, and follows redirects to the leader. Throws `CommandFailure`. */
export async function sendWithRedirects(
  connections: Connections,
  endpoint: Endpoint,
  request: HttpRequest,
): Promise<LeaderResponse> {
  let target = endpoint;
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects += 1) {
    const { status, headers, body } = await sendOnce(connections, target, request);
    if (status >= 200 && status < 300) return { endpoint: target, body: jsonObject(body) ?? {} };
    const leader = URL.parse(headers.location ?? '');
    if (status !== STATUS_MISDIRECTED || leader === null) throw new Refusal(target, problemOf(status, body));
    // The scheme is kept, because a replica behind a TLS proxy does not know that its clients use TLS.
    target = `${target.slice(0, target.indexOf(':'))}://${leader.host}`;
  }
  throw noLeader();
}

/** If the connection breaks, the operation may still have taken effect. */
async function sendOnce(connections: Connections, endpoint: Endpoint, request: HttpRequest) {
  try {
    return await connections.send('admin', endpoint, request);
  } catch (error) {
    const isWrite = (request.method ?? 'GET') !== 'GET';
    if (!(error instanceof CommandFailure) || !isWrite || wasNeverSent(error)) throw error;
    throw new CommandFailure(
      EXIT.unknown,
      `${error.message}; the operation may or may not have taken effect`,
      'check paxosctl status before you repeat the command',
      { cause: error },
    );
  }
}

function noLeader(): CommandFailure {
  return new CommandFailure(
    EXIT.unreachable,
    'the cluster has no leader at the moment',
    'wait a second and repeat the command; paxosctl status shows the replicas',
  );
}
