/** Discovers the client ports of the replicas through their admin ports. Any replica accepts any request. */
import { VERSION_SERVED_MIN } from '../../src/paxos/cluster-version.ts';
import type { Addresses } from '../../src/paxos/configuration.ts';
import type { Connections } from './connections.ts';
import { type Endpoint, endpointOf } from './endpoint.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { Refusal } from './problem.ts';
import { type Survey, survey } from './cluster-status.ts';

export interface ClientEndpoint {
  readonly addresses: Addresses;
  readonly http: Endpoint;
}

/**
 * Returns the ready replicas first, starting with the leader because it does not have to forward requests.
 * Throws `CommandFailure`.
 */
export async function clientEndpoints(connections: Connections): Promise<ClientEndpoint[]> {
  const found = await survey(connections).catch((error: unknown) => {
    if (!(error instanceof Refusal)) throw error;
    // Callers interpret the status of a `Refusal` as the response to their own request.
    const { exitCode, message, hint, problem } = error;
    throw new CommandFailure(exitCode, message, hint, {
      cause: error,
      ...(problem === undefined ? {} : { problem }),
    });
  });
  requireServedVersion(found);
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

/** Replicas of release 0.6.0 are ready at older versions too, whose transactions and commands differ. */
function requireServedVersion({ reached }: Survey): void {
  const version = Math.max(...reached.map(({ status }) => status.version ?? 0));
  if (version >= VERSION_SERVED_MIN || !reached.some(({ status }) => status.ready)) return;
  throw refused(
    `the cluster uses version ${version}, but this command needs ${VERSION_SERVED_MIN}`,
    'run paxosctl upgrade finish, or use paxosctl 0.6.0',
  );
}

function rank({ status }: { readonly status: { readonly role: string; readonly ready: boolean } }): number {
  return (status.ready ? 2 : 0) + (status.role === 'leader' ? 1 : 0);
}
