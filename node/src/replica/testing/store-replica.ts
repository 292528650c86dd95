/**
 * A test double of `ReplicaApi` with a real store and no cluster. It executes commands immediately, in order.
 */
import { FairQueue } from '../../flow/fair-queue.ts';
import { countServedKeys, dataStatus, gatewayStatus, keyCounts } from '../status/data-status.ts';
import { Store } from '../../kv/store.ts';
import { BALLOT_NONE } from '../../paxos/ballot.ts';
import { Broker } from '../../pubsub/broker.ts';
import {
  streamRead,
  type Outcome,
  type PeerStatus,
  type LimitInputs,
  type ReplicaApi,
  type ReplicaStatus,
  type ReplySink,
  type Staleness,
} from '../replica-api.ts';
import { ClientPause } from '../pause/client-pause.ts';
import { PendingPops } from '../blocking/pending-pops.ts';
import { PausedRead, PausedWrite } from '../../kv/execution/paused-command.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import { EvictionProposer } from '../eviction/eviction-proposer.ts';
import { ResumableSessions } from '../resumable/resumable-sessions.ts';
import type { WriteSink } from '../bundles/pending-writes.ts';
import { searchStatus } from '../status/search-status.ts';

export const SELF = 0x3f9a00c1d2e4;
export const OTHER = 0x0000000000aa;

export function member(id: number, clusterPort: number): PeerStatus {
  const addresses = {
    host: '127.0.0.1',
    peerPort: 7379,
    redisPort: 6379,
    clusterPort,
    httpPort: 8379,
    adminPort: 9379,
  };
  return { id, voter: true, addresses, connected: true, lagSlots: 0, roundTripMs: 1 };
}

