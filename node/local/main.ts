/** `npm start`: the replicas of a cluster and a gateway on this machine, one process each, until Ctrl-C. */
import { optionsOrExit } from '../lib/cli/command-line.ts';
import { reportFailure } from '../lib/cli/process-output.ts';
import { InvalidInput } from '../lib/errors.ts';
import { memoryLimitBytes } from '../lib/memory-limit.ts';
import { requireFreePorts, requireFreeSentinelPorts } from './free-ports.ts';
import { requireAcceptedCertificate } from './gateway-certificate.ts';
import { parseLocalOptions, replicasOfAllShards } from './options.ts';
import { runLocalCluster } from './local-cluster.ts';
import { divideMemory } from './memory-shares.ts';
import { withOwnSecret } from './own-secret.ts';
import { onParentGone } from './parent-watch.ts';
import { prepareDirectory } from './prepare-directory.ts';
import { REPLICA_PROGRAM } from './supervisor.ts';

const options = optionsOrExit(() => parseLocalOptions(process.argv.slice(2), process.env));

const shutdown = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => shutdown.abort());
// Only under npm: a shell that starts this program in the background may legitimately exit first.
if (process.env['npm_lifecycle_event'] !== undefined) onParentGone(() => shutdown.abort());
// The reader of the output has exited, as `head` does. The default handler would not stop the replicas first.
process.stdout.removeAllListeners('error').on('error', () => shutdown.abort());

try {
  await requireFreePorts(options.portBase, replicasOfAllShards(options), options.gatewayPort);
  if (options.sentinel !== undefined) await requireFreeSentinelPorts(options.sentinel.port, options.replicas);
  if (options.gatewayPort !== undefined) await requireAcceptedCertificate(options.access);
  await prepareDirectory(options, shutdown.signal);
  const memory = divideMemory(memoryLimitBytes(), options.replicas, replicasOfAllShards(options));
  const access = withOwnSecret(options.access, options.directory);
  const all = { ...options, access, memory, program: REPLICA_PROGRAM };
  process.exit(await runLocalCluster(all, console.log, shutdown.signal));
} catch (error) {
  if (!(error instanceof InvalidInput)) process.exit(reportFailure('paxoskv', error, false));
  console.error(error.message);
  process.exit(2);
}
