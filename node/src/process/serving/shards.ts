/** Starts the parts that talk to the other shards. */
import { AdminCredentials } from '../../auth/admin-credentials.ts';
import type { AssembledReplica } from '../../replica/assemble.ts';
import { PollingDirectory } from '../../sharding/polling-directory.ts';
import { relayMessages } from '../../sharding/shard-relay.ts';
import { finishSplits } from '../../sharding/split-finisher.ts';
import type { Setup } from '../setup/setup.ts';

export function followShards(
  { options, events: { observe }, access }: Pick<Setup, 'options' | 'events' | 'access'>,
  { clients, replication, servingGate }: AssembledReplica,
): PollingDirectory {
  const directory = new PollingDirectory({
    replica: clients,
    replication,
    routing: clients.availability,
    gate: servingGate,
    loadBalancer: options.loadBalancer,
    secrets: new AdminCredentials(clients, {
      secrets: access.clusterSecrets,
      isSecretOptional: options.access.isSecretOptional,
      passwords: access.passwords,
    }),
    tls: access.tls,
    observe,
  });
  relayMessages(clients, directory, observe);
  finishSplits({ directory, replication, delayMs: options.handoverDelayMs, observe });
  return directory;
}
