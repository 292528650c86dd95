/**
 * Compares the events that watchers received with the changes that the chosen commands made in the naive
 * store. It checks each of etcd's six watch guarantees, across all replicas that a watcher connected to.
 */
import type { Slot } from '../../src/paxos/ballot.ts';
import type { ChangeEvent } from '../../src/watch/change-event.ts';
import { Violation } from '../violation.ts';
import type { NaiveChange } from '../model/naive-store.ts';
import type { Story } from '../clients/watchers.ts';

/** The changes that actually happened. */
export interface Truth {
  readonly changes: readonly NaiveChange[];
  revisionAt(slot: Slot): number;
}

/** The events, as text, that one revision produced for the keys of a watcher. */
interface Wanted {
  readonly revision: number;
  readonly events: readonly string[];
}

/** An undefined key stands for all keys of the database. */
interface ModelEvent {
  readonly revision: number;
  readonly database: number;
  readonly key: string | undefined;
  readonly text: string;
}

type Created = Map<string, { revision: number; version: number }>;

export class WatchChecker {
  readonly #truth: Truth;
  /** With creation revisions and versions, which the naive store does not keep. */
  readonly #events: ModelEvent[] = [];

  constructor(truth: Truth) {
    this.#truth = truth;
    const databases = new Map<number, Created>();
    const createdIn = (database: number): Created => databases.get(database) ?? new Map();
    for (const change of truth.changes) {
      const { revision, kind, database, other = database, key, value, previous, expiryMs } = change;
      const created = createdIn(database);
      databases.set(database, created);
      if (kind === 'swap') {
        if (database < other) databases.set(database, createdIn(other)).set(other, created);
        // No event matches this one, so a watch must end before it.
        this.#events.push({ revision, database, key: undefined, text: kind });
        continue;
      }
      const known = kind === 'put' ? (created.get(key) ?? { revision, version: 0 }) : undefined;
      if (known !== undefined) {
        known.version += 1;
        created.set(key, known);
      } else if (kind === 'clear') created.clear();
      else created.delete(key);
      const text = textOf({
        kind,
        key,
        value,
        previous,
        revision,
        createRevision: known?.revision ?? 0,
        version: known?.version ?? 0,
        expiresAtMs: expiryMs ?? 0,
      });
      this.#events.push({ revision, database, key: kind === 'clear' ? undefined : key, text });
    }
  }

  check(stories: readonly Story[]): void {
    for (const story of stories) this.#check(story);
  }

  #check(story: Story): void {
    const name = `watcher ${story.watcher} of ${JSON.stringify(story.key)} from ${story.from}`;
    const acknowledged = this.#truth.revisionAt(story.slotAtCall);
    if (story.from <= acknowledged) {
      throw new Violation(
        `WatchBegins: ${name} began before revision ${acknowledged}, which was acknowledged`,
      );
    }
    const wanted = this.#wanted(story);
    let next = 0;
    let last = story.from - 1;
    let hasResumed = false;
    for (const heard of story.heard) {
      if (heard.kind === 'resumed') hasResumed = true;
      else if (heard.kind === 'bookmark') {
        const missing = wanted[next]?.revision ?? Infinity;
        if (heard.revision >= missing) {
          throw new Violation(`WatchBookmarked: ${name} got ${heard.revision} as bookmark before ${missing}`);
        }
      } else {
        const { revision, events } = heard;
        refuseOrder(name, revision, last, wanted[next - 1]?.revision);
        refuseGap(name, revision, wanted[next]?.revision, hasResumed);
        refuseParts(name, revision, events.map(textOf), wanted[next]?.events ?? []);
        last = revision;
        next += 1;
        hasResumed = false;
      }
    }
  }

  #wanted({ database, key, isPrefix, from }: Story): Wanted[] {
    const wanted: { revision: number; events: string[] }[] = [];
    for (const event of this.#events) {
      const isWanted = event.key === undefined || (isPrefix ? event.key.startsWith(key) : event.key === key);
      if (event.revision < from || event.database !== database || !isWanted) continue;
      const open = wanted.at(-1);
      if (open?.revision === event.revision) open.events.push(event.text);
      else wanted.push({ revision: event.revision, events: [event.text] });
    }
    return wanted;
  }
}

function refuseOrder(name: string, revision: number, last: number, before: number | undefined): void {
  if (revision > last) return;
  if (revision === before) throw new Violation(`WatchUnique: ${name} got revision ${revision} twice`);
  throw new Violation(`WatchOrdered: ${name} got revision ${revision} after ${last}`);
}

function refuseGap(name: string, revision: number, wanted: number | undefined, hasResumed: boolean): void {
  if (revision === wanted) return;
  if (wanted === undefined || wanted > revision) {
    throw new Violation(`WatchReliable: ${name} got revision ${revision}, which does not change its keys`);
  }
  if (hasResumed) throw new Violation(`WatchResumable: ${name} resumed and missed revision ${wanted}`);
  throw new Violation(`WatchReliable: ${name} got revision ${revision}, but not ${wanted}`);
}

function refuseParts(
  name: string,
  revision: number,
  heard: readonly string[],
  wanted: readonly string[],
): void {
  if (heard.join('\n') === wanted.join('\n')) return;
  throw new Violation(
    `WatchAtomic: ${name} got revision ${revision} as [${heard.join('; ')}] instead of [${wanted.join('; ')}]`,
  );
}

type Told = Pick<
  ChangeEvent,
  'kind' | 'key' | 'value' | 'previous' | 'revision' | 'createRevision' | 'version' | 'expiresAtMs'
>;

function textOf(event: Told): string {
  const { kind, key, value, previous, revision, createRevision, version, expiresAtMs } = event;
  return JSON.stringify([kind, key, value, previous ?? null, revision, createRevision, version, expiresAtMs]);
}
