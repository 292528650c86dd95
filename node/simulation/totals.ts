/** Totals over many runs: the count of each kind of fault, and the overall duration. */
import type { ResultOf, Subject } from './subjects.ts';

export class Totals {
  readonly #counts = new Map<string, number>();
  runs = 0;

  add(result: ResultOf<Subject>): void {
    this.runs += 1;
    if ('counts' in result) return this.#count(result.counts);
    const { faults, network, operator } = result;
    const all = {
      ...faults,
      ...operator,
      ...result.copies,
      ...result.damage,
      'replica exited permanently': result.retirements,
      'run with leases': result.lease ? 1 : 0,
      'process exited after a disk error': result.deaths,
      'snapshot taken': result.snapshotsTaken,
      'snapshot installed': result.snapshotsInstalled,
      'frame lost': network.lost,
      'frame duplicated': network.duplicated,
      'frame reordered': network.overtaken,
      'frame delayed': network.held,
      'frame refused': network.refused,
      'link down': network.linksDown,
      'leader change': result.leaderChanges,
      answer: result.answered,
      'not done': result.notDone,
      unknown: result.unknown,
      'watch event': result.watched.events,
      bookmark: result.watched.bookmarks,
      'watch resumed elsewhere': result.watched.resumed,
      'watch compacted': result.watched.compacted,
      'watcher too slow': result.watched.slow,
      'message delivered': result.deliveries,
      'stale read': result.stale,
      'transaction rolled back': result.rolledBack,
      'key evicted': result.evictions,
      ...result.searches,
      'index recovered': result.indexesRecovered,
      'reply repeated': result.replayed,
      'session missing': result.sessionsGone,
      slot: result.slots,
      'virtual second': Math.floor(result.virtualMs / 1_000),
    };
    this.#count(all);
  }

  #count(all: Readonly<Record<string, number>>): void {
    for (const [kind, count] of Object.entries(all)) {
      this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + count);
    }
  }

  /** The events that are expected but never occurred. */
  get missing(): string[] {
    return [...this.#counts].filter(([, count]) => count === 0).map(([kind]) => kind);
  }

  get text(): string {
    return [...this.#counts].map(([kind, count]) => `${kind} ${count}`).join(', ');
  }
}
