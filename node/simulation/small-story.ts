/**
 * Three replicas of the current version on a network without faults, for tests that script their own events.
 */
import assert from 'node:assert/strict';
import { commandByName } from '../src/kv/execution/registry.ts';
import type { Outcome } from '../src/replica/replica-api.ts';
import { WALL_EPOCH_MS } from './runtime/clock.ts';
import { Cluster } from './cluster/cluster.ts';
import type { ClusterOptions } from './machine/cluster-options.ts';
import { drawDiskOptions } from './disk/disk.ts';
import type { Machine } from './machine/machine.ts';
import { Network } from './network/network.ts';
import { drawNetworkOptions } from './network/network-options.ts';
import type { Random } from './random.ts';
import { Time } from './runtime/time.ts';
import { Trace } from './trace.ts';

/** Far more time than any run needs to elect a stable leader. */
const SETTLED_MS = 10_000;

export class SmallStory {
  readonly time = new Time();
  readonly network: Network;
  readonly cluster: Cluster;

  /** `chosen` replaces the options that would be drawn at random. */
  constructor(random: Random, chosen: Partial<ClusterOptions> = {}) {
    const trace = new Trace(this.time);
    // A full queue drops frames, which is a fault.
    const options = { ...drawNetworkOptions(random), capacityFrames: Infinity };
    const network = new Network(this.time, random.fork('network'), 3, options, trace);
    network.calm();
    this.network = network;
    const own = random.fork('cluster');
    this.cluster = new Cluster(3, 3, this.time, own, network, drawDiskOptions(random), trace, chosen);
    // All wall clocks agree at the start.
    for (const { clock } of this.cluster.machines) clock.jump(WALL_EPOCH_MS - clock.wallMs());
    this.cluster.begin();
    this.pass(SETTLED_MS);
  }

  pass(durationMs: number): void {
    this.time.runUntil(this.time.now + durationMs);
  }

  /** Returns after `limitMs` even if the condition does not hold. */
  passUntil(condition: () => boolean, limitMs: number, stepMs = 100): void {
    for (let passedMs = 0; !condition() && passedMs < limitMs; passedMs += stepMs) this.pass(stepMs);
  }

  leader(): Machine {
    this.passUntil(() => this.cluster.leader !== undefined, 10_000);
    return this.cluster.leader ?? assert.fail('Liveness: no leader');
  }

  /** Sends a write or a linearizable read to one replica, and waits for the reply. */
  ask({ replica }: Machine, name: string, ...args: string[]): Outcome {
    const command = commandByName(name) ?? assert.fail(name);
    const answers: Outcome[] = [];
    const sink = { settle: (_token: number, outcome: Outcome) => void answers.push(outcome) };
    replica?.clients[command.access](command.code, args, sink, 1);
    this.passUntil(() => answers.length > 0, 5_000, 10);
    const [answer] = answers;
    assert.ok(answer !== undefined, `${name} got no reply`);
    return answer;
  }
}
