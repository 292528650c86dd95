/**
 * Replays the chosen commands in slot order on the naive store, and compares every reply that a client saw
 * with the result. It also checks that this order is consistent with real time. Together, these checks show
 * that the history is linearizable, that no acknowledged write is lost, and that nothing is executed twice.
 */
import { BatchReader } from '../../src/codec/command-batch.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import type { SessionLimits } from '../../src/kv/state/session-limits.ts';
import { isAgreedOn } from '../../src/kv/execution/version-needed.ts';
import { BALLOT_NONE, compareBallots, type Slot } from '../../src/paxos/ballot.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { Failure } from '../../src/replica/replica-api.ts';
import type { ChosenLog } from './agreement-checker.ts';
import { hasEvictionSettings } from '../clients/eviction-calls.ts';
import { EvictionChecker } from './eviction-checker.ts';
import { isSameReply, replyText } from '../model/same-reply.ts';
import { Violation } from '../violation.ts';
import type { History, Operation } from '../clients/history.ts';
import { type NaiveChange, NaiveStore } from '../model/naive-store.ts';
import type { SearchCounts } from '../model/naive-indexes.ts';
import { checkWholeOrNothing } from './whole-or-nothing.ts';

interface Command {
  readonly code: number;
  readonly args: readonly string[];
}

/** The limits that affect how batches are applied. */
interface Limits {
  readonly sessionLimits?: SessionLimits;
  readonly expireKeysMax?: number;
}

export class ReplyChecker {
  readonly #chosen: ChosenLog;
  readonly #store: NaiveStore;
  readonly #limits: Limits;
  /** Defined in runs whose clients have changed a setting of eviction, or have used documents. */
  readonly eviction: EvictionChecker | undefined;
  /**
   * Keyed by process and request number. Requests that were rejected before their number was final are kept
   * separately.
   */
  readonly #byRequest = new Map<string, Operation>();
  readonly #refused = new Map<string, Operation[]>();
  readonly #readsAt = new Map<Slot, Operation[]>();
  /**
   * Reads whose result does not match the end of their slot. They must match a state between two commands or
   * key expirations of the next slot.
   */
  readonly #unexplained = new Map<Operation, Violation>();
  readonly #executed = new Set<string>();
  #epoch = BALLOT_NONE;
  #batchNumber = 0;
  #stampMs = 0;
  checked = 0;
  /** The revision after each slot. */
  readonly #revisions: number[] = [0];

  constructor(chosen: ChosenLog, history: History, limits: Limits = {}) {
    this.#limits = limits;
    this.#store = new NaiveStore(limits.sessionLimits);
    this.#chosen = chosen;
    if (history.hasDocuments || hasEvictionSettings(history))
      this.eviction = new EvictionChecker(this.#store, limits, history.hasDocuments);
    for (const operation of history.operations) {
      if (operation.path === 'log') this.#noteRequest(operation);
      else if (operation.outcome !== undefined && !(operation.outcome instanceof Failure)) {
        const reads = this.#readsAt.get(operation.slotAtReturn) ?? [];
        reads.push(operation);
        this.#readsAt.set(operation.slotAtReturn, reads);
      }
    }
  }

  #noteRequest(operation: Operation): void {
    const request = `${operation.process}/${operation.request}`;
    const { outcome } = operation;
    if (outcome instanceof Failure && outcome.kind === 'notDone') {
      const refused = this.#refused.get(request) ?? [];
      refused.push(operation);
      this.#refused.set(request, refused);
    } else this.#byRequest.set(request, operation);
  }

