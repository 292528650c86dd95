/**
 * The clients of this replica that are blocked in commands such as `BLPOP`. The list of blocked clients is
 * part of the replicated state (`kv/state/waits.ts`). This class holds what only this process knows: whether
 * a client is still connected, and when it times out.
 *
 *     client ──► begin ──► (waits) ──► offered ──► take ──► reply
 *                                │
 *                                └──► gone, or its time is over: end
 *
 * A client that times out is answered immediately, because only this process takes elements for it. Every
 * other step is a command in the log, which is retried until it succeeds. While such a command may take an
 * element, the client waits for its outcome, even beyond its timeout and through a loss of the quorum.
 */
import type { Applier } from '../apply/applier.ts';
import { knownCommand } from '../../kv/execution/registry.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { withLeading } from '../../kv/wrappers/wrapped-arguments.ts';
import { clientCommand } from '../../kv/wrappers/wrapped-commands.ts';
import { ErrorReply, NULL_ARRAY } from '../../../lib/redis/reply.ts';
import type { Reply } from '../../../lib/redis/reply.ts';
import type { Store } from '../../kv/store.ts';
import { SortedList } from '../../kv/state/sorted-list.ts';
import { type Wait, WAITING, type WaitListener } from '../../kv/state/waits.ts';
import type { WaitPlan } from '../../kv/keyspace/wait-plan.ts';
import { HeldDeliveries, type HeldDeliveriesOptions } from './held-deliveries.ts';
import { PendingPops } from './pending-pops.ts';
import { PopGate } from './pop-gate.ts';
import { plainPopRequest } from './pop-size.ts';
import { OFFER_MS_MAX, WAIT_RETRY_MS } from '../limits.ts';
import { blockingDeadlineMs, Failure, NotPrimary, type Outcome } from '../replica-api.ts';
import { keysOfCommand } from '../../kv/acl/catalog.ts';
import { isQuorumFailure } from '../quorum-failures.ts';
import type { WriteSink } from '../bundles/pending-writes.ts';

type WriteToLog = (code: number, args: readonly string[], sink: WriteSink, token: number) => void;

export interface WaitingClientsOptions extends Pick<HeldDeliveriesOptions, 'clock' | 'observe' | 'wake'> {
  readonly self: number;
  readonly incarnation: number;
  readonly applier: Pick<Applier, 'store'>;
  readonly write: WriteToLog;
  readonly availability: { readonly isCutOff: boolean };
}

interface WaitingClient {
  readonly id: number;
  /** The ID as an argument of the log. */
  readonly number: string;
  readonly code: number;
  readonly args: readonly string[];
  readonly plan: WaitPlan;
  readonly sink: WriteSink;
  readonly token: number;
  readonly deadlineMs: number;
  /** When it tries to claim idle entries of a stream. It is infinite if there are no candidates. */
  claimAtMs: number;
  /** Its position among all blocked clients, or 0 until the log has assigned one. */
  ticket: number;
  /** False if the replica was already cut off when the request arrived. It then fails like other requests. */
  readonly awaitsQuorum: boolean;
  /** True once its server has been told that it is blocked. */
  isAnnounced: boolean;
  /** True while the replicated state has its wait. */
  isRegistered: boolean;
  /** True while the command that registers it is in flight. That command takes an element if it finds one. */
  isBeginning: boolean;
  /** The sink of the last command that the `PopGate` has held back. */
  heldSink: WriteSink | undefined;
  /** How many commands were sent to take an element for it, and how many of them have a known outcome. */
  takesSent: number;
  takesKnown: number;
}

interface Task {
  readonly atMs: number;
  readonly run: () => void;
}

