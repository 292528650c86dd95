/**
 * The only loop of a replica. Events gather in an inbox. One turn drains it, steps the core, and performs each
 * step in its order (send, write, send what must wait for the write). It proposes the writes that clients have sent, and
 * starts one write to disk for everything. Then it applies what is chosen, and proposes what has come of that. Meanwhile the
 * next events gather. A turn ends early when nothing has come of its events, as of most votes.
 *
 *     servers ──► pending ───┐                                    ┌──► applier ──► servers
 *     links ────► inbox ─────┼──► core.step ──► messages, writes ─┤
 *     ticks ─────────────────┘                      │             └──► reads ────► servers
 *                                                   └──► log ──► messages after the sync ──► links, inbox
 */
import assert from 'node:assert/strict';
import { haltText } from '../admin-api/halt.ts';
import { decodeMessage, type PeerMessage } from '../codec/message.ts';
import type { SnapshotHeader } from '../snapshot/format/header.ts';
import { isSnapshotMessage } from '../codec/snapshot-message.ts';
import { isPubSubMessage } from '../codec/pubsub-message.ts';
import { Corruption, NewerData } from '../errors.ts';
import type { ReadonlyDefinitions } from '../kv/state/definitions.ts';
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import type { Store } from '../kv/store.ts';
import { commandByCode } from '../kv/execution/registry.ts';
import { type Ballot, type ReplicaId, sameBallot, type Slot } from '../paxos/ballot.ts';
import type { Configuration } from '../paxos/configuration.ts';
import type { Envelope, Event, Step } from '../paxos/message.ts';
import { Paxos } from '../paxos/paxos.ts';
import type { Broker } from '../pubsub/broker.ts';
import type { WriteAheadLog } from '../storage/write-ahead-log.ts';
import { ClusterAdmin } from './members/cluster-admin.ts';
import type { Applier } from './apply/applier.ts';
import { ApplyLoop } from './apply/apply-loop.ts';
import { CatchUpServer } from './peers/catch-up-server.ts';
import { ContentChecks } from './apply/content-checks.ts';
import { Drain, SHUTTING_DOWN } from './health/drain.ts';
import type { Outcome, ReplicaApi, ReplicaStatus, ReplySink, Staleness } from './replica-api.ts';
import { Failure, waitingSinceMs } from './replica-api.ts';
import { ClusterIdentity, PeerRegistry, type PermanentExit } from './peers/peer-registry.ts';
import {
  LEADERLESS_GRACE_MS,
  LONG_READ_MS_MAX,
  READ_DEADLINE_MS,
  READ_WORK_MAX,
  WRITE_DEADLINE_MS,
} from './limits.ts';
import { growthRefusal } from './writes/space-limit-proposer.ts';
import { MessageRelay } from './pubsub/message-relay.ts';
import { messageText } from './peers/message-text.ts';
import { Outbox, withoutSuperseded } from './peers/outbox.ts';
import { Proposer } from './writes/proposer.ts';
import { PendingReads } from './reads/pending-reads.ts';
import { QuarantineMonitor } from './members/quarantine-monitor.ts';
import { ReadGuard } from './reads/read-guard.ts';
import { Readiness } from './health/readiness.ts';
import type { ReplicaOptions } from './replica-options.ts';
import type { PendingWrites } from './writes/pending-writes.ts';
import { Backups } from '../snapshot/backup.ts';
import { SNAPSHOT_SIZES, SnapshotKeeper } from '../snapshot/keeper.ts';
import { DelayedAccepts } from './apply/delayed-accepts.ts';
import { DiskMonitor } from './health/disk-monitor.ts';
import { ScriptBudget } from './writes/script-budget.ts';
import { StaleReads } from './reads/stale-reads.ts';
import { statusOf } from './health/status.ts';
import { TimeKeeper } from './time/time-keeper.ts';
import { WaitingClients } from './blocking/waiting-clients.ts';
import { WaitingReads } from './blocking/waiting-reads.ts';
import { ClusterVersionUpgrade } from './members/cluster-version-upgrade.ts';
import { VersionGate } from './writes/version-gate.ts';

