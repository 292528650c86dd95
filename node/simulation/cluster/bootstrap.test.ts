/**
 * Bootstraps replicas from peer lists in virtual time. Whatever the lists contain, no replica may end up in
 * two clusters.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Bootstrap } from '../../src/process/bootstrap/bootstrap.ts';
import type { Hello } from '../../src/link/hello.ts';
import { BALLOT_NONE, type ReplicaId } from '../../src/paxos/ballot.ts';
import type { Addresses, Configuration } from '../../src/paxos/configuration.ts';
import { PASSED_FIELDS } from '../../src/link/testing/hello-fields.ts';
import type { PeerAddress } from '../../lib/net/peer-address.ts';
import { Random } from '../random.ts';
import { Time } from '../runtime/time.ts';

const RUNS = 150;
const PEER_PORT = 7_379;
/**
 * By this time, all replicas have started, all binding announcements have expired, and all conflicts are
 * resolved.
 */
const SETTLED_MS = 30_000;
/** The handshake timeout of a real link. */
const PROBE_MS_MAX = 2_000;

interface Cluster {
  readonly name: string;
  readonly by: Node;
  readonly configuration: Configuration;
}

/** One replica on one disk. */
class Node {
  readonly id: ReplicaId;
  readonly place: number;
  readonly notices: string[] = [];
  readonly bootstrap: Bootstrap;
  readonly #world: World;
  cluster: string | undefined;
  isUp = true;

  constructor(world: World, place: number, peers: readonly PeerAddress[]) {
    const { time, random } = world;
    this.#world = world;
    this.place = place;
    this.id = random.integer(1, 2 ** 48 - 1);
    this.bootstrap = new Bootstrap({
      self: this.id,
      addresses: addressesOf(place),
      peers,
      isEmpty: () => this.isUp && this.cluster === undefined,
      probe: (host, _port, done) => world.probe(this.hello, host, done),
      generateClusterId: () =>
        random
          .integer(0, 2 ** 32)
          .toString(16)
          .padStart(32, '0'),
      bootstrap: (name, configuration) => world.bootstrapped({ name, by: this, configuration }),
      observe: (event) => event.kind === 'notice' && this.notices.push(event.text),
      clock: { nowMs: () => time.now, clockMs: () => time.now },
      after: (delayMs, run) => void time.schedule(delayMs, run),
    });
    this.bootstrap.begin();
  }

  get hello(): Hello {
    const { cluster, id: sender } = this;
    const intent = cluster === undefined ? this.bootstrap.intent : undefined;
    const disk = { start: 1, promised: BALLOT_NONE, held: 0 };
    const who = { cluster, sender, process: '00000000000000aa', bootstrapped: cluster !== undefined };
    const rest = { receiver: undefined, ...PASSED_FIELDS, nonce: undefined };
    return { purpose: 'probe', ...who, ...disk, ...rest, intent, addresses: addressesOf(this.place) };
  }

  /** Stops the replica and discards its disk. */
  end(): void {
    this.isUp = false;
    if (this.#world.nodes[this.place] === this) this.#world.nodes[this.place] = undefined;
  }
}

class World {
  readonly time = new Time();
  readonly random: Random;
  readonly nodes: (Node | undefined)[] = [];
  readonly clusters: Cluster[] = [];
  readonly #lossShare: number;

  constructor(seed: string, lossShare?: number) {
    this.random = new Random(seed);
    this.#lossShare = lossShare ?? this.random.pick([0, 0.02, 0.1]);
  }

