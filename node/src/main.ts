/** The program that runs one replica. It lists the phases of the process, which `process/` implements. */
import { optionsOrExit } from '../lib/cli/command-line.ts';
import { processLogger } from '../lib/logging/process-logger.ts';
import { parseOptions } from './process/options/options.ts';
import { LinkBinding } from './process/peers/link-binding.ts';
import { contactPeers } from './process/peers/peers.ts';
import { watchVolume } from './process/recovery/cold-data.ts';
import { openDirectory } from './process/recovery/data-directory.ts';
import { Halting } from './process/recovery/halting.ts';
import { replayLog } from './process/recovery/replay.ts';
import { watchCapacity } from './process/serving/capacity-watch.ts';
import { observeReplica } from './process/serving/observed-replica.ts';
import { openServers } from './process/serving/servers.ts';
import { followShards } from './process/serving/shards.ts';
import { prepareToStop } from './process/serving/stopping.ts';
import { startTicks } from './process/serving/ticks.ts';
import { openAccess } from './process/setup/access.ts';
import { routeEvents } from './process/setup/events.ts';
import { Exit } from './process/setup/exit.ts';
import { startLiveness } from './process/setup/liveness.ts';
import { guardMemory, planMemory } from './process/setup/memory.ts';
import { Monitor } from './process/setup/monitor.ts';
import type { Setup } from './process/setup/setup.ts';
import { guardStartup } from './process/setup/startup-memory.ts';
import { loadTracing } from './process/setup/tracing.ts';

// 1. Read the options.
const options = optionsOrExit(() => parseOptions(process.argv.slice(2), process));

// 2. Set up logging, metrics and memory.
const logger = processLogger(options.log);
const exit = new Exit(logger);
const { budget, hub } = planMemory(options);
const monitor = new Monitor(options, hub);
const events = routeEvents(logger, monitor.metrics, exit);
const tracing = options.traces === undefined ? undefined : await loadTracing(options.traces, events, exit);
const memory = guardMemory({ budget, hub }, events, exit);

// 3. Open the credentials before anything starts, since an invalid file is an invalid option.
const access = openAccess(options, monitor, events, exit);
const liveness = startLiveness(exit);
const setup: Setup = { options, logger, exit, hub, monitor, events, tracing, memory, access, liveness };

// 4. Open the data directory and replay the log.
const endStartupGuard = guardStartup(memory.guard, budget.shares, liveness.started);
const directory = openDirectory(setup);
const { copyCheck } = directory;
const halting = new Halting(setup, directory);
const volume = watchVolume(options);
const binding = new LinkBinding(setup, volume);
replayLog(setup, { ...directory, halting, volume, makeLinks: binding.makeLinks }, (started) => {
  const served = observeReplica(setup, started);
  copyCheck.record();
  watchCapacity(setup, started.replica);

  // 5. Open the servers, and let the replica run.
  const shards = followShards(setup, started.replica);
  const servers = openServers(setup, started, { served, shards, binding });
  endStartupGuard();
  const stopTicks = startTicks(setup, started.replica);

  // 6. Contact the peers.
  const peers = contactPeers(setup, started, binding, copyCheck);

  // 7. Serve until a signal arrives, or the replica halts or retires.
  prepareToStop(setup, started, { shards, servers, stopTicks, peers, copyCheck, halting });
});
