/**
 * Clients that change documents at the primary, and search at any replica. These runs have no model of the
 * whole store, so each result is compared with a naive scan of the keys that the replica has at that moment.
 */
import { ErrorReply, type MapReply, type Reply } from '../../lib/redis/reply.ts';
import { INDEX_IS_BUILDING, IndexingRefusal } from '../../src/kv/error-replies.ts';
import { WORK_BUDGET_MIN } from '../../src/kv/limits.ts';
import { isRerouted } from '../../src/kv/sharding/refusals.ts';
import { inDatabase } from '../../src/kv/wrappers/in-database.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { Failure, type Outcome, type ReplySink } from '../../src/replica/replica-api.ts';
import { call } from '../clients/collection-calls.ts';
import { DOCUMENT_PREFIX, DocumentCalls } from '../clients/document-calls.ts';
import { KEY_TYPES, type KeyType, type Words } from '../clients/document-commands.ts';
import type { Call } from '../clients/session-client.ts';
import type { Machine } from '../machine/machine.ts';
import { LONG_QUERY } from '../model/naive-queries.ts';
import { type NaiveDocument, searchByScan } from '../model/naive-search.ts';
import { isSameReply, replyText } from '../model/same-reply.ts';
import type { Random } from '../random.ts';
import { Violation } from '../violation.ts';
import { CursorReader } from './cursor-reader.ts';
import type { Group } from './group.ts';
import type { Groups } from './groups.ts';
import type { World } from './world.ts';

/** No other client uses it, and it is never sharded. */
const DATABASE = 2;
const CALLS = { databases: [DATABASE], ttlsMs: [1, 10, 60], longBuildShare: 0.04 };
const EVICTION = ['db2-maxmemory-policy', 'allkeys-random', 'db2-maxmemory', '15000'];
const GAP_MEAN_MS = 15;
/** That outlasts the faults and the first switchover after them. */
const TURNS_MAX = 40;
const TURNS_PER_ALTERATION = 7;
const PAUSE_MEAN_MS = 60;
/** Indexing this many words exceeds the smallest work budget, which rolls back even a single command. */
const EXCESSIVE_WORDS = 520;

const UNANSWERABLE = /no such index|is still being built|its build has paused|^LOADING/;

export class Searchers {
  readonly #random: Random;
  readonly #world: World;
  readonly #groups: Groups;
  readonly #calls: DocumentCalls;
  readonly #cursors: CursorReader;
  #turnsLeft = TURNS_MAX;

  constructor(random: Random, world: World, groups: Groups) {
    this.#random = random;
    this.#world = world;
    this.#groups = groups;
    this.#calls = new DocumentCalls(random, 1, CALLS);
    this.#cursors = new CursorReader(random.fork('cursors'), world, () => this.#primary(), DATABASE);
  }

  start(): void {
    const { commands } = this.#calls;
    const evicts = this.#random.chance(0.3);
    const settings = ['work-budget', String(WORK_BUDGET_MIN), ...(evicts ? EVICTION : [])];
    const first = KEY_TYPES.flatMap((type) => [
      commands.put(type),
      commands.put(type),
      commands.create(type),
    ]);
    this.#write({ code: INTERNAL.settings, args: ['set', ...settings] }, 0);
    for (const words of first) this.#write(call(...words));
    this.#takeTurn();
    if (!evicts) this.#cursors.start();
  }

  stop(): void {
    this.#cursors.stop();
    this.#turnsLeft = 0;
  }

  /** Searches both indexes at every replica of the group. */
  searchAll(group: Group): void {
    for (const machine of group.machines)
      for (const type of KEY_TYPES) this.#search(group, machine, type, 'stale');
  }

  #takeTurn(): void {
    if (this.#turnsLeft === 0) return;
    this.#turnsLeft -= 1;
    const random = this.#random;
    const type = random.pick(KEY_TYPES);
    this.#write(
      random.chance(0.01)
        ? call(...this.#calls.commands.putLong(type, EXCESSIVE_WORDS))
        : this.#calls.drawWrite(),
    );
    if (this.#turnsLeft % TURNS_PER_ALTERATION === 0) this.#write(call(...this.#calls.commands.alter(type)));
    const group = random.pick(this.#groups.running);
    const path = group.status?.role === 'primary' && random.chance(0.7) ? 'read' : 'stale';
    this.#search(group, random.pick(group.machines), type, path);
    this.#world.time.schedule(random.exponential(GAP_MEAN_MS), () => this.#takeTurn());
  }

  #primary(): Group | undefined {
    return this.#groups.running.findLast(
      ({ status }) => status?.role === 'primary' && (status.ownership?.shard ?? 0) === 0,
    );
  }

