/** A cluster of one replica without faults, with its Redis port, for tests that play a gateway. */
import assert from 'node:assert/strict';
import type { ReplicationStep } from '../../../lib/admin-api/replication.ts';
import type { Opening } from '../../../lib/gateway-protocol/frames.ts';
import type { ReplicaEvent } from '../../../src/events/replica-events.ts';
import { CLIENTS_BYTES_DEFAULT } from '../../../src/flow/memory/limits.ts';
import { VERSION } from '../../../src/paxos/cluster-version.ts';
import type { AssembledReplica } from '../../../src/replica/assemble.ts';
import { Failure } from '../../../src/replica/replica-api.ts';
import type { ShardDirectory } from '../../../src/sharding/shard-directory.ts';
import type { Group } from '../../groups/group.ts';
import { WallClocks } from '../../groups/wall-clocks.ts';
import type { Machine } from '../../machine/machine.ts';
import { Random } from '../../random.ts';
import { beginRun } from '../../run-context.ts';
import { Process } from '../../runtime/process.ts';
import { Shards } from '../../shards/shards.ts';
import { drawShardRunOptions } from '../../shards/world.ts';
import { RedisPorts } from '../redis-ports.ts';
import { WireEnd } from '../wire.ts';
import { ScriptedConnection } from './scripted-connection.ts';

/** This is enough for dozens of writes and round trips, and less than any timeout of a replica. */
const PASS_MS = 50;
const DELAY_MEAN_MS = 0.1;

export class LoneReplica {
  /** The scripts that other shards have, by their digests. */
  readonly remoteScripts = new Map<string, string>();
  /** What the port has reported. */
  readonly events: ReplicaEvent[] = [];
  readonly #random = new Random(1);
  readonly #context = beginRun();
  readonly #group: Group;
  readonly #machine: Machine;
  readonly #ports: RedisPorts;
  #connections = 0;

  constructor() {
    const options = { ...drawShardRunOptions(this.#random), largeGroupShare: 0, skewMs: 0 };
    const clocks = new WallClocks(this.#context.time);
    const world = { ...this.#context, options, clocks, isCalm: true, uncertaintyMs: 0 };
    const group = new Shards(this.#random, world).bootstrap(VERSION);
    const directory: ShardDirectory = {
      shards: [],
      ownerOf: () => undefined,
      onChange: () => undefined,
      findScript: (sha1, done) => void world.time.schedule(1, () => done(this.remoteScripts.get(sha1))),
    };
    this.#group = group;
    this.#machine = group.machines[0] as Machine;
    this.#ports = new RedisPorts(
      { observe: () => (event) => void this.events.push(event), directoryOf: () => directory },
      CLIENTS_BYTES_DEFAULT,
    );
    this.pass();
  }

  get replica(): AssembledReplica {
    return this.#machine.replica ?? assert.fail('the replica runs');
  }

  pass(durationMs = PASS_MS): void {
    const { time } = this.#context;
    time.runUntil(time.now + durationMs);
  }

  /** Opens a connection through the gateway. */
  connect(opening: Partial<Opening> = {}): ScriptedConnection {
    const { time } = this.#context;
    const options = { time, random: this.#random, delayMeanMs: DELAY_MEAN_MS };
    const wire = new WireEnd(new Process(time), this.#machine.process as Process, options);
    this.#ports.of(this.#machine)?.accept(wire.peer, 'gateway', 'replica');
    return new ScriptedConnection((this.#connections += 1), wire, () => this.pass(), opening);
  }

  /** Opens a connection that has a session, so that its next write needs no confirmation by the gateway. */
  connectWithSession(): ScriptedConnection {
    const connection = this.connect();
    assert.equal(connection.send('DEL {bar}nothing'), ':0');
    return connection;
  }

  /** Logs a step of a split, which must take effect. */
  log(step: ReplicationStep): void {
    assert.equal(this.submit(step), null);
  }

  /** Returns the refusal of a step, or null if it has taken effect. */
  submit(step: ReplicationStep): string | null {
    let refusal: string | null = 'the step has no outcome';
    this.replica.replication.submit(this.#group.id, step, (outcome) => {
      refusal = outcome instanceof Failure ? outcome.reason : outcome.refusal;
    });
    this.pass();
    return refusal;
  }
}
