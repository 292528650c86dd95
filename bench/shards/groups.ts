/** Groups of three replicas: the shards of one cluster, or independent clusters. */
import path from 'node:path';
import { freePortBase } from '../../node/local/free-ports.ts';
import { adminEndpoints, directoryArguments } from '../../node/local/paxosctl-arguments.ts';
import { nextSplit, type PlannedSplit } from '../../node/lib/sharding/layout.ts';
import { addressesOf } from '../../node/local/options.ts';
import { paxosctl } from '../paxosctl.ts';
import { Cluster, REPLICAS } from '../systems/paxoskv.ts';

export interface Group {
  readonly cluster: Cluster;
  /** A hash slot that it serves. */
  readonly firstSlot: number;
}

export class Groups {
  readonly all: Group[] = [];
  readonly #kind: 'shards' | 'independent';
  readonly #directory: string;

  constructor(kind: 'shards' | 'independent', directory: string) {
    this.#kind = kind;
    this.#directory = directory;
  }

  async growTo(count: number): Promise<void> {
    while (this.all.length < count) {
      const directory = path.join(this.#directory, `${this.#kind}-${this.all.length}`);
      if (this.#kind === 'independent' || this.all.length === 0) await this.#start(directory, 0);
      else await this.#split(directory, count);
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.all.splice(0).map(({ cluster }) => cluster.stop()));
  }

  async #split(directory: string, count: number): Promise<void> {
    const shards = this.all.map(({ firstSlot }, shard) => ({ shard, firstSlot }));
    const { source, shard, firstSlot } = nextSplit(shards, count) as PlannedSplit;
    const from = adminEndpoints((this.all[source] as Group).cluster.addresses);
    const portBase = await freePortBase(REPLICAS);
    const to = adminEndpoints(Array.from({ length: REPLICAS }, (_, index) => addressesOf(portBase, index)));
    const split = ['shards', 'split', `--endpoints=${from}`, `--to=${to}`, `--count=${count}`];
    if (shard === 1) await paxosctl('shards', 'enable', `--endpoints=${from}`);
    await paxosctl(...split, '--no-wait');
    await paxosctl(
      'seed',
      `--shard=${shard}`,
      `--primary=${from}`,
      ...directoryArguments(directory, portBase, REPLICAS),
    );
    await this.#start(directory, firstSlot, portBase);
    await paxosctl(...split);
  }

  async #start(directory: string, firstSlot: number, portBase?: number): Promise<void> {
    const cluster = new Cluster();
    this.all.push({ cluster, firstSlot });
    await cluster.start(directory, portBase);
    await cluster.leader();
  }
}
