/**
 * Fetches the entries that a replica has missed. A replica that has fallen behind its leader's window
 * requests chosen entries in chunks. It requests the next chunk once the previous one is on disk, so the
 * slower of the disk and the link sets the pace.
 */
import type { Acceptor } from './acceptor.ts';
import type { ReplicaId, Slot } from './ballot.ts';
import type { Entry } from './entry.ts';
import type { StepBuilder } from './step.ts';
import type { Timing } from './timing.ts';

export class CatchUp {
  readonly #timing: Timing;
  #source: ReplicaId | undefined;
  /** Fetch at least up to this slot. The leader's stream delivers the rest. */
  #through: Slot = 0;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #askedAllAtMs = Number.NEGATIVE_INFINITY;
  #leaderChosen: Slot = 0;

  constructor(timing: Timing) {
    this.#timing = timing;
  }

  /** The highest chosen mark that a leader has reported. */
  get leaderChosen(): Slot {
    return this.#leaderChosen;
  }

  /** Called when a leader reports that its stream begins at `from`. Earlier slots have to be fetched. */
  onLeader(
    leader: ReplicaId,
    from: Slot,
    chosen: Slot,
    nowMs: number,
    acceptor: Acceptor,
    out: StepBuilder,
  ): void {
    if (chosen > this.#leaderChosen) this.#leaderChosen = chosen;
    if (acceptor.acceptedThrough + 1 >= from) return;
    this.#through = from - 1;
    const asked = this.#source === leader && nowMs - this.#askedAtMs < this.#timing.repeatMs;
    if (!asked) this.#request(leader, nowMs, acceptor, out, 'now');
  }

  /** Asks `source` for the entries after the chosen mark, unless a request to it is still in flight. */
  fetch(source: ReplicaId, nowMs: number, acceptor: Acceptor, out: StepBuilder): void {
    this.#through = Math.max(this.#through, acceptor.chosen + 1);
    if (this.#source === source && nowMs - this.#askedAtMs < this.#timing.repeatMs) return;
    this.#request(source, nowMs, acceptor, out, 'now');
  }

  /** Asks every linked peer. A replica does this when it does not know the current configuration. */
  askAll(peers: ReadonlySet<ReplicaId>, nowMs: number, acceptor: Acceptor, out: StepBuilder): void {
    if (nowMs - this.#askedAllAtMs < this.#timing.repeatMs) return;
    this.#askedAllAtMs = nowMs;
    for (const peer of peers) out.send(peer, { kind: 'fetch', from: acceptor.chosen + 1 });
  }

  onChosen(entries: readonly Entry[], nowMs: number, acceptor: Acceptor, out: StepBuilder): void {
    const before = acceptor.chosen;
    for (const entry of entries) acceptor.learnChosenEntry(entry, out);
    if (acceptor.chosen === before || this.#source === undefined) return;
    if (acceptor.chosen < this.#through) this.#request(this.#source, nowMs, acceptor, out, 'afterSync');
    else this.#source = undefined;
  }

  /** Called when a snapshot has replaced some or all of the missing entries. Fetching resumes after it. */
  onInstalled(nowMs: number, acceptor: Acceptor, out: StepBuilder): void {
    if (this.#source === undefined) return;
    if (acceptor.chosen < this.#through) this.#request(this.#source, nowMs, acceptor, out, 'now');
    else this.#source = undefined;
  }

  onTick(nowMs: number, acceptor: Acceptor, out: StepBuilder): void {
    if (this.#source === undefined || nowMs - this.#askedAtMs < this.#timing.repeatMs) return;
    if (acceptor.chosen >= this.#through) this.#source = undefined;
    else this.#request(this.#source, nowMs, acceptor, out, 'now');
  }

  #request(
    source: ReplicaId,
    nowMs: number,
    acceptor: Acceptor,
    out: StepBuilder,
    when: 'now' | 'afterSync',
  ): void {
    this.#source = source;
    this.#askedAtMs = nowMs;
    const message = { kind: 'fetch', from: acceptor.chosen + 1 } as const;
    if (when === 'now') out.send(source, message);
    else out.sendAfterSync(source, message);
  }
}
