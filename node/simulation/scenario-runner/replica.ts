/**
 * A replica in a scenario: the real consensus core with a driver that acts only on command. Writes, and the
 * messages that depend on them, wait until the scenario persists them.
 */
import assert from 'node:assert/strict';
import type { ReplicaId, Slot } from '../../src/paxos/ballot.ts';
import type { Envelope, Event, LogWrite, ReadReady } from '../../src/paxos/message.ts';
import { Paxos } from '../../src/paxos/paxos.ts';
import { TIMING } from '../../src/paxos/timing.ts';
import { withoutSuperseded } from '../../src/replica/peers/outbox.ts';
import { ScenarioDisk } from './disk.ts';
import { ballotName, envelopeLines, writeName, nameOf, valueName } from './transcript.ts';

/** The result of `step`. In quiet parts of a scenario, only `news` is printed. */
export interface RecentEvent {
  readonly lines: readonly string[];
  readonly news: readonly string[];
  readonly messages: readonly Envelope[];
}

/** `whenDurable` is called before each sync, and the function that it returns after the sync. */
interface SyncObserver {
  whenDurable(): () => void;
}

/** Called with each new core, before its first step. */
export type OnStart = (id: ReplicaId, core: Paxos) => SyncObserver;

export class ScenarioReplica {
  readonly id: ReplicaId;
  disk = new ScenarioDisk();
  /** The copy that was last made of the disk. */
  copy: ScenarioDisk | undefined;
  nowMs = 0;
  #core: Paxos | undefined;
  #unwritten: LogWrite[] = [];
  #held: Envelope[] = [];
  #waitingReads: ReadReady[] = [];
  #role = '';
  readonly #onStart: OnStart | undefined;
  #observer: SyncObserver | undefined;

  constructor(id: ReplicaId, onStart?: OnStart) {
    this.id = id;
    this.#onStart = onStart;
  }

  get name(): string {
    return nameOf(this.id);
  }

  get isUp(): boolean {
    return this.#core !== undefined;
  }

  /** The consensus core. The replica must be running. */
  get core(): Paxos {
    assert(this.#core !== undefined, `${this.name} does not run`);
    return this.#core;
  }

  get hasUnwritten(): boolean {
    return this.#unwritten.length > 0 || this.#held.length > 0;
  }

  start(): void {
    assert(this.#core === undefined, `${this.name} runs already`);
    // A has the shortest election timeout, then B, then C, which makes elections predictable.
    const patience = (this.id - 1) / 4;
    this.#core = new Paxos(
      { self: this.id, timing: TIMING, random: () => patience, lease: false, isCopy: this.disk.isCopy },
      this.disk.restored(),
    );
    this.#observer = this.#onStart?.(this.id, this.#core);
    this.#role = this.#roleText();
    this.#core.step({ kind: 'tick', nowMs: this.nowMs, clockMs: this.nowMs });
  }

  /** Discards the unpersisted writes and the messages that were waiting for them. */
  crash(): void {
    this.#core = undefined;
    this.#unwritten = [];
    this.#held = [];
    this.#waitingReads = [];
  }

  step(event: Event, arrives: (to: ReplicaId) => boolean): RecentEvent {
    const chosenBefore = this.core.chosen;
    const step = this.core.step(event);
    if (this.#hasLearnedProbe(chosenBefore)) this.core.step({ kind: 'newSlotApplied' });
    this.#unwritten.push(...step.writes);
    this.#held.push(...step.messagesAfterSync);
    this.#waitingReads.push(...step.reads);
    const writes = step.writes.filter((write) => write.kind !== 'chosen').map(writeName);
    const news = [...this.#newRole(), ...this.#newlyChosen(chosenBefore), ...this.#readLines(step.reads)];
    const lines = [
      ...envelopeLines(step.messages, this.id, arrives),
      ...(writes.length > 0 ? [`to write: ${writes.join('; ')}`] : []),
      ...envelopeLines(step.messagesAfterSync, this.id, arrives).map((line) => `once written, ${line}`),
      ...news,
    ];
    return { lines, news, messages: step.messages };
  }

  /** Makes all pending writes durable. Returns them, and the messages that may now be sent. */
  persist(): { readonly written: readonly string[]; readonly envelopes: readonly Envelope[] } {
    const written = this.#unwritten.filter((write) => write.kind !== 'chosen').map(writeName);
    const noteSynced = this.#observer?.whenDurable();
    for (const write of this.#unwritten) this.disk.write(write);
    noteSynced?.();
    if (this.core.quarantine === undefined) this.disk.isCopy = false;
    const envelopes = withoutSuperseded(this.#held);
    this.#unwritten = [];
    this.#held = [];
    return { written, envelopes };
  }

  /** The log writes the chosen mark after the entries that it covers. */
  writeWithoutChosenMark(): void {
    for (const write of this.#unwritten) if (write.kind !== 'chosen') this.disk.write(write);
  }

  show(): string[] {
    const { promised, chosen, acceptedThrough, durableThrough, window } = this.core;
    const lines = [
      `${this.name} ${this.#roleText()}; promised ${ballotName(promised)}, chosen ${chosen}, accepted ${acceptedThrough}, on disk ${durableThrough}`,
    ];
    for (const entry of [...this.disk.entries(1, window.first - 1), ...window.from(1)]) {
      const state = entry.slot <= chosen ? 'chosen' : 'accepted';
      lines.push(
        `  slot ${entry.slot} ${valueName(entry.value)}, ${state}, in ballot ${ballotName(entry.ballot)}`,
      );
    }
    return lines;
  }

  /** The value "probe B" stands for the read that a quarantined B sends through the log. */
  #hasLearnedProbe(before: Slot): boolean {
    const { window, chosen } = this.core;
    return [...window.from(before + 1)].some(
      ({ slot, value }) =>
        slot <= chosen &&
        value.kind === 'commands' &&
        Buffer.from(value.bytes).toString() === `probe ${this.name}`,
    );
  }

  #roleText(): string {
    return this.#leaderText() + (this.core.quarantine === undefined ? '' : ', in quarantine');
  }

  #leaderText(): string {
    const { role, leader, leadership } = this.core;
    if (leadership !== undefined) return `leads in ballot ${ballotName(leadership.ballot)}`;
    if (role === 'candidate') return 'is a candidate';
    return leader === undefined ? 'has no leader' : `follows ${nameOf(leader)}`;
  }

  #newRole(): string[] {
    const role = this.#roleText();
    if (role === this.#role) return [];
    this.#role = role;
    return [role];
  }

  #newlyChosen(before: Slot): string[] {
    const lines: string[] = [];
    for (let slot = before + 1; slot <= this.core.chosen; slot += 1) {
      const entry = this.core.window.get(slot);
      assert(entry !== undefined);
      lines.push(`learns that slot ${slot} is chosen: ${valueName(entry.value)}`);
    }
    return lines;
  }

  #readLines(fresh: readonly ReadReady[]): string[] {
    const lines: string[] = [];
    const waiting: ReadReady[] = [];
    for (const read of this.#waitingReads) {
      if (read.index === 0) lines.push(`read ${read.id} has no answer: ask again`);
      else if (read.index <= this.core.chosen)
        lines.push(`read ${read.id} runs, slot ${read.index} is applied`);
      else {
        waiting.push(read);
        if (fresh.includes(read)) lines.push(`read ${read.id} waits until slot ${read.index} is applied`);
      }
    }
    this.#waitingReads = waiting;
    return lines;
  }
}
