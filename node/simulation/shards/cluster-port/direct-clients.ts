/** Runs the cluster port on every replica, and the cluster clients that use it while shards split. */
import assert from 'node:assert/strict';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import { containsSlot } from '../../../lib/sharding/ownership.ts';
import type { Observer } from '../../../src/events/replica-events.ts';
import { CLIENTS_BYTES_DEFAULT } from '../../../src/flow/memory/limits.ts';
import type { AssembledReplica } from '../../../src/replica/assemble.ts';
import { Failure } from '../../../src/replica/replica-api.ts';
import type { ShardDirectory } from '../../../src/sharding/shard-directory.ts';
import { type PortOwner, RedisPorts } from '../../gateway/redis-ports.ts';
import type { AdminLink } from '../../groups/admin-link.ts';
import type { Group } from '../../groups/group.ts';
import { eventually } from '../../groups/world.ts';
import { type Machine, newestLeader } from '../../machine/machine.ts';
import type { Random } from '../../random.ts';
import type { Process } from '../../runtime/process.ts';
import { HASH_TAGS } from '../hash-tags.ts';
import type { Shards } from '../shards.ts';
import type { ShardWorld } from '../world.ts';
import { ClusterClient, type Dialer, type Operation } from './cluster-client.ts';
import { DirectConnection } from './direct-connection.ts';
import { DirectWorkload } from './direct-workload.ts';
import { PolledDirectory } from './polled-directory.ts';

/** A replica opens its port, and a client notices a crash, this late at most. */
const REVIEW_MS = 5;
const APPLICATIONS = 3;
const THINK_MEAN_MS = 25;
/** The number of new clients that race against a step. */
const VISITORS = 4;
/** After this share of its pipelines, a client leaves without waiting for the replies. */
const LEAVING_SHARE = 0.1;
const PATIENCE_MEANS_MS = [1, 10];

export class DirectClients implements PortOwner, Dialer {
  readonly mode = 'cluster';
  readonly #random: Random;
  readonly #world: ShardWorld;
  readonly #shards: Shards;
  readonly #ports: RedisPorts;
  readonly #workload: DirectWorkload;
  #connections: DirectConnection[] = [];
  #clients = 0;
  #isStopped = false;

  constructor(random: Random, world: ShardWorld, shards: Shards, link: AdminLink) {
    link.onStep = (group, { step }) => {
      if (step === 'give' && group.status?.handover?.phase === 'open') this.#visit(group);
    };
    shards.onAdded = (group) => (group.hostPrefix = group.name);
    this.#random = random;
    this.#world = world;
    this.#shards = shards;
    this.#ports = new RedisPorts(this, CLIENTS_BYTES_DEFAULT);
    this.#workload = new DirectWorkload(random.fork('workload'), world);
  }

  /** The clients connect before sharding is enabled. */
  start(): void {
    this.#review();
    for (let count = 0; count < APPLICATIONS; count += 1)
      this.#runApplication(this.#newClient(this.anyHost()));
  }

  /** Called after the replication state of a group has changed. */
  follow(group: Group): void {
    if (group.status?.handover?.phase === 'given') this.#visit(group);
  }

