/** The clients of one hash slot, which must behave like a whole store wherever it moves. */
import { keySlot } from '../../lib/redis/key-slot.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { Failure } from '../../src/replica/replica-api.ts';
import { Violation } from '../violation.ts';
import { call } from '../clients/collection-calls.ts';
import type { Call } from '../clients/session-client.ts';
import type { Machine } from '../machine/machine.ts';
import type { Connection } from '../groups/connection.ts';
import type { Group } from '../groups/group.ts';
import { drawKeyNoise, drawNoise } from '../groups/noise-calls.ts';
import { type KeyScope, transaction, Workload } from '../groups/workload.ts';
import type { Random } from '../random.ts';
import { HASH_TAGS } from './hash-tags.ts';
import { ShardConnection } from './shard-connection.ts';
import type { Shards } from './shards.ts';
import type { ShardWorld } from './world.ts';

const APPEND = "return redis.call('RPUSH', ARGV[1], ARGV[2])";
const APPEND_AND_STRAY = "redis.call('RPUSH', ARGV[1], ARGV[2]) redis.pcall('GET', ARGV[3]) return 1";

export class SlotClients implements KeyScope {
  readonly prefix: string;
  readonly slot: number;
  readonly burstGapMeanMs = 35;
  readonly workload: Workload;
  branch = 0;
  readonly #random: Random;
  readonly #world: ShardWorld;
  readonly #shards: Shards;
  #completeThroughMs = 0;
  #crossings = 0;

  constructor(tag: string, random: Random, world: ShardWorld, shards: Shards) {
    this.prefix = tag;
    this.slot = keySlot(tag);
    this.#random = random;
    this.#world = world;
    this.#shards = shards;
    this.workload = new Workload(random.fork('workload'), world, this);
  }

  get running(): Group[] {
    return this.#shards.running;
  }

  get primary(): Group | undefined {
    return this.#shards.ownerOf(this.slot);
  }

  get handovers(): number {
    return this.#shards.handovers;
  }

  connect(group: Group, machine: Machine, replica: AssembledReplica): Connection {
    return new ShardConnection(group, machine, replica, this);
  }

  append(key: string, token: string): Call {
    return this.#random.chance(0.7) ? call('RPUSH', key, token) : this.#script(APPEND, key, token);
  }

  drawNoise(random: Random, value: string): Call {
    if (random.chance(0.3)) return drawNoise(random, value);
    return drawKeyNoise(random, `${this.prefix}k${random.integer(1, 3)}`, `${this.prefix}set`, value);
  }

  /** Sends a write that also reads another hash slot. No shard may execute any part of it. */
  crossSlots(group: Group): void {
    const machine = this.#random.pick(group.machines);
    const { replica } = machine;
    if (replica === undefined) return;
    const [key, token] = [`${this.prefix}ledger`, `crossing ${(this.#crossings += 1)}`];
    const other = this.#random.pick(HASH_TAGS.filter((tag) => tag !== this.prefix));
    const request = this.#random.pick([
      transaction(call('RPUSH', key, token), call('GET', other)),
      transaction(call('GET', other), this.#script(APPEND, key, token)),
      this.#script(APPEND_AND_STRAY, key, token, other),
    ]);
    this.connect(group, machine, replica).send('write', request, (outcome) => {
      if (outcome instanceof Failure || replica.replication.ownership === null) return;
      if (!(outcome instanceof ErrorReply))
        throw new Violation(`OneHashSlot: ${group.name} has executed a request for ${key} and ${other}`);
      this.#world.count('request across hash slots refused');
      this.workload.ledger.refuse(token);
    });
  }

  /** Allows the loss of the writes that were acknowledged from that time until now. */
  beginBranch(completeThroughMs: number): void {
    this.branch += 1;
    this.#completeThroughMs = completeThroughMs;
    this.workload.abandonSessionWrite();
  }

  /** The workload must have been audited. */
  checkLosses(): void {
    if (this.workload.ledger.checkPromotion(this.branch, this.#completeThroughMs) > 0)
      this.#world.count(`${this.#world.options.theme} lost writes`);
  }

  /** Half of the scripts do not declare their key. */
  #script(source: string, key: string, ...args: string[]): Call {
    return call('EVAL', source, ...(this.#random.chance(0.5) ? ['1', key] : ['0']), key, ...args);
  }
}
