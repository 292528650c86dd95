/** The program of the liveness thread. It speaks for the main thread while that one is busy. */
import assert from 'node:assert/strict';
import { parentPort, workerData } from 'node:worker_threads';
import { ActivityMonitor, CHECK_INTERVAL_MS, IDLE_CHECK_INTERVAL_MS } from './activity-monitor.ts';
import { ProbeResponder } from './probe-responder.ts';
import { PulseSender } from './pulse-sender.ts';
import type { FromThread, SharedState, ToThread } from './thread-protocol.ts';

/**
 * Probes wait this long for the main thread. With TLS it needs four passes of its event loop to answer one,
 * and the shortest timeout of a kubelet is a second.
 */
const PROBE_WAIT_MS = 200;

assert(parentPort !== null, 'this program runs as a worker thread');
const mainThread = parentPort;
const shared = workerData as SharedState;
const monitor = new ActivityMonitor();
const pulses = new PulseSender((id, reason) =>
  mainThread.postMessage({ kind: 'disconnected', id, reason } satisfies FromThread, []),
);
const probes = new ProbeResponder((port, client) =>
  mainThread.postMessage({ kind: 'relay', port, client } satisfies FromThread, [port]),
);

const isPortOpen = (): boolean => Atomics.load(shared.isPortOpen, 0) === 1;

mainThread.on('message', (message: ToThread) => {
  switch (message.kind) {
    case 'connect':
      return pulses.connect(message.id, message.target);
    case 'disconnect':
      return pulses.disconnect(message.id);
    case 'sharePort':
      return isPortOpen() ? probes.sharePort(message.descriptors, message.connectionsMax) : undefined;
    case 'answers':
      return probes.setAnswers(message.answers);
  }
});

function check(): void {
  const ticks = Atomics.load(shared.ticks, 0);
  const activity = monitor.check(ticks, Atomics.load(shared.steps, 0));
  const isBusy = activity === 'busy';
  if (isBusy) pulses.send({ leader: shared.leader[0] === 0 ? undefined : shared.leader[0], ticks });
  probes.setActive(isBusy && monitor.blockedMs >= PROBE_WAIT_MS && isPortOpen());
  const isIdle = activity === 'responsive' && Atomics.load(shared.isIdle, 0) === 1;
  setTimeout(check, isIdle ? IDLE_CHECK_INTERVAL_MS : CHECK_INTERVAL_MS);
}

setTimeout(check, CHECK_INTERVAL_MS);

mainThread.postMessage({ kind: 'started' } satisfies FromThread, []);
