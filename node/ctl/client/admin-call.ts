/** Sends an operation to the leader. Another replica answers with status 421 and names the leader; the operation then goes there. */
import type { HttpRequest } from '../../src/admin-api/http-client.ts';
import type { Connections } from './connections.ts';
import type { Endpoint } from './endpoint.ts';
import { EXIT } from '../../src/cli/exit-code.ts';
import { CommandFailure } from '../../src/cli/failure.ts';
import { failureOf, jsonObject, problemOf } from './problem.ts';
import { survey } from '../cluster/cluster-status.ts';

/** During an election, replicas may name each other. */
const REDIRECTIONS_MAX = 5;
const STATUS_MISDIRECTED = 421;

export interface Done {
  /** The leader that did it. */
  readonly endpoint: Endpoint;
  readonly body: Readonly<Record<string, unknown>>;
}

/** Asks the leader, wherever it is. Throws `CommandFailure`. */
export async function askLeader(connections: Connections, question: HttpRequest): Promise<Done> {
  const { leader, reached } = await survey(connections, question.signal);
  const first = leader ?? reached[0];
  if (first === undefined) throw noLeader();
  return await askFollowing(connections, first.endpoint, question);
}

/** Asks this endpoint, or the leader that it names. Throws `CommandFailure`. */
export async function askFollowing(
  connections: Connections,
  endpoint: Endpoint,
  question: HttpRequest,
): Promise<Done> {
  let asked = endpoint;
  for (let redirections = 0; redirections <= REDIRECTIONS_MAX; redirections += 1) {
    const { status, headers, body } = await askOnce(connections, asked, question);
    if (status >= 200 && status < 300) return { endpoint: asked, body: jsonObject(body) ?? {} };
    const leader = URL.parse(headers.location ?? '');
    if (status !== STATUS_MISDIRECTED || leader === null) throw failureOf(asked, problemOf(status, body));
    // With the scheme of the first endpoint: behind a TLS proxy, a replica does not know that it is reached by TLS.
    asked = `${asked.slice(0, asked.indexOf(':'))}://${leader.host}`;
  }
  throw noLeader();
}

/** If the connection breaks, the operation may have been done. */
async function askOnce(connections: Connections, endpoint: Endpoint, question: HttpRequest) {
  try {
    return await connections.send('admin', endpoint, question);
  } catch (error) {
    const changes = (question.method ?? 'GET') !== 'GET';
    if (!(error instanceof CommandFailure) || !changes || error.message.includes('ECONNREFUSED')) throw error;
    throw new CommandFailure(
      EXIT.unknown,
      `${error.message}; the operation may have been done`,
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