export class StoreReplica implements ReplicaApi {
  readonly store = new Store();
  readonly pendingPops = new PendingPops();
  readonly definitions = this.store.state.definitions;
  readonly #position = { applied: 0, historySlot: 0, epoch: BALLOT_NONE, isPrimary: true };
  readonly broker = new Broker(
    this.store,
    { send: () => false, nowMs: () => 0, wake: () => undefined },
    { position: this.#position, isReplaying: () => false },
  );
  readonly sessions: ResumableSessions = new ResumableSessions(this.store, {
    requests: this,
    bookkeeping: this,
    nowMs: () => this.nowMs,
    wake: () => setImmediate(() => this.sessions.work()),
  });
  /** No leader ends a pause here when its time is over, unless that is at once. */
  readonly pause: ClientPause = new ClientPause({
    definitions: () => this.definitions,
    isPrimary: () => true,
    logTimeMs: () => this.nowMs,
    write: (code, args, sink, token) => {
      this.#answer(code, args, sink, token);
      if (args[0] === 'enforce') this.#answer(code, ['expire'], { settle: () => undefined }, 0);
    },
    queries: { peers: [], ask: () => undefined, handle: () => undefined },
  });
  /** If set, commands get this outcome and are not executed. */
  failure: Outcome | undefined;
  statusChanges: Partial<ReplicaStatus> = {};
  reads = 0;
  writes = 0;
  staleReads = 0;
  readonly staleness: Staleness = { slot: 11, ageMs: 250 };
  /** While this is true, no request is admitted. */
  congested = false;
  readonly #queue = new FairQueue(() => !this.congested, setImmediate);
  readonly admission = { writes: this.#queue, reads: this.#queue, expectedCost: (): number => 1 };
  nowMs = 1_800_000_000_000;
  /** Runs once before the next write is executed, to simulate a concurrent client. */
  beforeWrite: (() => void) | undefined;
  /** Whether it replies in a later turn, as a cluster does, or synchronously. */
  readonly #answersLater: boolean;

  constructor(answers: 'later' | 'at once' = 'at once') {
    this.#answersLater = answers === 'later';
  }

  write(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    this.writes += 1;
    this.#position.applied += 1;
    this.#position.historySlot += 1;
    const before = this.beforeWrite;
    this.beforeWrite = undefined;
    before?.();
    this.#answer(code, args, sink, token);
  }

  read(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    this.reads += 1;
    this.#answer(code, args, sink, token);
  }

  readStale(code: number, args: readonly string[], sink?: ReplySink, token = 0): Outcome {
    this.staleReads += 1;
    return this.#execute(code, args, sink, token);
  }

  /** The number of connections that are paused by backpressure. */
  get waiting(): number {
    return this.#queue.length;
  }

  relieve(): void {
    this.congested = false;
    this.#queue.review();
  }

  status(): ReplicaStatus {
    return {
      id: SELF,
      cluster: '00112233445566778899aabbccddeeff',
      version: this.store.state.agreedVersion,
      role: 'leader',
      leader: SELF,
      ballot: { round: 7, replica: SELF },
      promised: BALLOT_NONE,
      chosen: 12,
      applied: 11,
      durable: 13,
      members: [member(SELF, 5379)],
      removed: [],
      changeUnderWay: false,
      revision: this.store.state.revision,
      ...keyCounts(this.store),
      searchIndexes: searchStatus(this.store),
      data: dataStatus(this.store),
      scriptMemory: { budgetBytes: this.store.units.memoryBudgetBytes, affordableBytes: 2 ** 30 },
      sessions: { open: this.store.state.sessions.size, evicted: this.store.state.sessions.evicted },
      gateways: gatewayStatus(this.store),
      digest: { slot: 11, value: this.store.state.digest.text },
      ready: true,
      unreadyReasons: [],
      uptimeMs: 1234,
      details: () => ({
        log: { bytes: 0, unwrittenBytes: 0, firstSlot: 1 },
        snapshots: {
          taken: 0,
          runningMs: undefined,
          lastDurationMs: undefined,
          failuresInRow: 0,
          peakDataBytes: undefined,
          newestBytes: 0,
          served: 0,
          logRetainedBytes: 0,
        },
        loadedKeys: 0,
        peerQueueBytes: 0,
        timedWaits: 0,
        countServedKeys: () => countServedKeys(this.store),
        ticksPerSecond: 100,
      }),
      ...this.statusChanges,
    };
  }

  takeScriptFinding(): ReturnType<ReplicaApi['takeScriptFinding']> {
    return this.store.rehearsal.takeFinding();
  }

  get appliedRules(): ReplicaApi['appliedRules'] {
    return this.store.rules;
  }

  get appliedRevision(): number {
    return this.store.state.revision;
  }

  limitInputs(): LimitInputs {
    const { version, scriptMemory } = this.status();
    return { version, affordableBytes: scriptMemory.affordableBytes, requestBytes: 0 };
  }

  #answer(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const outcome = this.#execute(code, args, sink, token);
    if (this.#answersLater) setImmediate(() => sink.settle(token, outcome));
    else sink.settle(token, outcome);
    this.store.effects.release();
    this.#evict();
  }

  /** Does what an idle leader does after a write. */
  #evict(): void {
    const { store, nowMs } = this;
    store.usage.review(nowMs);
    while (store.evictor.isDue) {
      const { code, args } = new EvictionProposer({ store, applied: 0 }).commandsFor({
        slot: 1,
        bundles: [],
        work: 0,
        stampMs: nowMs,
      })[0] as QueuedCommand;
      store.executor.execute(code, args, { nowMs, random: 0 });
      for (const _ of store.evictor.evictInSteps(code, args, 0)) store.effects.release();
    }
  }

  #execute(code: number, args: readonly string[], sink: WriteSink | undefined, token: number): Outcome {
    if (this.failure !== undefined) return this.failure;
    const { executor } = this.store;
    const context = { nowMs: this.nowMs, random: 0 };
    const tag = sink?.sessionTag?.(token);
    const begun = executor.begin(code, args, context, tag);
    if (begun instanceof PausedWrite) return begun.atOnce();
    return begun instanceof PausedRead ? streamRead(begun, sink, token) : begun;
  }
}
