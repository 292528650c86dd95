/**
 * The watchers of a run. Each watches a key or a prefix on one replica, consumes events at a random pace, and
 * requests bookmarks. When its replica crashes, or at random, it resumes on another replica after the last
 * event that it received. The received events are recorded as a `Story`, which covers a period that must have
 * no gaps.
 */
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import { Failure, type Outcome, type ReplySink } from '../../src/replica/replica-api.ts';
import type { ChangeEvent } from '../../src/watch/change-event.ts';
import type { WatchHub } from '../../src/watch/watch-hub.ts';
import { type Subscriber, Watch, type WatchEnd } from '../../src/watch/watch.ts';
import type { History } from './history.ts';
import type { Machine } from '../machine/machine.ts';
import type { Random } from '../random.ts';
import type { Time } from '../runtime/time.ts';
import type { Trace } from '../trace.ts';

/** An item that a watcher received. A closing watch also sends a bookmark, which says where to resume. */
export type Heard =
  | { readonly kind: 'change'; readonly revision: number; readonly events: readonly ChangeEvent[] }
  | { readonly kind: 'bookmark'; readonly revision: number }
  | { readonly kind: 'resumed'; readonly from: number; readonly place: number };

export interface Story {
  readonly watcher: number;
  readonly database: number;
  readonly key: string;
  readonly isPrefix: boolean;
  /** The watcher must receive every change from this revision on. */
  readonly from: number;
  /**
   * The highest slot that any client had seen in a reply when the watcher asked to start at the current
   * revision.
   */
  readonly slotAtCall: Slot;
  readonly heard: Heard[];
}

export interface WatchCounts {
  events: number;
  bookmarks: number;
  resumed: number;
  compacted: number;
  slow: number;
}

const WATCHERS_MAX = 4;
const THINK_MEAN_MS = 60;
/** The probabilities of a watcher's occasional actions. Otherwise, it just consumes events. */
const LEAVE_SHARE = 0.03;
const PROGRESS_SHARE = 0.4;
const ROOM_SHARE = 0.4;
/** The number of changes that a watcher consumes before it pauses. */
const ROOM_CHOICES = [0, 1, 3, Infinity, Infinity];

export class Watchers {
  readonly stories: Story[] = [];
  readonly counts: WatchCounts = { events: 0, bookmarks: 0, resumed: 0, compacted: 0, slow: 0 };
  readonly #watchers: Watcher[] = [];

  constructor(random: Random, servers: () => readonly Machine[], time: Time, history: History, trace: Trace) {
    const count = random.integer(1, WATCHERS_MAX);
    for (let number = 1; number <= count; number += 1) {
      const own = random.fork(`watcher ${number}`);
      this.#watchers.push(new Watcher(number, own, this, { servers, time, history, trace }));
    }
  }

  start(): void {
    for (const watcher of this.#watchers) watcher.start();
  }

  /** From now on, all watchers consume every event and stay on their replicas. */
  calmDown(): void {
    for (const watcher of this.#watchers) watcher.calmDown();
  }

  /** Describes a watcher that has not received all changes yet. Undefined when all have. */
  get fault(): string | undefined {
    return this.#watchers.map((watcher) => watcher.fault).find((fault) => fault !== undefined);
  }
}

interface World {
  /** The running members, to which a client can connect. */
  readonly servers: () => readonly Machine[];
  readonly time: Time;
  readonly history: History;
  readonly trace: Trace;
}

class Watcher implements Subscriber, ReplySink {
  readonly #number: number;
  readonly #random: Random;
  readonly #all: Watchers;
  readonly #world: World;
  readonly #database: number;
  readonly #key: string;
  readonly #isPrefix: boolean;
  #machine: Machine | undefined;
  #hub: WatchHub | undefined;
  #watch: Watch | undefined;
  #story: Story | undefined;
  /** Counts the requests for the current revision. Only the reply to the last one matters. */
  #asked = 0;
  #slotAtCall: Slot = 0;
  #room = Infinity;
  #isCalm = false;

  constructor(number: number, random: Random, all: Watchers, world: World) {
    this.#number = number;
    this.#random = random;
    this.#all = all;
    this.#world = world;
    this.#database = random.fork('database').pick([0, 0, 0, 1]);
    this.#isPrefix = random.chance(0.6);
    this.#key = random.pick(this.#isPrefix ? ['', 'k', 'k1', 'n', 'nk'] : ['k1', 'k2', 'nk1']);
  }

  start(): void {
    this.#think();
  }

  calmDown(): void {
    this.#isCalm = true;
    this.#room = Infinity;
  }

  get fault(): string | undefined {
    const name = `Liveness: watcher ${this.#number} of ${JSON.stringify(this.#key)}`;
    if (this.#watch === undefined || !this.#isConnected) return `${name} has no watch`;
    const through = this.#hub?.sentThrough(this.#watch);
    const last = Math.max(
      ...this.#world.servers().map(({ replica }) => replica?.clients.status().revision ?? 0),
    );
    if (through === last) {
      this.#hear({ kind: 'bookmark', revision: through });
      return undefined;
    }
    return `${name} has all changes up to revision ${through}, but the last one is ${last}`;
  }

  // --- What the hub calls -----------------------------------------------------------------------

  get isReady(): boolean {
    return this.#room > 0;
  }

  change(_watch: Watch, revision: number, events: readonly ChangeEvent[]): void {
    this.#room -= 1;
    this.#all.counts.events += events.length;
    this.#hear({ kind: 'change', revision, events });
  }

  ended(_watch: Watch, { code, resumeFrom }: WatchEnd): void {
    this.#watch = undefined;
    if (code === 'compacted') this.#losePlace();
    else {
      if (code === 'slow') this.#all.counts.slow += 1;
      this.#hear({ kind: 'bookmark', revision: resumeFrom - 1 });
    }
  }

  flush(): void {
    this.#world.trace.text(`watcher ${this.#number} has heard ${this.#story?.heard.length}`);
  }

  // --- What it does by itself -------------------------------------------------------------------

  #think(): void {
    this.#world.time.schedule(this.#random.exponential(THINK_MEAN_MS), () => {
      this.#act();
      this.#think();
    });
  }