  check(): void {
    for (let slot = 1; slot <= this.#chosen.last; slot += 1) {
      this.#store.agreedVersion = this.#chosen.configurations.chosenBy(slot)?.version ?? VERSION;
      const bytes = this.#chosen.batch(slot);
      this.eviction?.beginSlot(slot, bytes);
      if (bytes !== undefined) this.#checkBatch(slot, bytes);
      this.#requireExplained();
      for (const read of this.#readsAt.get(slot) ?? []) this.#checkRead(slot, read);
      this.#revisions.push(this.#store.revision);
    }
    this.#requireExplained();
    this.eviction?.checkEnd();
    const [building] = this.#store.buildingDatabases;
    if (building !== undefined)
      throw new Violation(`Liveness: an index of database ${building} stays unfinished`);
    for (const [request, operation] of this.#byRequest) this.#checkFate(request, operation);
  }

  /** All changes that watchers should have received. Available after the check. */
  get changes(): readonly NaiveChange[] {
    return this.#store.changes;
  }

  /** Available after the check. */
  get searches(): SearchCounts {
    return this.#store.searches;
  }

  /** Available after the check. */
  revisionAt(slot: Slot): number {
    return this.#revisions[slot] ?? 0;
  }

  #checkBatch(slot: Slot, bytes: Uint8Array): void {
    const batch = new BatchReader(bytes);
    const { tag, number } = batch.header;
    const order = compareBallots(tag, this.#epoch);
    if (order < 0 || (order > 0 && number !== 1)) return;
    if (order === 0 && number !== this.#batchNumber + 1) return;
    this.#epoch = tag;
    this.#batchNumber = number;
    this.#stampMs = Math.max(this.#stampMs, batch.header.stampMs);
    this.#store.nowMs = this.#stampMs;
    this.#store.uploads.beginBatch(this.#stampMs);
    if (batch.header.expire)
      this.#store.expireDue(this.#stampMs, this.#limits.expireKeysMax, () => {
        this.eviction?.indexes?.inform(this.#store);
        this.#explainReads();
      });
    let position = 0;
    while (batch.nextBundle()) {
      for (let request = batch.firstRequest; batch.nextCommand(); request += 1) {
        this.#explainReads();
        const { process, code, args } = batch;
        if (this.#store.agreedVersion < 7)
          throw new Violation(`ServesOneVersion: slot ${slot} holds command ${code} below version 7`);
        if (!isAgreedOn(code, args, this.#store.agreedVersion))
          throw new Violation(`VersionIsAgreed: slot ${slot} holds command ${code} of a later version`);
        const reply = this.#store.execute(code, args, this.#stampMs);
        // Commands that the leader generates itself belong to no client request.
        if (process !== 0) this.#checkReply(slot, `${process}/${request}`, { code, args }, reply);
        position += 1;
        this.eviction?.afterCommand(position, code, () => this.#explainReads());
      }
    }
  }

  #checkReply(slot: Slot, request: string, command: Command, reply: unknown): void {
    if (this.#executed.has(request)) throw new Violation(`ExactlyOnce: request ${request} is executed twice`);
    this.#executed.add(request);
    const operation = this.#byRequest.get(request);
    if (operation === undefined || !isSame(operation, command)) {
      const refused = this.#refused.get(request)?.find((other) => isSame(other, command));
      if (refused === undefined) throw new Violation(`NothingInvented: no client sent request ${request}`);
      throw new Violation(`NotDoneMeansNotDone: ${describe(refused)} was executed`);
    }
    if (operation.outcome === undefined || operation.outcome instanceof Failure) return;
    if (operation.slotAtCall >= slot) {
      throw new Violation(
        `RealTime: ${describe(operation)} got slot ${slot}, but slot ${operation.slotAtCall} was acknowledged before the request was sent`,
      );
    }
    this.checked += 1;
    const isRepeated = command.code === INTERNAL.once && Array.isArray(reply) && reply[0] === 1;
    if (!isRepeated) checkWholeOrNothing(operation);
    const violation = difference(slot, operation, reply);
    if (violation !== undefined) throw violation;
  }

  #checkRead(slot: Slot, operation: Operation): void {
    // A stale read may see any past state, but it must be a single consistent state.
    if (operation.path !== 'stale' && operation.slotAtCall > slot) {
      throw new Violation(
        `ReadAfterRound: ${describe(operation)} read slot ${slot}, but slot ${operation.slotAtCall} was acknowledged before the request was sent`,
      );
    }
    this.checked += 1;
    const violation = this.#readDifference(operation);
    if (violation !== undefined) this.#unexplained.set(operation, violation);
  }

  #readDifference(read: Operation): Violation | undefined {
    return difference(read.slotAtReturn, read, this.#store.execute(read.code, read.args, this.#stampMs));
  }

  #explainReads(): void {
    for (const read of this.#unexplained.keys()) {
      if (read.revisionAtReturn === this.#store.revision && this.#readDifference(read) === undefined)
        this.#unexplained.delete(read);
    }
  }

  #requireExplained(): void {
    const [violation] = this.#unexplained.values();
    if (violation !== undefined) throw violation;
  }

  #checkFate(request: string, operation: Operation): void {
    const executed = this.#executed.has(request);
    if (operation.outcome === undefined || operation.outcome instanceof Failure) return;
    if (!executed) {
      throw new Violation(
        `AcknowledgedIsKept: ${describe(operation)} was acknowledged, but is not in the log`,
      );
    }
  }
}

function difference(slot: Slot, operation: Operation, reply: unknown): Violation | undefined {
  if (isSameReply(operation.outcome, reply)) return undefined;
  const seen = replyText(operation.outcome);
  const expected = replyText(reply);
  const invariant = (seen + expected).includes('total_results') ? 'IndexMatchesData' : 'Replies';
  return new Violation(
    `${invariant}: ${describe(operation)} at slot ${slot} returned ${seen}, but the naive store returned ${expected}`,
  );
}

function isSame(operation: Operation, command: Command): boolean {
  return (
    operation.code === command.code &&
    operation.args.length === command.args.length &&
    operation.args.every((arg, index) => arg === command.args[index])
  );
}

function describe(operation: Operation): string {
  const words = operation.args.map((arg) => JSON.stringify(arg)).join(' ');
  return `command ${operation.code} ${words} of client ${operation.client} sent at ${operation.calledAtMs.toFixed(3)} ms`;
}