export class Replica implements ReplicaApi {
  readonly #options: ReplicaOptions;
  readonly #core: Paxos;
  readonly #log: WriteAheadLog;
  readonly #applier: Applier;
  readonly #pendingWrites: PendingWrites;
  readonly #pendingReads: PendingReads;
  readonly #outbox: Outbox;
  readonly #logTime: TimeKeeper;
  readonly #proposer: Proposer;
  readonly #catchUpServer: CatchUpServer;
  readonly snapshots: SnapshotKeeper;
  readonly backups: Backups;
  readonly contentChecks: ContentChecks;
  readonly #applying: ApplyLoop;
  readonly #delayedAccepts: DelayedAccepts;
  readonly #readiness = new Readiness();
  readonly #quarantine: QuarantineMonitor;
  readonly #staleReads: StaleReads;
  readonly #messages: MessageRelay;
  readonly broker: Broker;
  readonly #connected = new Set<ReplicaId>();
  readonly #startedAtMs: number;
  readonly #appliedAtStart: Slot;
  readonly peerRegistry: PeerRegistry;
  readonly admin: ClusterAdmin;
  readonly drain: Drain;
  readonly versionUpgrade: ClusterVersionUpgrade;
  readonly scriptBudget: ScriptBudget;
  #exit: PermanentExit | undefined;
  #inbox: Event[] = [];
  #messagesAfterSync: Envelope[] = [];
  #turnPending = false;
  /** Something has come of events, or has been asked for: a whole turn is needed. */
  #isDue = false;
  #closed = false;
  #relieved: (() => void)[] = [];
  /** Chosen, and durable here: what may be read back from the log. */
  #chosenDurable: Slot;
  /** Chosen, and given to the log. */
  #chosenWritten: Slot;
  readonly #disk: DiskMonitor;
  readonly #waitingClients: WaitingClients;
  readonly #waitingReads: WaitingReads;
  readonly #versionGate = new VersionGate({
    version: () => this.#core.configurations.version,
    hasMemberBelow: (version) => this.versionUpgrade.hasMemberBelow(version),
    nowMs: () => this.#options.clock.nowMs(),
    write: (code, args, sink, token) => this.#writeAgreed(code, args, sink, token),
  });
  /** As observers know them. */
  #leader: ReplicaId | undefined;
  #ballot: Ballot;
  #leaderlessSinceMs: number | undefined;

  constructor(options: ReplicaOptions) {
    this.#options = options;
    this.#log = options.log;
    this.#applier = options.applier;
    this.#pendingWrites = options.pendingWrites;
    this.#core = new Paxos({ ...options, isCopy: options.copied !== undefined }, options.restored);
    this.#quarantine = new QuarantineMonitor(this.#core, this, { ...options, step: this.#step });
    const identity = new ClusterIdentity(options.log, options.cluster);
    this.peerRegistry = new PeerRegistry(this.#core, identity, options);
    const readGuard = new ReadGuard(options.readFailed);
    this.#pendingReads = new PendingReads(Math.floor(options.random() * 2 ** 46), readGuard);
    this.#outbox = new Outbox(options.links, options.observe);
    this.snapshots = new SnapshotKeeper({
      ...options,
      core: this.#core,
      outbox: this.#outbox,
      cluster: () => identity.joined,
      sizes: options.snapshotSizes ?? SNAPSHOT_SIZES,
      grownBytes: options.replayedBytes,
      install: this.#install,
      outdated: this.#retireOutdated,
    });
    const offer = (peer: ReplicaId, from: Slot): boolean => this.snapshots.offer(peer, from);
    this.#catchUpServer = new CatchUpServer(options.log, this.#outbox, options.observe, offer);
    this.#logTime = new TimeKeeper(this.#core, this.#applier, this.#outbox, options);
    this.scriptBudget = new ScriptBudget(this.#core, { ...options, connected: this.#connected });
    const timed = { ...options, time: this.#logTime, scriptBudget: this.scriptBudget };
    this.#proposer = new Proposer(this.#core, this.#applier, this.#pendingWrites, this.#outbox, timed);
    const relayed = { ...options, readiness: this.#readiness, connected: this.#connected };
    this.#messages = new MessageRelay(this.#core, this.#outbox, { ...relayed, wake: () => this.#wake() });
    const { broker, deliveries } = this.#messages;
    this.broker = broker;
    this.backups = new Backups(this.#applier, this.#core, () => this.peerRegistry.cluster);
    this.contentChecks = new ContentChecks(this, options);
    const applying = { ...options, deliveries, beginCheck: () => this.contentChecks.begin() };
    this.#applying = new ApplyLoop(this.#core, this.#proposer, this.snapshots, applying);
    this.#delayedAccepts = new DelayedAccepts(this.#applying, () => options.clock.nowMs());
    this.#ballot = this.#core.promised;
    this.#staleReads = new StaleReads(this.#core, this.#applier, this.#readiness, timed);
    this.versionUpgrade = new ClusterVersionUpgrade(options.self, this.#core);
    this.admin = new ClusterAdmin(this.#core, {
      ...options,
      versionUpgrade: this.versionUpgrade,
      step: this.#step,
      bootstrap: (cluster, configuration) => this.bootstrap(cluster, configuration),
      peerRegistry: this.peerRegistry,
      wake: () => this.#wake(),
    });
    this.drain = new Drain(this.#core, this.admin, {
      ...options,
      hasTransferTarget: () => this.#hasTransferTarget,
    });
    options.applier.store.onScriptLog = (text) =>
      options.observe({ kind: 'notice', name: 'script-log', text });
    this.#disk = new DiskMonitor(this.#core, this.#outbox, options);
    this.#waitingClients = new WaitingClients({
      ...options,
      write: (code, args, sink, token) => this.#writeToLog(code, args, sink, token),
    });
    this.#waitingReads = new WaitingReads(
      () => this.#applier.store,
      () => options.clock.nowMs(),
      readGuard,
    );
    this.#startedAtMs = options.clock.nowMs();
    this.#appliedAtStart = options.applier.applied;
    this.#chosenDurable = options.restored.chosen;
    this.#chosenWritten = options.restored.chosen;
  }

  /** To be called every `TICK_MS`. */
  tick(): void {
    const { clock } = this.#options;
    this.#inbox.push({ kind: 'tick', nowMs: clock.nowMs(), clockMs: Math.floor(clock.clockMs()) });
    this.#inbox.push(...this.#delayedAccepts.takeDue());
    this.#logTime.tick();
    this.#pendingReads.retry();
    this.drain.review();
    this.scriptBudget.review();
    this.#options.largeScripts.review(clock.nowMs(), this.snapshots);
    if (!this.#closed) this.#quarantine.tick();
    this.contentChecks.tick();
    this.#isDue = true;
    this.#turn();
    this.#staleReads.noteTurn();
    this.broker.tracking.noteStaleness(this.staleness.ageMs);
  }

  linkUp(peer: ReplicaId): void {
    this.#connected.add(peer);
    // A leader would stream from memory the scripts that the peer must skip: see `#serveCatchUp`.
    this.#core.applied(this.#applier.applied, this.#lastSlotTooLargeFor(peer));
    this.#messages.linkUp(peer);
    this.#receive({ kind: 'linkUp', peer });
    this.#wake();
    this.#logTime.greet(peer);
    this.#proposer.resend();
  }

  linkDown(peer: ReplicaId): void {
    this.#connected.delete(peer);
    this.#messages.linkDown(peer);
    // Later they would pass for a sign of life of a dead leader.
    this.#inbox.push(...this.#delayedAccepts.takeAll());
    this.#receive({ kind: 'linkDown', peer });
    this.#wake();
  }

  frame(peer: ReplicaId, bytes: Uint8Array): void {
    if (this.#applier.failure !== undefined) return;
    const { observe } = this.#options;
    try {
      const message = decodeMessage(bytes);
      observe({ kind: 'received', peer, bytes: bytes.length, text: () => messageText(message) });
      if (this.#disk.mustDrop(message)) observe({ kind: 'droppedForDisk', peer });
      else this.#take(peer, message);
    } catch (error) {
      if (error instanceof NewerData) return this.#retireOutdated(error);
      if (!(error instanceof Corruption)) throw error;
      observe({
        kind: 'notice',
        name: 'frame-dropped',
        text: `dropped an invalid frame of a peer: ${error.message}`,
      });
    }
  }

  #take(peer: ReplicaId, message: PeerMessage): void {
    if (message.kind === 'forward') {
      this.#proposer.offer(message);
      this.#wake();
    } else if (message.kind === 'fetch') {
      this.#serveCatchUp(peer, message.from);
    } else if (isSnapshotMessage(message)) {
      this.snapshots.take(peer, message);
    } else if (isPubSubMessage(message)) {
      this.#messages.take(peer, message);
      this.#wake();
    } else if (message.kind === 'full') {
      this.#disk.note(peer);
    } else if (message.kind === 'logTime') {
      this.#logTime.hear(peer, message.timeMs);
    } else {
      this.peerRegistry.hear(peer, message);
      const event = { kind: 'message', from: peer, message } as const;
      if (this.#delayedAccepts.delay(event)) return;
      this.#staleReads.noteMessage(peer);
      this.#receive(event);
    }
  }

  #lastSlotTooLargeFor(peer: ReplicaId): Slot {
    return this.#options.largeScripts.lastSlotOver(this.scriptBudget.affordableBy(peer));
  }

  /** A peer skips scripts that are too large for it by a snapshot. It repeats its request while that is being taken. */
  #serveCatchUp(peer: ReplicaId, from: Slot): void {
    const { largeScripts } = this.#options;
    const tooLarge = this.#lastSlotTooLargeFor(peer);
    if (
      from <= tooLarge &&
      (this.snapshots.offer(peer, tooLarge) || largeScripts.prepareSnapshot(this.snapshots))
    )
      return;
    this.#catchUpServer.serve(peer, from, this.#chosenDurable);
  }

  /** Once in the life of a cluster, at one unjoined replica: sets the cluster's id and its first configuration. */
  bootstrap(cluster: string, configuration: Configuration): void {
    assert(this.peerRegistry.isEmpty, 'BootstrapOnce: only a replica without a cluster bootstraps one');
    const { self } = this.#options;
    const value = { kind: 'configuration', configuration } as const;
    // Round 0 is below every ballot that a candidate prepares.
    const entries = [{ slot: 1, ballot: { round: 0, replica: self }, value }];
    // In one turn, so that id and configuration are on disk together or not at all.
    this.peerRegistry.join(cluster);
    this.#step({ kind: 'message', from: self, message: { kind: 'chosen', entries } });
    this.#wake();
  }

  /** For good: the replica answers and votes no more, and its process has to end. */
  retire(exit: PermanentExit): void {
    if (this.#exit !== undefined || this.#closed) return;
    this.#exit = exit;
    this.#options.observe({ kind: 'retired', why: exit.kind, reason: exit.reason });
    this.close();
  }

  readonly #retireOutdated = ({ message }: NewerData): void =>
    this.retire({ kind: 'outdated', reason: message });

  // --- What the servers ask -----------------------------------------------------------------------

  write(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    if (this.#closed || this.drain.refusesRequests)
      return sink.settle(token, new Failure('notDone', this.#refusalReason));
    this.#versionGate.write(code, args, sink, token);
  }

  #writeAgreed(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const waiting = commandByCode(code)?.waiting?.(args);
    if (waiting === undefined)
      return this.#writeToLog(code, args, this.#waitingReads.around(code, args, sink), token);
    this.#waitingClients.begin(code, args, waiting, sink, token, this.#options.clock.nowMs());
  }

  #writeToLog(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    if (this.#closed) return sink.settle(token, new Failure('notDone', this.#refusalReason));
    const { chosen, role } = this.#core;
    const isCaughtUp = role === 'leader' && this.#applier.applied === chosen;
    const mayKnow = isCaughtUp && !this.#pendingWrites.mayShrink;
    const refusal = growthRefusal(this.#applier.store, mayKnow, code, args);
    if (refusal !== undefined) return sink.settle(token, refusal);
    this.#pendingWrites.add(code, args, sink, token, this.#options.clock.nowMs());
    this.#wake();
  }

  read(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    if (this.#closed || this.drain.refusesRequests)
      return sink.settle(token, new Failure('notDone', this.#refusalReason));
    const sinceMs = waitingSinceMs(sink, token, this.#options.clock.nowMs());
    this.#pendingReads.add(code, args, this.#waitingReads.around(code, args, sink), token, sinceMs);
    this.#wake();
  }

  publish(message: ChannelMessage, sink: ReplySink, token: number): void {
    if (this.#closed || this.drain.refusesRequests)
      return sink.settle(token, new Failure('notDone', this.#refusalReason));
    this.#messages.publish(message, sink, token);
  }

  readStale(code: number, args: readonly string[], sink?: ReplySink, token?: number): Outcome {
    return this.#staleReads.read(code, args, sink, token);
  }

  get staleness(): Staleness {
    return this.#staleReads.staleness;
  }

  get handovers(): ReplicaApi['handovers'] {
    return this.#waitingClients.handovers;
  }

  get definitions(): ReadonlyDefinitions {
    return this.#applier.store.definitions;
  }

  get congested(): boolean {
    return this.#pendingWrites.isFull || this.#pendingReads.isFull;
  }

  whenRelieved(wake: () => void): void {
    this.#relieved.push(wake);
  }

  status(): ReplicaStatus {
    const nowMs = this.#options.clock.nowMs();
    const reasons = this.#closed
      ? [this.#refusalReason]
      : [...this.drain.reasons, ...this.#readiness.reasons(nowMs, this.peerRegistry, this.#core.quarantine)];
    return statusOf({
      self: this.#options.self,
      cluster: this.peerRegistry.cluster,
      core: this.#core,
      applier: this.#applier,
      connected: this.#connected,
      roundTripMs: (peer) => this.#options.links.roundTripMs(peer),
      contents: this.contentChecks.latest,
      unreadyReasons: reasons,
      uptimeMs: nowMs - this.#startedAtMs,
    });
  }

  get #refusalReason(): string {
    const { failure } = this.#applier;
    if (failure !== undefined) return `this replica has halted: ${haltText(failure.halt)}`;
    return this.#exit?.reason ?? SHUTTING_DOWN;
  }

  get #hasTransferTarget(): boolean {
    const { latest } = this.#core.configurations;
    return latest?.members.some(({ id, voter }) => voter && this.#connected.has(id)) === true;
  }

  /** Writes and reads that wait for their answer; for metrics. */
  get pending(): { readonly writes: number; readonly reads: number } {
    return { writes: this.#pendingWrites.count, reads: this.#pendingReads.count };
  }

  get core(): Paxos {
    return this.#core;
  }

  /** Answers everything with what is known and takes no more. The log is the caller's to close. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#refuseWaiting();
    this.#applier.giveUpReplies();
    this.#pendingWrites.close();
    this.#messages.close();
    this.admin.close(this.#refusalReason);
    this.#pendingReads.close(this.#refusalReason);
    // Servers that wait for room go on, and get a refusal.
    for (const wake of this.#relieved.splice(0)) wake();
    this.snapshots.close();
    this.contentChecks.abandon(this.#refusalReason);
  }

  // --- The turn ---------------------------------------------------------------------------------

  #receive(event: Event): void {
    if (this.#closed) return;
    this.#inbox.push(event);
    // A trace notes in whole turns how far the core is.
    if (this.#options.traceHook !== undefined) this.#wake();
    else if (!this.#mayWait(event)) this.#defer();
  }

  /** True for a vote that changes nothing now: the next turn takes it along, at the latest that of the next tick. */
  #mayWait(event: Event): boolean {
    if (event.kind !== 'message' || event.message.kind !== 'accepted' || event.message.gap) return false;
    const { role, chosen } = this.#core;
    return role === 'leader' ? event.message.mark <= chosen : role === 'follower';
  }

  #wake(): void {
    this.#isDue = true;
    this.#defer();
  }

  #defer(): void {
    if (this.#turnPending || this.#closed) return;
    this.#turnPending = true;
    this.#options.defer(this.#deferredTurn);
  }

  readonly #deferredTurn = (): void => {
    this.#turnPending = false;
    this.#turn();
  };

  #turn(): void {
    if (this.#closed) return;
    if (this.#inbox.length > 0) this.#step({ kind: 'time', nowMs: this.#options.clock.nowMs() });
    while (this.#inbox.length > 0) {
      const events = this.#inbox;
      this.#inbox = [];
      for (const event of events) if (this.#step(event)) this.#isDue = true;
    }
    // Many votes change nothing: those for what is chosen already, and those that are not enough yet.
    if (!this.#isDue && this.#core.leader === this.#leader) return;
    this.#isDue = false;
    if (this.#applier.applied < this.#core.chosen) this.#startNextRound();
    // A tick leaves applying to the turn that is queued: once for each pass of the event loop.
    if (this.#turnPending || this.#apply()) this.#wake();
    if (this.#applier.failure !== undefined) return;
    this.#reviewWaitingClients();
    this.#logTime.noteApplied();
    this.peerRegistry.review();
    this.admin.review();
    this.versionUpgrade.review(this.#step);
    this.#versionGate.review();
    this.#reviewTimes();
    this.#messages.work();
    this.#proposer.submit(this.#disk, this.#step);
    this.#messages.announce(this.#step);
    if (this.#pendingReads.hasGathered && this.#core.leader !== undefined) {
      const nowMs = this.#options.clock.nowMs();
      this.#step({ kind: 'read', id: this.#pendingReads.ask(nowMs), nowMs });
    }
    // A cluster of one has its answers at once.
    this.#runReads();
    this.#sendAfterSync();
    this.#reportLeaderChange();
    if (this.#core.isRemoved)
      return this.retire({ kind: 'removed', reason: 'this replica was removed from the cluster' });
    this.snapshots.endTurn(this.#options.clock.nowMs());
    if (this.#relieved.length > 0 && this.#pendingWrites.isRelieved && this.#pendingReads.isRelieved) {
      for (const wake of this.#relieved.splice(0)) wake();
    }
  }

  /** True when more is left for another turn. An exception halts the replica: it no longer votes, serves or takes snapshots. */
  #apply(): boolean {
    try {
      return this.#applying.run();
    } catch (error) {
      const { failure } = this.#applier;
      const { halted } = this.#options;
      if (failure === undefined || failure.isRead || halted === undefined) throw error;
      this.close();
      halted(failure);
      return false;
    }
  }

  /** So that disks and peers work on the next batch while this replica applies the last one. */
  #startNextRound(): void {
    this.versionUpgrade.review(this.#step);
    this.#messages.work();
    this.#proposer.submit(this.#disk, this.#step);
    this.#sendAfterSync();
    this.#options.links.flush();
  }

  /** True when something is left for the rest of the turn. */
  readonly #step = (event: Event): boolean => {
    const step: Step = this.#core.step(event);
    for (const { to, message } of step.messages) this.#send(to, message);
    for (const write of step.writes) this.#log.append(write);
    for (const envelope of step.messagesAfterSync) this.#messagesAfterSync.push(envelope);
    for (const ready of step.reads) {
      const done = this.#pendingReads.answer(ready, this.#options.clock.nowMs());
      if (done !== undefined) this.#options.observe({ kind: 'readRoundDone', ...done });
    }
    return step.writes.length + step.messagesAfterSync.length + step.reads.length > 0;
  };

  /** A `fetch` is dropped while this replica is busy with what it has. The core repeats it. */
  #send(to: ReplicaId, message: PeerMessage): void {
    if (this.#disk.mustWait(message) || (message.kind === 'fetch' && this.#applying.isBehind)) return;
    this.#outbox.send(to, message);
  }

  #sendAfterSync(): void {
    const envelopes = this.#messagesAfterSync;
    const chosen = this.#core.chosen;
    if (envelopes.length > 0 || chosen > this.#chosenWritten) {
      this.#messagesAfterSync = [];
      this.#chosenWritten = chosen;
      this.#log.whenDurable(() => {
        if (this.#closed) return;
        this.#chosenDurable = Math.max(this.#chosenDurable, chosen);
        for (const { to, message } of withoutSuperseded(envelopes)) {
          if (to === this.#options.self) this.#receive({ kind: 'message', from: to, message });
          else if (message.kind === 'fetch') this.#options.rest(() => this.#send(to, message));
          else this.#outbox.send(to, message);
        }
      });
    }
    this.#log.flush();
  }

  readonly #install = (header: SnapshotHeader, store: Store): void => {
    const slot = header.applier.applied;
    this.#pendingWrites.forgetSubmitted();
    this.#applier.takeOver(header.applier, store);
    this.contentChecks.abandon('this replica has replaced its data with a snapshot');
    this.#options.storeListener?.attach(store);
    this.#waitingClients.attach(store);
    this.#waitingReads.attach();
    this.broker.attach(store);
    this.#step({ kind: 'installed', slot, configurations: header.configurations });
    this.#chosenDurable = slot;
    this.peerRegistry.review();
    this.#wake();
  };

  #runReads(): void {
    if (this.#pendingReads.count === 0) return;
    const { store, applied } = this.#applier;
    const context = { nowMs: this.#logTime.nowMs, random: this.#options.random() };
    if (this.#pendingReads.run(applied, store, context, store.work + READ_WORK_MAX)) this.#wake();
  }

  #reviewWaitingClients(): void {
    if (this.drain.refusesRequests) this.#refuseWaiting();
    if (this.#waitingReads.work({ nowMs: this.#logTime.nowMs, random: 0 })) this.#wake();
    this.#waitingClients.work(this.#options.clock.nowMs(), this.#core.role === 'leader');
  }

  #refuseWaiting(): void {
    this.#versionGate.refuseAll(this.#refusalReason);
    this.#waitingClients.refuseAll(this.#refusalReason);
    this.#waitingReads.refuseAll(this.#refusalReason);
  }

  #reviewTimes(): void {
    const nowMs = this.#options.clock.nowMs();
    const { applied } = this.#applier;
    if (this.#readiness.note(nowMs, applied, this.#core.lastHeard)) {
      this.#options.observe({ kind: 'caughtUp', slot: applied, slots: applied - this.#appliedAtStart });
    }
    this.#disk.review(nowMs);
    this.#expireRequests(nowMs);
  }

  /** Answers clients in time: what has waited too long, or waits without a leader, is refused. */
  #expireRequests(nowMs: number): void {
    this.#pendingWrites.expire(nowMs - WRITE_DEADLINE_MS);
    if (this.#pendingReads.count > 0) {
      this.#pendingReads.expire(nowMs - READ_DEADLINE_MS, nowMs - LONG_READ_MS_MAX);
    }
    if (this.#core.leader !== undefined) {
      this.#leaderlessSinceMs = undefined;
      return;
    }
    this.#leaderlessSinceMs ??= nowMs;
    if (nowMs - this.#leaderlessSinceMs < LEADERLESS_GRACE_MS) return;
    this.#pendingWrites.refuseUnsubmitted('no leader is known');
    this.#pendingReads.refuseGathered(nowMs, 'no leader is known');
  }

  #reportLeaderChange(): void {
    const { leader, promised: ballot } = this.#core;
    if (leader === this.#leader && sameBallot(ballot, this.#ballot)) return;
    // A new ballot without a leader is no news.
    const isNews = leader !== this.#leader || leader !== undefined;
    this.#leader = leader;
    this.#ballot = ballot;
    if (isNews) this.#options.observe({ kind: 'leaderChanged', leader, ballot });
  }
}