  #write(request: Call, database = DATABASE): void {
    const primary = this.#primary();
    if (primary === undefined) return;
    const { process, replica } = this.#random.pick(primary.machines);
    if (!hasJoined(replica)) return;
    const { code, args } = inDatabase(database, 'write', request.code, request.args);
    const settle = (_token: number, outcome: Outcome): void => {
      if (outcome instanceof IndexingRefusal) this.#world.count('indexing over its budget');
    };
    process?.run(() => replica.clients.write(code, args, { settle }, 0));
  }

  #search(group: Group, machine: Machine, type: KeyType, path: 'read' | 'stale'): void {
    const { process, replica } = machine;
    if (process === undefined || !hasJoined(replica)) return;
    const { count } = this.#world;
    const words = this.#calls.commands.search(type, this.#random.chance(0.1) ? LONG_QUERY : undefined);
    const scan = (): Reply => searchByScan(documentsOf(replica, type), words.slice(1));
    let isPaused = false;
    const sink: ReplySink = {
      takeSteps: (_token, read) => {
        const [expected, { state }] = [scan(), replica.applier.store];
        const { revision } = state;
        process.after(this.#random.exponential(PAUSE_MEAN_MS), () => {
          this.#compare(group, words, read.atOnce(), expected);
          if (state.revision > revision) count('search continued after writes');
        });
        return (isPaused = true);
      },
      settle: (_token, outcome) => {
        if (isPaused || outcome instanceof Failure || isRerouted(outcome)) return;
        // A run is much shorter than the time for which a search waits.
        if (outcome === INDEX_IS_BUILDING && path === 'read')
          throw new Violation(`Replies: a search at ${group.name} has not waited for its index`);
        if (outcome === INDEX_IS_BUILDING) count('search of an unfinished index');
        if (!(outcome instanceof ErrorReply && UNANSWERABLE.test(outcome.message)))
          this.#compare(group, words, outcome, scan());
      },
    };
    const { code, args } = reading(words);
    process.run(() => {
      if (path === 'read') replica.clients.read(code, args, sink, 0);
      else sink.settle(0, replica.clients.readStale(code, args, sink, 0));
    });
  }

  #compare({ name, status }: Group, words: Words, reply: Reply, expected: Reply): void {
    if (!isSameReply(reply, expected))
      throw new Violation(
        `IndexMatchesData: ${replyText(words)} at ${name} returned ${replyText(reply)}, but a scan returns ${replyText(expected)}`,
      );
    this.#world.count(`search (${status?.role ?? 'new'})`);
    if (status?.role === 'primary' && this.#groups.handovers > 0)
      this.#world.count('search after a handover');
  }
}

function hasJoined(replica: AssembledReplica | undefined): replica is AssembledReplica {
  return replica?.peerRegistry.cluster !== undefined;
}

function reading(words: Words): Call {
  const { code, args } = call(...words);
  return inDatabase(DATABASE, 'read', code, args);
}

/** Reads the documents with ordinary commands. `SCAN` begins with the newest key. */
function documentsOf({ applier: { store } }: AssembledReplica, type: KeyType): NaiveDocument[] {
  const read = (...words: Words): Reply => {
    const { code, args } = reading(words);
    return store.executor.execute(code, args, { nowMs: store.state.timeMs, random: 0 });
  };
  const [, keys] = read('SCAN', '0', 'COUNT', '100', 'MATCH', `${DOCUMENT_PREFIX}${type}*`) as [
    string,
    string[],
  ];
  return keys.toReversed().map((key) => ({
    key,
    content:
      type === 'JSON'
        ? (read('JSON.GET', key) as string)
        : Object.fromEntries((read('HGETALL', key) as MapReply).entries as [string, string][]),
  }));
}