export class WaitingClients implements WaitListener {
  readonly pendingPops = new PendingPops();
  readonly #options: WaitingClientsOptions;
  /** The name of this process in the replicated state. All processes of one replica share its prefix. */
  readonly #process: string;
  readonly #deliveries: HeldDeliveries;
  readonly #gate: PopGate;
  readonly #clients = new Map<number, WaitingClient>();
  /** The clients that have a timeout or a claim. */
  readonly #timed = new SortedList<WaitingClient>(
    (one, other) => wakeAtMs(one) - wakeAtMs(other) || one.id - other.id,
  );
  /** The open offers to clients of any replica, each with the time at which it was made. */
  readonly #offers = new Map<Wait, number>();
  /** Deferred work: retries, and writes that the listener must not issue while a command is being applied. */
  #tasks: Task[] = [];
  readonly #endingProcesses = new Set<string>();
  #endingWaits = 0;
  #nowMs = 0;
  /** Offers expire by this time, so that a busy replica is not taken for a dead one: see `PausableClock`. */
  #pausableMs = 0;

  constructor(options: WaitingClientsOptions) {
    this.#options = options;
    this.#process = `${options.self}-${options.incarnation}`;
    this.#gate = new PopGate(options);
    this.#deliveries = new HeldDeliveries(options.applier.store, {
      process: this.#process,
      prefix: `${options.self}-`,
      clock: options.clock,
      observe: options.observe,
      wake: options.wake,
      write: (code, args, done) => this.#write(code, args, done),
      hasClient: (number) => this.#clients.has(number),
    });
    this.attach(options.applier.store);
  }

  /** The number of waiting clients that have a timeout. */
  get countWithTimeout(): number {
    return [...this.#clients.values()].filter(({ deadlineMs }) => Number.isFinite(deadlineMs)).length;
  }

  /** True while the wait or the delivery of a former client is still to be removed from the replicated state. */
  get isEndingWaits(): boolean {
    return this.#endingWaits > 0 || this.#deliveries.isReporting;
  }

  get count(): number {
    return this.#clients.size;
  }

  /**
   * Switches to a store loaded from the disk or from a peer. The events that led to its state are unknown.
   */
  attach(store: Store): void {
    store.state.waits.listener = this;
    this.#deliveries.attach(store);
    this.#offers.clear();
    for (const wait of store.state.waits.all()) {
      this.began(wait);
      if (wait.offeredAt !== undefined) this.offered(wait);
      else if (wait.plan.type === 'stream' && wait.plan.claim !== undefined) this.due(wait, 0);
    }
    for (const client of this.#clients.values()) {
      if (client.ticket === 0 || store.state.waits.get(this.#process, client.number) !== undefined) continue;
      if (isTaking(client))
        this.#answer(
          client,
          new Failure('unknown', 'this replica fell behind and loaded a snapshot from a peer'),
        );
      else this.#beginAgain(client);
    }
  }

  /** Starts a blocking command for a client. */
  begin(
    code: number,
    args: readonly string[],
    planned: WaitPlan | ErrorReply,
    sink: WriteSink,
    token: number,
    nowMs: number,
  ): void {
    if (planned instanceof ErrorReply) return sink.settle(token, planned);
    const id = this.#deliveries.nextNumber();
    const deadlineMs = blockingDeadlineMs(planned.timeoutMs, sink, token, nowMs);
    const client: WaitingClient = {
      id,
      number: String(id),
      code,
      args,
      plan: planned,
      sink,
      token,
      deadlineMs,
      claimAtMs: Number.POSITIVE_INFINITY,
      ticket: 0,
      awaitsQuorum: !this.#options.availability.isCutOff,
      isAnnounced: false,
      isRegistered: false,
      isBeginning: false,
      heldSink: undefined,
      takesSent: 0,
      takesKnown: 0,
    };
    this.#clients.set(id, client);
    this.#setTimer(client);
    this.#begin(client);
  }

  /** Logs a pop that never blocks. The cluster must have a version that protects it. */
  pop(code: number, args: readonly string[], sink: WriteSink, token: number): void {
    const request = plainPopRequest(code, args);
    // A session names the holder itself, and keeps its requests in order.
    if (sink.sessionTag?.(token) !== undefined)
      return void this.#gate.write(request, code, args, sink, token);
    // Only a server that takes receipts can tell whether it writes a reply.
    if (sink.takeReceipt === undefined) return this.#options.write(code, args, sink, token);
    const wrapped = this.#deliveries.wrap(code, args, sink);
    this.#deliveries.sendAhead();
    if (!this.#gate.write(request, INTERNAL.deliverPop, wrapped.args, wrapped.sink, token))
      sink.holdLater?.(token);
  }

  /**
   * Handles offers, timeouts and deferred work. Called in every turn, after applying. It is cheap when idle.
   */
  work(nowMs: number, isLeader: boolean, pausableMs = nowMs): void {
    this.#nowMs = nowMs;
    this.#pausableMs = pausableMs;
    this.#deliveries.work(nowMs);
    this.#gate.work(nowMs);
    if (this.#offers.size > 0) this.#reviewOffers(isLeader);
    this.#expire();
    if (this.#tasks.length === 0) return;
    const tasks = this.#tasks;
    this.#tasks = [];
    for (const task of tasks) {
      if (task.atMs <= nowMs) task.run();
      else this.#tasks.push(task);
    }
  }

  /** Fails all blocked clients, because the replica has stopped. */
  refuseAll(reason: string): void {
    this.pendingPops.endAll();
    this.#gate.refuseAll(reason);
    for (const client of this.#clients.values())
      this.#answer(client, new Failure(isTaking(client) ? 'unknown' : 'notDone', reason));
  }

  /**
   * Fails the blocked clients of a cluster that has stopped serving. Their waits are removed before it serves
   * again, so only a command that begins a wait can still take an element. Its client awaits its outcome.
   */
  refuseForRole(failure: NotPrimary): void {
    for (const client of this.#clients.values()) if (!client.isBeginning) this.#answer(client, failure);
  }

  // --- Called by the store while commands are applied ---------------------------------------------

  began(wait: Wait): void {
    const client = this.#clientOf(wait);
    if (client !== undefined) {
      client.ticket = wait.ticket;
      client.isRegistered = true;
      this.#announce(client);
    } else if (wait.process === this.#process) this.#end(wait.number);
    else if (wait.process.startsWith(`${this.#options.self}-`)) this.#endAllOf(wait.process);
  }

  offered(wait: Wait): void {
    this.#offers.set(wait, this.#pausableMs);
    if (wait.process !== this.#process) return;
    const client = this.#clientOf(wait);
    if (client === undefined) return this.#end(wait.number);
    const { code, args } = clientCommand(client.code, client.args);
    const keys = keysOfCommand(knownCommand(code).name, args).map(({ key }) => key);
    const end = this.pendingPops.begin(keys);
    this.#schedule(0, () => this.#take(client, end));
  }

  due(wait: Wait, atMs: number): void {
    const client = this.#clientOf(wait);
    if (client === undefined) return;
    const { clock, applier } = this.#options;
    // An attempt that comes too early changes nothing, and leads to another call of this method.
    const delayMs = Math.max(0, atMs - applier.store.state.timeMs);
    const claimAtMs = clock.nowMs() + delayMs;
    if (claimAtMs >= client.claimAtMs) return;
    this.#clearTimer(client);
    client.claimAtMs = claimAtMs;
    this.#setTimer(client);
  }

  ended(wait: Wait, reply: Reply | undefined): void {
    this.#offers.delete(wait);
    const client = this.#clientOf(wait);
    if (client === undefined) return;
    if (reply !== undefined) this.#answer(client, reply);
    // The leader considered this process dead and ended its waits. Its clients return to their old positions.
    else this.#beginAgain(client);
  }

  // --- Commands of the log ------------------------------------------------------------------------

  #begin(client: WaitingClient): void {
    if (!this.#isBlocked(client) || client.isRegistered || client.isBeginning) return;
    const { number, ticket, code, args } = client;
    const all = withLeading([this.#process, number, `${ticket}`, `${code}`], args);
    client.isBeginning = true;
    const sink = this.#sinkFor(
      client,
      (outcome) => {
        client.isBeginning = false;
        if (outcome === WAITING || !this.#isBlocked(client)) return;
        if (!(outcome instanceof Failure) || outcome instanceof NotPrimary)
          return this.#answer(client, outcome);
        if (outcome.kind === 'notDone' && (ticket > 0 || (client.awaitsQuorum && isQuorumFailure(outcome)))) {
          this.#announce(client);
          return this.#schedule(WAIT_RETRY_MS, () => this.#begin(client));
        }
        this.#answer(client, outcome);
        if (outcome.kind === 'unknown') this.#end(number);
      },
      client.awaitsQuorum || ticket > 0,
    );
    this.#deliveries.sendAhead();
    this.#writePop(client, INTERNAL.beginWait, all, sink);
  }

  #beginAgain(client: WaitingClient): void {
    client.isRegistered = false;
    this.#schedule(0, () => this.#begin(client));
  }

  /** The reply arrives through `ended`, however long it takes to apply the command. */
  #take(client: WaitingClient, endPop?: () => void): void {
    if (!this.#isBlocked(client)) return endPop?.();
    client.takesSent += 1;
    const take = client.takesSent;
    const sink = this.#sinkFor(client, (outcome) => {
      endPop?.();
      // The commands of one process are applied in order, so this outcome settles all earlier ones too.
      const isKnown = !(outcome instanceof Failure);
      if (isKnown || (outcome.kind === 'notDone' && client.takesKnown === take - 1)) client.takesKnown = take;
      if (!isKnown) this.#schedule(WAIT_RETRY_MS, () => this.#take(client));
    });
    this.#writePop(client, INTERNAL.takeForWait, [this.#process, client.number], sink);
  }

  #writePop(client: WaitingClient, code: number, args: readonly string[], sink: WriteSink): void {
    if (client.plan.type === 'stream') return this.#options.write(code, args, sink, 0);
    if (this.#gate.write(client.plan, code, args, sink, 0)) return;
    client.heldSink = sink;
    // Only a blocked client can leave. Behind a gateway, the end of its session makes the pop take nothing.
    if (sink.sessionTag?.(0) === undefined) this.#announce(client);
  }

  #end(number: string): void {
    this.#endingWaits += 1;
    this.#writeUntilDone(INTERNAL.endWait, [this.#process, number], () => {
      this.#endingWaits -= 1;
    });
  }

  /** The command ends all waits that began before it, so one in flight is enough. */
  #endAllOf(process: string): void {
    if (this.#endingProcesses.has(process)) return;
    this.#endingProcesses.add(process);
    this.#writeUntilDone(INTERNAL.endWaitsOf, [process], () => this.#endingProcesses.delete(process));
  }

  #writeUntilDone(code: number, args: readonly string[], done: () => void, delayMs = 0): void {
    this.#schedule(delayMs, () =>
      this.#write(code, args, (outcome) => {
        if (outcome instanceof Failure && !(outcome instanceof NotPrimary))
          this.#writeUntilDone(code, args, done, WAIT_RETRY_MS);
        else done();
      }),
    );
  }

  /** The command may produce the client's reply, so it waits until there is memory for that. */
  #sinkFor(client: WaitingClient, done: (outcome: Outcome) => void, awaitsOutcome = false): WriteSink {
    const lacksRoom = (): boolean =>
      this.#isBlocked(client) && client.sink.lacksRoom?.(client.token) === true;
    const sessionTag: WriteSink['sessionTag'] = () => client.sink.sessionTag?.(client.token);
    return {
      settle: (_token, outcome) => done(outcome),
      lacksRoom,
      awaitsOutcome: () => awaitsOutcome,
      sessionTag,
    };
  }

  #write(code: number, args: readonly string[], done: (outcome: Outcome) => void): void {
    this.#options.write(code, args, { settle: (_token, outcome) => done(outcome) }, 0);
  }

  #schedule(delayMs: number, run: () => void): void {
    this.#tasks.push({ atMs: delayMs === 0 ? 0 : this.#nowMs + delayMs, run });
  }

  // --- The clients --------------------------------------------------------------------------------

  #clientOf({ process, number }: Wait): WaitingClient | undefined {
    return process === this.#process ? this.#clients.get(Number(number)) : undefined;
  }

  #isBlocked({ id }: WaitingClient): boolean {
    return this.#clients.has(id);
  }

  #answer(client: WaitingClient, outcome: Outcome): void {
    if (!this.#clients.delete(client.id)) return;
    this.#clearTimer(client);
    this.#deliveries.answering(client.id, outcome, client.sink, client.token);
    client.sink.settle(client.token, outcome);
  }

  #announce(client: WaitingClient): void {
    if (client.isAnnounced) return;
    client.isAnnounced = true;
    client.sink.beginWait?.(
      client.token,
      () => this.#leave(client),
      () => isTaking(client),
    );
  }

  /** Called when the client has disconnected. If its wait is registered later, `began` ends it. */
  #leave(client: WaitingClient): void {
    if (!this.#clients.delete(client.id)) return;
    this.#clearTimer(client);
    this.#deliveries.abandon(client.id);
    if (client.heldSink !== undefined) this.#gate.withdraw(client.heldSink);
    if (client.isRegistered) this.#end(client.number);
  }

  /**
   * Handles the timeouts and the claims that are due. A client without a ticket does not time out, because its
   * keys are not known to have been empty.
   */
  #expire(): void {
    const [first] = this.#timed.items;
    if (first === undefined || wakeAtMs(first) > this.#nowMs) return;
    const due = this.#timed.takeWhile((client) => wakeAtMs(client) <= this.#nowMs);
    for (const client of due.toSorted((one, other) => one.id - other.id)) {
      // Answering one client may have ended another.
      if (!this.#isBlocked(client)) continue;
      if (client.deadlineMs <= this.#nowMs && client.ticket > 0 && !isTaking(client)) {
        this.#answer(client, NULL_ARRAY);
        this.#end(client.number);
        continue;
      }
      if (client.claimAtMs <= this.#nowMs && !isTaking(client)) {
        client.claimAtMs = Number.POSITIVE_INFINITY;
        this.#take(client);
      }
      if (this.#isBlocked(client)) this.#setTimer(client);
    }
  }

  #setTimer(client: WaitingClient): void {
    if (Number.isFinite(wakeAtMs(client))) this.#timed.add(client);
  }

  #clearTimer(client: WaitingClient): void {
    if (Number.isFinite(wakeAtMs(client))) this.#timed.delete(client);
  }

  /** A process that does not take an offered element is probably dead, so the leader ends its waits. */
  #reviewOffers(isLeader: boolean): void {
    const unresponsive = new Set<string>();
    for (const [wait, sinceMs] of this.#offers) {
      if (wait.offeredAt === undefined) this.#offers.delete(wait);
      else if (isLeader && this.#pausableMs - sinceMs > OFFER_MS_MAX) {
        unresponsive.add(wait.process);
        this.#offers.set(wait, this.#pausableMs);
      }
    }
    for (const process of unresponsive) this.#endAllOf(process);
  }
}

function wakeAtMs({ deadlineMs, claimAtMs }: WaitingClient): number {
  return Math.min(deadlineMs, claimAtMs);
}

/** True if an element may be on its way to the client. */
function isTaking({ isBeginning, takesSent, takesKnown }: WaitingClient): boolean {
  return isBeginning || takesKnown < takesSent;
}
