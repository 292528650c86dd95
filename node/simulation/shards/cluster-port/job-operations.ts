/** Pushes and pops on one queue of jobs, by clients that may leave at any time. */
import { keySlot } from '../../../lib/redis/key-slot.ts';
import { Failure } from '../../../src/replica/replica-api.ts';
import { Ledger } from '../../gateway/ledger.ts';
import { resultOf } from '../../groups/workload.ts';
import type { Random } from '../../random.ts';
import type { RunContext } from '../../run-context.ts';
import { Violation } from '../../violation.ts';
import type { Operation } from './cluster-client.ts';
import type { DirectConnection, Done, Server } from './direct-connection.ts';

const POP_TIMEOUTS_SECONDS = ['0.01', '0.05', '0.15'];

interface Pop {
  readonly connection: DirectConnection;
  /** Whether its client has not learned the outcome. */
  isInDoubt: boolean;
  /** Set if the port learned that the client had left at a moment when the pop could not be taking a job. */
  leftWhile: 'held' | 'blocked' | undefined;
}

export class JobOperations {
  readonly #key: string;
  readonly #slot: number;
  readonly #random: Random;
  readonly #world: RunContext;
  readonly #ledger = new Ledger();
  readonly #pops: Pop[] = [];
  #serial = 0;

  constructor(tag: string, random: Random, world: RunContext) {
    this.#key = `${tag}jobs`;
    this.#slot = keySlot(tag);
    this.#random = random;
    this.#world = world;
  }

  push(): Operation {
    return { slot: this.#slot, attempt: (connection, done) => this.#push(connection, done) };
  }

  pop(): Operation {
    const attempt: Operation['attempt'] = (connection, done) =>
      this.#random.chance(0.6) ? this.#pop(connection, done) : this.#popAtOnce(connection, done);
    return { slot: this.#slot, attempt };
  }

  /** Reads the remaining jobs, and checks that none is lost. It must succeed only once, after all others. */
  audit(): Operation {
    const attempt: Operation['attempt'] = (connection, done) =>
      connection.send([['LRANGE', this.#key, '0', '-1']], (results) => {
        const [jobs] = results;
        if (!(jobs instanceof Failure)) this.#check(jobs as string[]);
        done(results);
      });
    return { slot: this.#slot, attempt };
  }

  #push(connection: DirectConnection, done: Done): void {
    const text = this.#unique();
    const job = this.#ledger.addJob(text);
    connection.send([['RPUSH', this.#key, text]], (results) => {
      const [length] = results;
      if (!(length instanceof Failure)) job.state = 'acknowledged';
      else if (length.kind === 'unknown') job.state = 'in doubt';
      done(results);
    });
  }

  #pop(connection: DirectConnection, done: Done): void {
    // This second key stays empty. It identifies the request among the waits of the store.
    const marker = this.#unique();
    const pop: Pop = { connection, isInDoubt: false, leftWhile: undefined };
    this.#pops.push(pop);
    // A pop behind other requests may still run after its client has ended its output, as in Redis.
    if (connection.isIdle)
      connection.beforeLeaveArrives(() => (pop.leftWhile = inactivityOf(connection.server, marker)));
    connection.send([['BLPOP', this.#key, marker, this.#random.pick(POP_TIMEOUTS_SECONDS)]], (results) => {
      const [popped = null] = results;
      this.#world.count(`direct pop ${resultOf(popped)}`);
      if (popped instanceof Failure) pop.isInDoubt = popped.kind === 'unknown';
      else if (popped !== null) {
        if (pop.leftWhile !== undefined)
          throw new Violation(`NoJobIsLost: ${connection.name} left while ${pop.leftWhile}, but took a job`);
        this.#ledger.take(popped[1] as string, () => connection.server.process.ended);
      }
      done(results);
    });
  }

  #popAtOnce(connection: DirectConnection, done: Done): void {
    const pop: Pop = { connection, isInDoubt: false, leftWhile: undefined };
    this.#pops.push(pop);
    connection.send([[this.#random.pick(['LPOP', 'RPOP']), this.#key]], (results) => {
      const [job = null] = results;
      if (job instanceof Failure) pop.isInDoubt = job.kind === 'unknown';
      else if (job !== null) this.#ledger.take(job as string, () => connection.server.process.ended);
      done(results);
    });
  }

  #check(remaining: readonly string[]): void {
    for (const job of remaining) this.#ledger.take(job);
    for (const { connection, isInDoubt, leftWhile } of this.#pops) {
      if (!isInDoubt) continue;
      if (leftWhile !== undefined) this.#world.count(`client left while ${leftWhile}`);
      // The reply may have been written, or the delivery may await the expiry of its process.
      else if (connection.wasReset || connection.server.process.ended) this.#ledger.popsInDoubt += 1;
    }
    this.#ledger.check();
  }

  #unique(): string {
    return `${this.#key}/${(this.#serial += 1)}`;
  }
}

/** Returns undefined if a pop that the port has received may be taking a job at this moment. */
function inactivityOf({ replica }: Server, marker: string): Pop['leftWhile'] {
  if (replica.clients.availability.isStarting || replica.replication.target !== null) return 'held';
  const wait = [...replica.applier.store.state.waits.all()].find(({ args }) => args.includes(marker));
  return wait !== undefined && wait.offeredAt === undefined ? 'blocked' : undefined;
}
