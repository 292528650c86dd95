/** Connects a replica that has replayed its log to the metrics, the traces and the logger. */
import { PAXOSKV_VERSION } from '../../../lib/release.ts';
import { ballotText, replicaText } from '../../paxos/ballot.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';
import type { Started } from '../../replica/start.ts';
import { CLIENTS_MAX } from '../../servers/resp/limits.ts';
import { plaintextWarning } from '../setup/plaintext-notices.ts';
import type { Setup } from '../setup/setup.ts';
import { heldVersionText } from './held-version.ts';

type Needs = Pick<Setup, 'options' | 'logger' | 'monitor' | 'events' | 'tracing' | 'access'>;

/** Also logs the start. Returns the replica as clients use it, which traces their requests if enabled. */
export function observeReplica(setup: Needs, started: Started): ReplicaApi {
  const { logger, monitor, tracing } = setup;
  const { replica, recovered } = started;
  monitor.attachReplica(started);
  const served = tracing?.around(replica.clients, recovered.replica) ?? replica.clients;
  replica.clients.sessions.requests = served;
  const own = replicaText(recovered.replica);
  logger.context = () => {
    const { promised } = replica.core;
    const ballot = promised.round === 0 ? undefined : ballotText(promised);
    return { cluster: replica.peerRegistry.cluster, replica: own, ballot };
  };
  logStart(setup, started, own);
  return served;
}

function logStart({ options, events, access }: Needs, { replica, recovered }: Started, own: string): void {
  const { notice } = events;
  const { descriptors, tls } = access;
  const limited = descriptors.clients < CLIENTS_MAX ? `; ${descriptors.text}` : '';
  notice('started', `starting PaxosKV ${PAXOSKV_VERSION} as replica ${own}${limited}`);
  if (tls !== undefined) notice('tls', `using TLS: ${tls.text}`);
  if (tls?.plaintext !== undefined)
    notice('plaintext-allowed', plaintextWarning(options.access.tls?.clientAuthority !== undefined));
  const held = heldVersionText(options.versionMax, replica.core.configurations.latest?.version);
  if (held !== undefined) notice('version-held', held);
  if (options.tracesNotice !== undefined) notice('traces-variable-refused', options.tracesNotice);
  const { cutBytes } = recovered;
  if (cutBytes > 0) {
    const text = `removed ${cutBytes} incomplete bytes from the end of the log, which were never synced`;
    notice('log-cut', text);
  }
}
