/** Gives each replica process the production code of a port for Redis clients, on its own virtual clock. */
import type { Observer } from '../../src/events/replica-events.ts';
import type { EventLoop } from '../../src/flow/event-loop.ts';
import { ClientMemory } from '../../src/flow/memory/client-memory.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { ClientIds } from '../../src/servers/resp/client/client-ids.ts';
import { CLIENTS_MAX } from '../../src/servers/resp/limits.ts';
import { RespPort, type RespPortOptions } from '../../src/servers/redis-port/port.ts';
import { RdbTransfers } from '../../src/servers/resp/rdb-transfers.ts';
import { Saves } from '../../src/servers/resp/saves.ts';
import type { ShardDirectory } from '../../src/sharding/shard-directory.ts';
import type { Machine, MachineOwner } from '../machine/machine.ts';
import type { Process } from '../runtime/process.ts';

export interface PortOwner extends Pick<MachineOwner, 'observe'> {
  /** The default is the Redis port, which also accepts gateways. */
  readonly mode?: RespPortOptions['mode'];
  /** Only a cluster that may be sharded has it. It is called once for each process. */
  directoryOf?(replica: AssembledReplica, process: Process): ShardDirectory;
}

export class RedisPorts {
  readonly #closingNotices: string[] = [];
  readonly #cluster: PortOwner;
  readonly #clientsBytes: number;
  readonly #clientsMax: number;
  readonly #ports = new WeakMap<AssembledReplica, RespPort>();

  constructor(cluster: PortOwner, clientsBytes: number, clientsMax = CLIENTS_MAX) {
    this.#cluster = cluster;
    this.#clientsBytes = clientsBytes;
    this.#clientsMax = clientsMax;
  }

  /** Returns undefined while no replica runs on the machine. */
  of(machine: Machine): RespPort | undefined {
    const { replica, process } = machine;
    if (replica === undefined || process === undefined) return undefined;
    const port = this.#ports.get(replica) ?? this.#create(machine, replica, process);
    this.#ports.set(replica, port);
    return port;
  }

  /** The notice of the first replica that closed this client. Its gateway may not have learned the reason. */
  closingNoticeOf(client: string): string | undefined {
    return this.#closingNotices.find((text) => text.includes(`client ${client} `));
  }

  #create(machine: Machine, replica: AssembledReplica, process: Process): RespPort {
    const { clients, sessions, snapshots, backups, replication } = replica;
    const loop = loopOf(machine, process);
    const clock = (): number => machine.clock.wallMs();
    const observe = this.#cluster.observe(machine);
    const observer: Observer = (event) => {
      if (event.kind === 'notice' && event.name === 'closing-client') this.#closingNotices.push(event.text);
      observe(event);
    };
    const { mode = 'plain' } = this.#cluster;
    const directory = this.#cluster.directoryOf?.(replica, process);
    return new RespPort(
      {
        replica: clients,
        mode,
        availability: clients.availability,
        ...(mode === 'plain' && { gateways: { sessions, routing: clients.availability } }),
        clock,
        observer,
        memory: new ClientMemory(this.#clientsBytes, loop),
        saves: new Saves(clients, (done) => snapshots.request(done), clock),
        rdbTransfers: new RdbTransfers(backups, observer),
        passwords: undefined,
        ...(directory && { sharding: { replication, directory } }),
      },
      {
        loop,
        atEndOfTurn: (callback) => loop.defer(callback),
        clientIds: new ClientIds(),
        clientsMax: this.#clientsMax,
        usesTls: false,
      },
    );
  }
}

export function loopOf({ clock }: Machine, process: Process): EventLoop {
  return {
    nowMs: () => clock.monotonicMs(),
    // As in Node.js, a timer takes at least a millisecond.
    after: (delayMs, callback) => process.startTimer(clock.worldMs(Math.max(1, delayMs)), callback),
    defer: (callback) => void process.after(0, callback),
    sliceEndMs: (minimumMs) => clock.monotonicMs() + minimumMs,
  };
}