  /** The connection ends with the process. */
  get #isConnected(): boolean {
    return this.#hub !== undefined && this.#machine?.hub === this.#hub;
  }

  #act(): void {
    if (this.#machine?.process?.paused === true) return;
    if (!this.#isConnected || !this.#world.servers().some((server) => server === this.#machine)) {
      this.#connect();
      return;
    }
    if (this.#watch === undefined || (!this.#isCalm && this.#random.chance(LEAVE_SHARE))) {
      this.#connect();
      return;
    }
    if (this.#isCalm) this.#hub?.wake(this.#watch);
    else this.#feelLike(this.#watch);
  }

  #feelLike(watch: Watch): void {
    if (this.#random.chance(ROOM_SHARE)) {
      this.#room = this.#random.pick(ROOM_CHOICES);
      this.#hub?.wake(watch);
    }
    if (!this.#random.chance(PROGRESS_SHARE)) return;
    const through = this.#hub?.sentThrough(watch);
    if (through === undefined) return;
    this.#all.counts.bookmarks += 1;
    this.#hear({ kind: 'bookmark', revision: through });
  }

  #connect(): void {
    if (this.#watch !== undefined) this.#hub?.cancel(this.#watch);
    this.#watch = undefined;
    this.#asked += 1;
    const servers = this.#world.servers();
    const machine = servers.length === 0 ? undefined : this.#random.pick(servers);
    this.#machine = machine;
    this.#hub = machine?.process?.paused === true ? undefined : machine?.hub;
    if (machine === undefined || this.#hub === undefined) return;
    if (this.#story === undefined) this.#askForNow(machine);
    else this.#resume(this.#story, machine, this.#hub);
  }

  #resume(story: Story, machine: Machine, hub: WatchHub): void {
    const from = nextOf(story);
    const outcome = this.#create(hub, from);
    if (!(outcome instanceof Watch)) return this.#losePlace();
    this.#watch = outcome;
    this.#all.counts.resumed += 1;
    this.#hear({ kind: 'resumed', from, place: machine.place });
  }

  /** Only compaction may end a story. Any other interruption would be a gap. */
  #losePlace(): void {
    this.#all.counts.compacted += 1;
    this.#story = undefined;
  }

  #askForNow(machine: Machine): void {
    this.#slotAtCall = this.#world.history.acknowledged;
    machine.replica?.clients.read(INTERNAL.watch, [this.#key], this, this.#asked);
  }

  /** A linearizable read determines the current revision, and the watch begins in the same turn. */
  settle(token: number, outcome: Outcome): void {
    if (token !== this.#asked || outcome instanceof Failure || !this.#isConnected) return;
    const hub = this.#hub;
    const begun = hub === undefined ? undefined : this.#create(hub, undefined);
    if (!(begun instanceof Watch)) return;
    this.#watch = begun;
    const { key, isPrefix, from } = begun;
    const story = {
      watcher: this.#number,
      database: this.#database,
      key,
      isPrefix,
      from,
      slotAtCall: this.#slotAtCall,
      heard: [],
    };
    this.#story = story;
    this.#all.stories.push(story);
  }

  #create(hub: WatchHub, from: number | undefined): Watch | WatchEnd {
    return hub.create(
      {
        database: this.#database,
        key: this.#key,
        isPrefix: this.#isPrefix,
        from,
        previous: true,
        tag: this.#number,
      },
      this,
    );
  }

  #hear(heard: Heard): void {
    this.#story?.heard.push(heard);
  }
}

/** The revision at which a client resumes, which follows the last one that it received. */
function nextOf(story: Story): number {
  const last = story.heard.findLast(({ kind }) => kind !== 'resumed');
  return last === undefined || last.kind === 'resumed' ? story.from : last.revision + 1;
}
