/** Opens the ports for clients and the admin port. */
import { ConnectionLimiter } from '../../../lib/net/connection-limits.ts';
import type { SocketBuffers } from '../../../lib/net/socket-buffers.ts';
import { REAL_LOOP } from '../../flow/event-loop.ts';
import type { ReplicaApi, ReplicaStatus } from '../../replica/replica-api.ts';
import type { Started } from '../../replica/start.ts';
import { RefusalCounts } from '../../servers/sharding/refusal-counts.ts';
import type { PollingDirectory } from '../../sharding/polling-directory.ts';
import { type Closable, ClosableGroup } from '../closable.ts';
import type { LinkBinding } from '../peers/link-binding.ts';
import type { Setup } from '../setup/setup.ts';
import { makeAdminServer } from './admin-server.ts';
import { makeClientServers } from './client-servers.ts';
import { withIndexFinding } from '../../servers/sharding/index-finding.ts';

export interface ServerParts {
  /** Receives the requests of clients. */
  readonly served: ReplicaApi;
  readonly shards: PollingDirectory;
  /** Its guard adds to the status why the replica does not dial its peers yet. */
  readonly binding: Pick<LinkBinding, 'guard'>;
}

export interface Servers {
  /** May be closed more than once. */
  readonly clients: Closable;
  readonly admin: Closable;
}

/** A replica that has halted during the replay opens only its admin port. */
export function openServers(
  setup: Setup,
  started: Started,
  { served, shards, binding }: ServerParts,
): Servers {
  const { exit, events, access, memory } = setup;
  const { replica } = started;
  const limiterFor = (connections: number, buffers?: SocketBuffers): ConnectionLimiter =>
    new ConnectionLimiter(connections, (text) => events.notice('accept-failed', text), buffers);
  const shardingRefusals = new RefusalCounts(REAL_LOOP, events.observe, Date.now);
  const clientServers = !started.isHalted
    ? makeClientServers(setup, {
        replica,
        served,
        shards,
        shardingRefusals,
        limiter: limiterFor(access.descriptors.clients, memory.sockets),
      })
    : [];
  const clients = new ClosableGroup(clientServers);
  const admin = makeAdminServer(setup, {
    started,
    status: (): ReplicaStatus => (binding.guard ?? replica.clients).status(),
    shards,
    clientServers: clients,
    shardingFindings: () =>
      withIndexFinding(shardingRefusals.table.report(), replica.clients.status(), Date.now()),
    limiter: limiterFor(access.descriptors.admin),
  });
  for (const server of [...clientServers, admin]) server.listen(exit.listeningOrEnd);
  return { clients, admin };
}