  /** A probe and its response are both delayed, and either may be lost. */
  probe(from: Hello, host: string, done: (error: Error | undefined, hello: Hello | undefined) => void): void {
    const place = placeOf(host);
    const slow = this.random.chance(0.1) ? PROBE_MS_MAX / 2 : 20;
    const isLost = this.random.chance(this.#lossShare);
    this.time.schedule(this.random.between(0, slow), () => {
      const node = isLost ? undefined : this.nodes[place];
      const hello = node?.hello;
      node?.bootstrap.onProbed(from);
      const error = hello === undefined ? new Error('connect ECONNREFUSED') : undefined;
      this.time.schedule(this.random.between(0, slow), () => done(error, hello));
    });
  }

  /** The links of the new cluster bring in every listed member that is still empty. */
  bootstrapped(cluster: Cluster): void {
    this.clusters.push(cluster);
    cluster.by.cluster = cluster.name;
    for (const { id } of cluster.configuration.members) {
      this.time.schedule(this.random.between(0, 500), () => {
        const node = this.nodes.find((each) => each?.id === id);
        if (node !== undefined && cluster.by.isUp) node.cluster ??= cluster.name;
      });
    }
  }

  /** Each replica starts at a different time. */
  start(lists: readonly (readonly PeerAddress[])[]): void {
    for (const [place, peers] of lists.entries()) {
      const delayMs = this.random.chance(0.3) ? this.random.between(0, 10_000) : this.random.between(0, 50);
      this.time.schedule(delayMs, () => this.run(place, peers));
    }
  }

  /** Starts one process at a place. */
  run(place: number, peers: readonly PeerAddress[]): void {
    this.nodes[place] ??= new Node(this, place, peers);
  }

  /** No replica is a member of two clusters whose first replicas both still have their disks. */
  check(): void {
    const living = this.clusters.filter(({ by }) => by.isUp);
    const members = living.flatMap(({ configuration }) => configuration.members.map(({ id }) => id));
    assert.equal(new Set(members).size, members.length, 'a replica is a member of two clusters');
  }
}

const NAMES = ['db', 'DB', 'Db', '10.0.0.'] as const;

function addressesOf(place: number): Addresses {
  const ports = { redisPort: 1, clusterPort: 2, httpPort: 3, adminPort: 4 };
  return { host: `db${place}`, peerPort: PEER_PORT, ...ports };
}

function placeOf(host: string): number {
  return Number(/\d$/.exec(host)?.[0]);
}

/**
 * The same list as another administrator might write it: reordered, with other host names, and with this
 * replica omitted or listed twice.
 */
function rewritten(places: readonly number[], own: number, random: Random): PeerAddress[] {
  const spelt = places.map((place) => `${random.pick(NAMES)}${place}`);
  const twice = `${random.pick(NAMES)}${random.pick(places)}`;
  const hosts = [...spelt.filter((host) => placeOf(host) !== own || random.chance(0.5)), twice];
  return random.shuffle(hosts).map((host) => ({ host, peerPort: PEER_PORT }));
}

test('replicas that list the same members in any order and spelling bootstrap one cluster', () => {
  for (let run = 0; run < RUNS; run += 1) {
    const world = new World(`alike ${run}`);
    const places = Array.from({ length: world.random.integer(1, 5) }, (_, place) => place);
    world.start(places.map((place) => rewritten(places, place, world.random)));
    world.time.runUntil(SETTLED_MS);
    assert.equal(world.clusters.length, 1, `run ${run}`);
    assert.equal(world.clusters[0]?.configuration.members.length, places.length, `run ${run}`);
    assert.equal(new Set(world.nodes.map((node) => node?.cluster)).size, 1, `run ${run}`);
  }
});

test('replicas whose lists differ, or change with their disks, never share a member between two clusters', () => {
  for (let run = 0; run < RUNS; run += 1) {
    const world = new World(`unlike ${run}`);
    const { random, time } = world;
    const places = Array.from({ length: random.integer(2, 5) }, (_, place) => place);
    const draw = (own: number): PeerAddress[] => {
      const named = places.filter((place) => place === own || random.chance(0.7));
      return random.chance(0.1) ? [] : rewritten(named, own, random);
    };
    world.start(places.map(draw));
    for (let change = 0; change < 4; change += 1) {
      const place = random.pick(places);
      time.schedule(random.between(0, 12_000), () => {
        world.nodes[place]?.end();
        time.schedule(random.between(0, 3_000), () => world.run(place, draw(place)));
      });
    }
    for (let untilMs = 0; untilMs < SETTLED_MS; untilMs += 100) {
      time.runUntil(untilMs);
      world.check();
    }
  }
});

function listOf(...places: readonly number[]): PeerAddress[] {
  return places.map((place) => ({ host: `db${place}`, peerPort: PEER_PORT }));
}

test('a replica with a list takes in those without one, and two of them never the same', () => {
  for (let run = 0; run < RUNS; run += 1) {
    const world = new World(`joining ${run}`, 0);
    world.start([listOf(0, 2), listOf(1, 2), []]);
    world.time.runUntil(SETTLED_MS);
    assert.equal(world.clusters.length, 1, `run ${run}`);
    const left = world.nodes.find((node) => node?.cluster === undefined);
    assert.match(left?.bootstrap.waitsFor ?? '', /belongs to cluster .* waiting to be added there/);
  }
});

test('replicas with different lists say whose differs', () => {
  const differing = new World('differing');
  differing.start([listOf(0, 1, 2), listOf(0, 1), listOf(2, 1, 0)]);
  differing.time.runUntil(SETTLED_MS);
  assert.deepEqual(differing.clusters, []);
  for (const node of differing.nodes) {
    const saying = node?.notices.filter((text) =>
      /^the replicas have different --peers: .* same --peers$/.test(text),
    );
    assert.equal(saying?.length, 1, node?.notices.join('\n'));
  }
});
