/** Finds the client ports of the replicas by their admin ports. Any replica accepts any request. */
import type { Addresses } from '../../src/paxos/configuration.ts';
import type { HttpRequest, HttpResponse } from '../../src/admin-api/http-client.ts';
import type { Connections } from './connections.ts';
import { type Endpoint, endpointOf } from './endpoint.ts';
import { EXIT } from '../../src/cli/exit-code.ts';
import { CommandFailure } from '../../src/cli/failure.ts';
import { survey } from '../cluster/cluster-status.ts';

export interface ClientEndpoint {
  readonly addresses: Addresses;
  readonly http: Endpoint;
}

/** The leader's first, since it does not forward requests, then those of ready replicas. Throws `CommandFailure`. */
export async function clientEndpoints(connections: Connections): Promise<ClientEndpoint[]> {
  const found = await survey(connections);
  const endpoints = found.reached
    .filter(({ status }) => status.role !== 'stranger')
    .toSorted((a, b) => rank(b) - rank(a))
    .map(({ endpoint, status }) => {
      const member = found.members.find((each) => each.id === status.id);
      if (member === undefined) return undefined;
      const { addresses } = member;
      return { addresses, http: endpointOf(endpoint, addresses, addresses.httpPort) };
    })
    .filter((server) => server !== undefined);
  if (endpoints.length > 0) return endpoints;
  throw new CommandFailure(
    EXIT.unreachable,
    'none of the reachable replicas belongs to a cluster',
    'create one with paxosctl bootstrap; paxosctl status shows the replicas',
  );
}

function rank({ status }: { readonly status: { readonly role: string; readonly ready: boolean } }): number {
  return (status.ready ? 2 : 0) + (status.role === 'leader' ? 1 : 0);
}

/** Asks one of them; a read is repeated at the next one if that does not answer. Throws `CommandFailure`. */
export async function askClientEndpoint(
  connections: Connections,
  question: HttpRequest,
): Promise<HttpResponse & { endpoint: Endpoint }> {
  const endpoints = await clientEndpoints(connections);
  const isRead = (question.method ?? 'GET') === 'GET';
  let failure: unknown;
  for (const { http } of endpoints) {
    try {
      return { ...(await connections.send('client', http, question)), endpoint: http };
    } catch (error) {
      failure = error;
      if (!isRead) throw unlessRefused(error);
    }
  }
  throw failure;
}

/** If the connection breaks, the change may have been made. */
function unlessRefused(error: unknown): unknown {
  if (!(error instanceof CommandFailure) || error.message.includes('ECONNREFUSED')) return error;
  return new CommandFailure(
    EXIT.unknown,
    `${error.message}; the change may have been made`,
    'read the key before you repeat the command',
    { cause: error },
  );
}
