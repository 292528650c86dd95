/** Connects the running parts to the three reasons for stopping them: a halt, retirement and a signal. */
import { timersOn } from '../../../lib/net/pausable-timer.ts';
import type { Started } from '../../replica/start.ts';
import type { PollingDirectory } from '../../sharding/polling-directory.ts';
import { type Closable, closeAll } from '../closable.ts';
import type { Peers } from '../peers/peers.ts';
import type { Halting } from '../recovery/halting.ts';
import type { Setup } from '../setup/setup.ts';
import { Shutdown } from '../shutdown.ts';
import type { Servers } from './servers.ts';

export interface RunningParts {
  readonly shards: PollingDirectory;
  readonly servers: Servers;
  readonly stopTicks: () => void;
  readonly peers: Peers;
  readonly copyCheck: Closable;
  readonly halting: Halting;
}

/** If the replay has failed, this also reports the halt. */
export function prepareToStop(
  { options, exit, events, tracing }: Pick<Setup, 'options' | 'exit' | 'events' | 'tracing'>,
  { replica, log, failure }: Started,
  { shards, servers, stopTicks, peers, copyCheck, halting }: RunningParts,
): void {
  let isStopped = false;
  const startTimer = timersOn(() => (isStopped ? undefined : replica.core.pausableMs));
  const stop = (): void => {
    isStopped = true;
    stopTicks();
    clearInterval(peers.addressReview);
    shards.close();
    replica.loop.close();
  };
  const shutdown = new Shutdown({
    drainMs: options.drainMs,
    leave: (done) => replica.drain.begin(done),
    isCancellingWaits: () => replica.clients.isCancellingWaits,
    startTimer,
    closeServers: (done) => servers.clients.close(done, startTimer),
    // The answer comes within a turn of the replica, which must end before the replica stops.
    prepareRestart: (done) => replica.snapshots.prepareRestart(() => void setImmediate(done)),
    stop,
    closeRest: (done) => {
      const rest = [servers.admin, peers.links, tracing, copyCheck].filter((part) => part !== undefined);
      closeAll(rest, () => log.close(done));
    },
    notice: (text) => events.notice('shutting-down', text),
    exit: (code) => process.exit(code),
  });

  halting.attach(
    {
      revision: () => replica.clients.status().revision,
      stopServing: () => {
        stop();
        closeAll([servers.clients, peers.links], () => {});
        shutdown.noteHalt();
      },
    },
    failure,
  );

  exit.attachShutdown((code) => shutdown.end(code));

  const requestShutdown = (): void => shutdown.request();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, requestShutdown);
  if (options.exitWithParent) process.stdin.on('close', requestShutdown).resume();
}
