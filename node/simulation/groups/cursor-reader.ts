/**
 * A client that pages through its own documents, and asks a random replica of the primary for each page. The
 * state checker compares the stored cursors among replicas and groups.
 */
import { termText } from '../../lib/admin-api/replication.ts';
import { ErrorReply, type MapReply, type ProtocolReply, type Reply } from '../../lib/redis/reply.ts';
import { inDatabase } from '../../src/kv/wrappers/in-database.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { Failure, type Outcome } from '../../src/replica/replica-api.ts';
import { CursorOpener } from '../../src/servers/resp/cursor-opener.ts';
import { call } from '../clients/collection-calls.ts';
import type { Call } from '../clients/session-client.ts';
import { loopOf } from '../gateway/redis-ports.ts';
import type { Random } from '../random.ts';
import { Violation } from '../violation.ts';
import type { Group } from './group.ts';
import type { World } from './world.ts';

const DOCUMENTS = 7;
const TURNS_MAX = 40;
const GAP_MEAN_MS = 10;
/** The client gives up a request that a crash has left without an outcome. */
const TIMEOUT_MS = 300;

/** The documents are created all at once, or not at all. */
const FILL = `for n = 1, ${DOCUMENTS} do redis.call('HSET', ARGV[1] .. n, 'n', n) end`;

/** The first keeps a position, and the others store their rows. Each returns 1, 2, 3 and so on. */
const STEPS = ['LOAD 1 n', 'SORTBY 1 @n', 'GROUPBY 1 @n'];

interface Progress {
  readonly id: number;
  readonly rows: number;
}

export class CursorReader {
  readonly #random: Random;
  readonly #world: World;
  readonly #primary: () => Group | undefined;
  readonly #database: number;
  #turnsLeft = TURNS_MAX;
  #names = 0;
  /** The index, and the primary and term in which it was created. A forced promotion may undo any write. */
  #index: { readonly name: string; readonly era: string; isCreated: boolean } | undefined;
  #progress: Progress | undefined;

  constructor(random: Random, world: World, primary: () => Group | undefined, database: number) {
    this.#random = random;
    this.#world = world;
    this.#primary = primary;
    this.#database = database;
  }

  start(): void {
    this.#takeTurn();
  }

  stop(): void {
    this.#turnsLeft = 0;
  }

  #takeTurn(): void {
    if (this.#turnsLeft === 0) return;
    this.#turnsLeft -= 1;
    const [index, progress, era] = [this.#index, this.#progress, this.#era()];
    // Unless an outcome says otherwise, the cursor is abandoned.
    this.#progress = undefined;
    if (index?.era !== era) {
      const name = `paged${(this.#names += 1)}:`;
      this.#index = undefined;
      this.#send(call('EVAL', FILL, '0', name), (outcome) => {
        if (outcome === null) this.#index = { name, era, isCreated: false };
      });
    } else if (!index.isCreated) {
      this.#send(
        call('FT.CREATE', index.name, 'PREFIX', '1', index.name, 'SCHEMA', 'n', 'NUMERIC'),
        (outcome) => {
          index.isCreated = !(outcome instanceof Failure);
        },
      );
    } else if (progress === undefined) {
      const options = ['COUNT', this.#random.pick(['2', '3']), 'MAXIDLE', this.#random.pick(['10', '1000'])];
      const args = [index.name, '*', ...this.#random.pick(STEPS).split(' '), 'WITHCURSOR', ...options];
      this.#send({ code: INTERNAL.aggregateInLog, args }, (outcome) => this.#takePage(outcome, undefined));
    } else {
      const request = call('FT.CURSOR', 'READ', index.name, String(progress.id));
      this.#send(request, (outcome) => this.#takePage(outcome, progress));
    }
  }

  #era(): string {
    const primary = this.#primary();
    return primary?.status === undefined ? '' : `${primary.id} ${termText(primary.status.term)}`;
  }

  /** Takes the next turn after the outcome or the timeout. */
  #send(request: Call, onOutcome: (outcome: Outcome) => void): void {
    const { time } = this.#world;
    const [primary, era] = [this.#primary(), this.#era()];
    let isOver = false;
    const end = (outcome?: Outcome): void => {
      if (isOver) return;
      isOver = true;
      if (outcome !== undefined && this.#era() === era) onOutcome(outcome);
      time.schedule(this.#random.exponential(GAP_MEAN_MS), () => this.#takeTurn());
    };
    const machine = primary && this.#random.pick(primary.machines);
    const { process, replica } = machine ?? {};
    if (machine === undefined || process === undefined || replica?.peerRegistry.cluster === undefined)
      return end();
    const { code, args } = inDatabase(this.#database, 'write', request.code, request.args);
    time.schedule(TIMEOUT_MS, () => end());
    const { clients } = replica;
    process.run(() => {
      if (request.code !== INTERNAL.aggregateInLog)
        return clients.write(code, args, { settle: (_token, outcome) => end(outcome) }, 0);
      new CursorOpener(clients, loopOf(machine, process)).open({
        database: this.#database,
        args: request.args,
        replica: clients,
        isAbandoned: () => isOver,
        settle: end,
      });
    });
  }

  #takePage(outcome: Outcome, before: Progress | undefined): void {
    if (outcome instanceof Failure && outcome.kind === 'notDone') this.#progress = before;
    if (outcome instanceof ErrorReply && outcome.message.startsWith('Cursor not found'))
      this.#world.count('cursor expired');
    if (outcome instanceof ErrorReply && outcome.message.endsWith('no such index')) this.#index = undefined;
    if (!Array.isArray(outcome)) return;
    const [page, id] = outcome as [ProtocolReply, number];
    const numbers = ((page.resp2 as Reply[]).slice(1) as MapReply[]).map(({ entries }) =>
      Number(entries[0]?.[1]),
    );
    const earlier = before?.rows ?? 0;
    const rows = earlier + numbers.length;
    if (numbers.some((number, at) => number !== earlier + at + 1) || (id === 0 && rows !== DOCUMENTS))
      throw new Violation(
        `CursorsAreComplete: after ${earlier} of ${DOCUMENTS} rows, a page has [${numbers.join()}] and the id ${id}`,
      );
    if (id === 0) this.#world.count('cursor read to its end');
    else this.#progress = { id, rows };
  }
}
