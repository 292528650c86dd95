/**
 * Starts and controls the liveness thread, from the main thread. While the main thread is busy, that thread
 * sends pulses to the peers and answers probes (docs/internals/decisions/0051).
 */
import type { Duplex } from 'node:stream';
import { Worker } from 'node:worker_threads';
import { LIVENESS_PROGRAM } from '../../../lib/installed-files.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import { PortStream } from './port-stream.ts';
import { PROGRESS_COUNTER } from '../../../lib/progress-counter.ts';
import type {
  FromThread,
  ProbeAnswers,
  PulseTarget,
  RelayedClient,
  SharedState,
  ToThread,
} from './thread-protocol.ts';

/** The thread allocates next to nothing. */
const YOUNG_GENERATION_MIB = 1;
/** How often the main thread shows that its event loop runs: at least twice between two checks. */
const TICK_INTERVAL_MS = 20;

export class LivenessThread {
  readonly #start = Promise.withResolvers<void>();
  /** Resolves when the thread has loaded its code. */
  readonly started = this.#start.promise;
  readonly #worker: Worker;
  readonly #shared: SharedState = {
    ticks: new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)),
    isIdle: new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)),
    steps: PROGRESS_COUNTER,
    leader: new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT)),
    isPortOpen: new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)),
  };
  readonly #onDisconnected = new Map<number, (reason: string) => void>();
  #connections = 0;
  #tickTimer: NodeJS.Timeout | undefined;
  #adopt: ((connection: Duplex & RelayedClient) => void) | undefined;

  /**
   * The thread does not keep the process alive. If the thread fails, the process must exit, because the
   * thread shares the admin port.
   */
  constructor(onFailure: (error: Error) => void) {
    const { NODE_COMPILE_CACHE } = process.env;
    this.#worker = new Worker(LIVENESS_PROGRAM, {
      workerData: this.#shared,
      // Modules that are preloaded into the replica, such as agents, must not run here.
      execArgv: [],
      env: NODE_COMPILE_CACHE === undefined ? {} : { NODE_COMPILE_CACHE },
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MIB },
    });
    this.#worker.on('error', onFailure);
    this.#worker.on('message', (message: FromThread) => this.#receive(message));
    this.#worker.unref();
    this.useOwnTimer();
  }

  /** Shows that the event loop runs. */
  readonly noteTick = (): void => {
    Atomics.add(this.#shared.ticks, 0, 1);
  };

  /** Calls `noteTick` from a timer, before the replica's ticks have started and after they have stopped. */
  useOwnTimer(): void {
    this.useReplicaTicks(false);
    this.#tickTimer = setInterval(this.noteTick, TICK_INTERVAL_MS).unref();
  }

  /** The replica's ticks must call `noteTick` from now on. While it is idle, the thread checks less often. */
  useReplicaTicks(isIdle: boolean): void {
    clearInterval(this.#tickTimer);
    Atomics.store(this.#shared.isIdle, 0, isIdle ? 1 : 0);
    this.noteTick();
  }

  /** Sets the leader that pulses name. */
  readonly noteLeader = (leader: ReplicaId | undefined): void => {
    this.#shared.leader[0] = leader ?? 0;
  };

  /** Opens a pulse connection. The returned function closes it, after which `onClosed` is not called. */
  connect(target: PulseTarget, onClosed: (reason: string) => void): () => void {
    this.#connections += 1;
    const id = this.#connections;
    this.#onDisconnected.set(id, onClosed);
    this.#send({ kind: 'connect', id, target });
    return () => {
      if (this.#onDisconnected.delete(id)) this.#send({ kind: 'disconnect', id });
    };
  }

  /**
   * Lets the thread accept connections on listening sockets while the main thread is busy. `adopt` receives
   * those that are not probes. Call this only once, and `unsharePort` before the sockets are closed.
   */
  sharePort(
    descriptors: readonly number[],
    connectionsMax: number,
    adopt: (connection: Duplex & RelayedClient) => void,
  ): void {
    this.#adopt = adopt;
    Atomics.store(this.#shared.isPortOpen, 0, 1);
    this.#send({ kind: 'sharePort', descriptors, connectionsMax });
  }

  unsharePort(): void {
    Atomics.store(this.#shared.isPortOpen, 0, 0);
  }

  setProbeAnswers(answers: ProbeAnswers): void {
    this.#send({ kind: 'answers', answers });
  }

  #send(message: ToThread): void {
    this.#worker.postMessage(message, []);
  }

  #receive(message: FromThread): void {
    if (message.kind === 'started') return this.#start.resolve();
    if (message.kind === 'relay') {
      const { port, client } = message;
      return this.#adopt?.(Object.assign(new PortStream(port), client));
    }
    const onClosed = this.#onDisconnected.get(message.id);
    this.#onDisconnected.delete(message.id);
    onClosed?.(message.reason);
  }
}