  /** Waits until every request has been answered or its connection closed, and then checks the data. */
  checkOutcome(): void {
    this.#isStopped = true;
    eventually(this.#world, () => this.#connections.find(({ fault }) => fault !== undefined)?.fault);
    const client = this.#newClient(this.anyHost());
    const remaining = new Set(this.#workload.audits());
    for (const operation of remaining)
      this.#runUntilDone(client, operation, () => remaining.delete(operation));
    eventually(this.#world, () =>
      remaining.size === 0 ? undefined : this.#shards.stuck('a cluster client is not served'),
    );
  }

  // --- Called by the ports and the clients ------------------------------------------------------

  observe(machine: Machine): Observer {
    return this.#groupOf(machine).observe(machine);
  }

  directoryOf(replica: AssembledReplica, process: Process): ShardDirectory {
    return new PolledDirectory(replica, process, this.#random.fork(this.#random.bits()), this.#shards);
  }

  anyHost(): string {
    return this.#random.pick(this.#machines()).addresses.host;
  }

  connect(client: string, host: string): DirectConnection | undefined {
    const machine = this.#machines().find(({ addresses }) => addresses.host === host);
    const port = machine && this.#ports.of(machine);
    if (port === undefined || machine?.replica === undefined || machine.process === undefined)
      return undefined;
    const { replica, process } = machine;
    const server = { group: this.#groupOf(machine), host, process, replica, port };
    const connection = new DirectConnection(client, server, this.#random, this.#world);
    this.#connections.push(connection);
    return connection;
  }

  // --- The clients ------------------------------------------------------------------------------

  #newClient(host: string): ClusterClient {
    return new ClusterClient(`c${(this.#clients += 1)}`, host, this, this.#world);
  }

  /** Sends new clients to a group whose range is changing its owner. They prefer the hash slots that move. */
  #visit({ status, machines }: Group): void {
    const random = this.#random;
    const split = status?.handover?.split ?? null;
    if (this.#isStopped || split === null) return;
    const moving = HASH_TAGS.filter((tag) => containsSlot(split.slots, keySlot(tag)));
    for (let count = 0; count < VISITORS; count += 1) {
      const machine = (random.chance(0.8) ? newestLeader(machines) : undefined) ?? random.pick(machines);
      const client = this.#newClient(machine.addresses.host);
      const tags = moving.length > 0 && random.chance(0.8) ? moving : HASH_TAGS;
      const leave = (): void => client.leave('end');
      if (count === 0) client.run([this.#workload.drawSlowOperation(tags)], leave);
      else if (random.chance(0.25)) this.#abandon(client, [this.#workload.drawWait(tags)], () => undefined);
      else this.#run(client, this.#workload.drawPipeline(tags), leave);
    }
  }

  #runApplication(client: ClusterClient): void {
    this.#world.time.schedule(this.#random.exponential(THINK_MEAN_MS), () => {
      if (this.#isStopped) return;
      this.#run(client, this.#workload.drawPipeline(HASH_TAGS), () =>
        this.#runApplication(client.hasLeft ? this.#newClient(this.anyHost()) : client),
      );
    });
  }

  #run(client: ClusterClient, operations: readonly Operation[], done: () => void): void {
    if (this.#random.chance(LEAVING_SHARE)) this.#abandon(client, operations, done);
    else client.run(operations, done);
  }

  /** Sends the operations, and leaves soon afterwards. `done` is called when the client has left. */
  #abandon(client: ClusterClient, operations: readonly Operation[], done: () => void): void {
    const random = this.#random;
    client.run(operations, () => undefined);
    this.#world.time.schedule(random.exponential(random.pick(PATIENCE_MEANS_MS)), () => {
      client.leave(random.chance(0.8) ? 'end' : 'reset');
      done();
    });
  }

  #runUntilDone(client: ClusterClient, operation: Operation, done: () => void): void {
    let hasSucceeded = false;
    const attempt: Operation['attempt'] = (connection, attempted) =>
      operation.attempt(connection, (results) => {
        hasSucceeded = !results.some((result) => result instanceof Failure);
        attempted(results);
      });
    client.run([{ slot: operation.slot, attempt }], () => {
      if (hasSucceeded) done();
      else this.#world.time.schedule(THINK_MEAN_MS, () => this.#runUntilDone(client, operation, done));
    });
  }

  #review(): void {
    for (const machine of this.#machines()) this.#ports.of(machine);
    this.#connections = this.#connections.filter(({ isClosed }) => !isClosed);
    for (const connection of this.#connections) connection.review();
    this.#world.time.schedule(REVIEW_MS, () => this.#review());
  }

  #machines(): Machine[] {
    return this.#shards.running.flatMap(({ machines }) => machines);
  }

  #groupOf(machine: Machine): Group {
    const group = this.#shards.all.find(({ machines }) => machines.includes(machine));
    return group ?? assert.fail('every machine belongs to a group');
  }
}
