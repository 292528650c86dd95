/** Three real replicas in virtual time, each with a core, a simulated disk and a zone of its own. */
import assert from 'node:assert/strict';
import { memoryBudget } from '../../node/lib/memory/budget.ts';
import { Disk } from '../../node/simulation/disk/disk.ts';
import type { Random } from '../../node/simulation/random.ts';
import type { Time } from '../../node/simulation/runtime/time.ts';
import { NO_PRESSURE } from '../../node/src/flow/guard/pressure.ts';
import type { Links } from '../../node/src/link/links.ts';
import { BALLOT_NONE } from '../../node/src/paxos/ballot.ts';
import { VERSION } from '../../node/src/paxos/cluster-version.ts';
import type { Member } from '../../node/src/paxos/configuration.ts';
import { TIMING } from '../../node/src/paxos/timing.ts';
import type { ApplyGate } from '../../node/src/replica/apply/apply-failure.ts';
import type { AssembledReplica } from '../../node/src/replica/assemble.ts';
import { ALPHA } from '../../node/src/replica/limits.ts';
import { startReplica } from '../../node/src/replica/start.ts';
import { Core } from './core.ts';
import { applyMsOf, COSTS_MS } from './costs.ts';

const CLUSTER = 'a'.repeat(32);
const START_MS = 500;
const ELECTION_MS = 2_500;
const SEGMENT_BYTES = 2 ** 23;
const PORTS = { peerPort: 7379, redisPort: 6379, clusterPort: 5379, httpPort: 8379, adminPort: 9379 };
/** The share of a sync's time that is random. */
const DISK_JITTER = 0.1;

export interface Setting {
  readonly roundTripMs: number;
  readonly diskMs: number;
  readonly memoryBytes: number;
}

export interface Server {
  readonly core: Core;
  readonly disk: Disk;
  readonly replica: AssembledReplica;
}

/** Returns the leader first. */
export function startCluster(setting: Setting, time: Time, random: Random): Server[] {
  const members = [1, 2, 3].map((id) => ({
    id,
    voter: true,
    addresses: { host: `replica-${id}`, ...PORTS },
  }));
  const servers = new Map<number, Server>();
  for (const member of members) startServer(member, servers, setting, time, random.fork(member.id));
  time.runUntil(time.now + START_MS);
  const { commandBytes, dataBytes } = memoryBudget(setting);
  const hello = {
    cluster: CLUSTER,
    history: { applied: 0, epoch: BALLOT_NONE, configuredFrom: 0, isMember: false, forkPoints: [] },
    supports: VERSION,
    scriptMemory: commandBytes,
    dataMemory: dataBytes,
  };
  for (const [id, { core, replica }] of servers) {
    core.run(() => {
      if (id === 1)
        replica.admin.createCluster(CLUSTER, { version: VERSION, alpha: ALPHA, members, removed: [] });
      for (const peer of servers.keys().filter((each) => each !== id)) {
        replica.router.hello(peer, hello);
        replica.router.linkUp(peer);
      }
    });
  }
  time.runUntil(time.now + ELECTION_MS);
  const byRole = Map.groupBy(servers.values(), ({ replica }) => replica.core.role);
  const ordered = [...(byRole.get('leader') ?? []), ...(byRole.get('follower') ?? [])];
  assert(
    byRole.has('leader') && ordered.length === members.length,
    'Liveness: the modelled cluster has formed',
  );
  return ordered;
}

function startServer(
  { id, addresses }: Member,
  servers: Map<number, Server>,
  setting: Setting,
  time: Time,
  random: Random,
): void {
  const core = new Core(time);
  const disk = diskOf(setting, time, random.fork('disk'));
  startReplica(
    {
      files: disk.mount(core),
      logOptions: {
        segmentBytes: SEGMENT_BYTES,
        preallocate: (_name, _bytes, done) => done(true),
        generateReplicaId: () => id,
        fatal: assert.ifError,
      },
      incarnation: id,
      addresses,
      clock: { nowMs: () => core.nowMs, clockMs: () => 1e12 + Math.floor(core.nowMs) },
      random: () => random.next(),
      defer: core.defer,
      after: (delayMs, call) => core.startTimer(Math.ceil(delayMs), call),
      throttle: (resume) => resume(),
      observe: () => undefined,
      timing: TIMING,
      lease: false,
      memory: memoryBudget(setting),
      memoryPressure: NO_PRESSURE,
      makeGate: () => chargingGate(core),
      makeLinks: () => linksOf(id, servers, setting, random),
    },
    (error, started) => {
      assert.ifError(error);
      const { replica } = started;
      servers.set(id, { core, disk, replica });
      const tick = (): void => {
        core.after(replica.loop.pace.intervalMs, tick);
        replica.loop.tick();
      };
      tick();
    },
  );
}

function chargingGate(core: Core): ApplyGate {
  return {
    admits: ({ command }) => {
      core.spend(applyMsOf(command?.args ?? []));
      return true;
    },
    finished: () => true,
  };
}

function diskOf({ diskMs }: Setting, time: Time, random: Random): Disk {
  const disk = new Disk(time, random, {
    latencyMinMs: 0,
    accessMeanMs: 0,
    syncMeanMs: DISK_JITTER * diskMs,
    stallProbability: 0,
    stallMaxMs: 0,
    capacityBytes: 2 ** 32,
    snapshotSlowness: 1,
  });
  disk.syncDelayMs = (1 - DISK_JITTER) * diskMs;
  return disk;
}

function linksOf(
  self: number,
  servers: Map<number, Server>,
  { roundTripMs }: Setting,
  random: Random,
): Links {
  const send = (peer: number, ...parts: readonly Uint8Array[]): boolean => {
    const [from, to] = [servers.get(self), servers.get(peer)] as [Server, Server];
    const frame = Buffer.concat(parts);
    from.core.spend(COSTS_MS.frame);
    from.core.send(to.core, (random.between(0.95, 1.05) * roundTripMs) / 2, () => {
      to.core.spend(COSTS_MS.frame);
      to.replica.router.frame(self, frame);
    });
    return true;
  };
  return {
    send,
    sendBulk: (peer, frame) => send(peer, frame),
    flush: () => undefined,
    roundTripMs: () => roundTripMs,
  };
}
