/**
 * Runs one simulation of a cluster that grows to several shards. A run is short and dense: most faults and
 * requests directly follow a step of a split.
 */
import { containsSlot } from '../../lib/sharding/ownership.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { AdminLink } from '../groups/admin-link.ts';
import { haveClockAccident } from '../groups/clock-accident.ts';
import { Faults } from '../groups/faults.ts';
import type { Group } from '../groups/group.ts';
import { Searchers } from '../groups/searchers.ts';
import { eventually, runInWorld } from '../groups/world.ts';
import { Random } from '../random.ts';
import type { CountedResult } from '../run-context.ts';
import { DirectClients } from './cluster-port/direct-clients.ts';
import { Disaster, type Loss } from './disaster.ts';
import { Driver } from './driver.ts';
import { GatewayClients } from './gateway-clients.ts';
import { HASH_TAGS } from './hash-tags.ts';
import { ListingClients } from './listing-clients.ts';
import { Shards } from './shards.ts';
import { SlipRun } from './slip-run.ts';
import { SlotClients } from './slot-clients.ts';
import { StraySteps } from './stray-steps.ts';
import { drawShardRunOptions, type ShardWorld, withClusterPort } from './world.ts';

/** The faults end earlier if all splits have finished. */
/** A handover waits for the pops in a restored backup, whose holder expires after this time. */
const HOLDER_SILENCE_MS = 30_000;
const FAULTS_MS_MAX = 300;
/** In this fraction of the runs with the theme `splits`, a clock accident is the only fault. */
const CLOCK_ACCIDENT_SHARE = 0.25;
/** In this fraction of the other runs with that theme, the clients use the cluster port. */
const CLUSTER_PORT_SHARE = 0.65;
/** Late messages and clients get this much time after the last split. */
const AFTERMATH_MS = 30;
/** In this fraction of the runs, the operator joins a shard without the others. */
const SLIP_SHARE = 0.06;
/** In this fraction of the runs with clients of hash slots, shard 0 has search indexes in database 2. */
/** The other upgrades stay at the version of the previous release. */
const FINISHED_SHARE = 0.7;
/** About the duration of a split. */
const FINISH_MEAN_MS = 200;
const SEARCH_SHARE = 0.1;

/** Throws if a checker or an assertion fails. `readable` receives the trace, line by line. */
export function runShardsSeed(seed: number, readable?: (line: string) => void): CountedResult {
  const random = new Random(seed).fork('shards');
  const drawn = drawShardRunOptions(random.fork('options'));
  const hasSlip = random.fork('has slip').chance(SLIP_SHARE);
  const isPlain = drawn.theme === 'splits' && !hasSlip;
  const hasAccident = isPlain && random.fork('accident').chance(CLOCK_ACCIDENT_SHARE);
  const usesPort = isPlain && !hasAccident && random.fork('uses cluster port').chance(CLUSTER_PORT_SHARE);
  const options = usesPort ? withClusterPort(drawn, random.fork('cluster port options')) : drawn;
  const result = runInWorld(options, readable, (world) =>
    hasSlip ? new SlipRun(random, world).run() : new ShardsRun(random, world).run(hasAccident),
  );
  return { seed, ...result };
}

/** Like `runShardsSeed`, but the clients are always applications behind gateways. */
export function runShardedGatewaysSeed(seed: number, readable?: (line: string) => void): CountedResult {
  const random = new Random(seed).fork('shards');
  const options = drawShardRunOptions(random.fork('options'), 1);
  return { seed, ...runInWorld(options, readable, (world) => new ShardsRun(random, world).run(false)) };
}

class ShardsRun {
  readonly #random: Random;
  readonly #world: ShardWorld;
  readonly #shards: Shards;
  readonly #slots: readonly SlotClients[];
  readonly #listings: ListingClients;
  readonly #searchers: Searchers | undefined;
  readonly #faults: Faults;
  readonly #driver: Driver;
  readonly #straySteps: StraySteps;
  readonly #disaster: Disaster | undefined;
  readonly #gateways: GatewayClients | undefined;
  readonly #directClients: DirectClients | undefined;

  constructor(random: Random, world: ShardWorld) {
    const { theme } = world.options;
    const shards = new Shards(random.fork('groups'), world);
    const link = new AdminLink(random.fork('link'), world);
    // The lowest hash slots move rarely or never, and the highest ones up to twice.
    const tags =
      theme === 'flushes' || theme === 'gateways' || theme === 'clusterPort'
        ? []
        : [random.pick(HASH_TAGS.slice(0, -1)), ...HASH_TAGS.slice(-1)];
    this.#random = random;
    this.#world = world;
    this.#shards = shards;
    this.#slots = tags.map((tag) => new SlotClients(tag, random.fork(tag), world, shards));
    this.#listings = new ListingClients(random.fork('listings'), world, shards);
    if (tags.length > 0 && random.fork('has searches').chance(SEARCH_SHARE))
      this.#searchers = new Searchers(random.fork('searchers'), world, shards);
    this.#faults = new Faults(random.fork('faults'), world, shards);
    this.#driver = new Driver(random.fork('driver'), world, shards, link);
    this.#straySteps = new StraySteps(random.fork('stray steps'), world, shards, link);
    if (theme === 'gateways') this.#gateways = new GatewayClients(random.fork('gateways'), world, shards);
    if (theme === 'clusterPort')
      this.#directClients = new DirectClients(random.fork('direct clients'), world, shards, link);
    if (theme === 'recovery' || theme === 'restore')
      this.#disaster = new Disaster(random.fork('disaster'), world, shards, link, (loss) =>
        this.#allow(loss),
      );
  }

  run(hasClockAccident: boolean): void {
    this.#prepare();
    if (hasClockAccident) this.#injectClockAccident();
    else this.#injectFaults();
    this.#recover();
    this.#checkOutcome();
  }

  /** The cluster has data and sessions before it is sharded. */
  #prepare(): void {
    const first = this.#shards.bootstrap(this.#world.options.isUpgrading ? VERSION - 1 : VERSION, VERSION);
    // The clients of the cluster port list and flush keys themselves.
    if (this.#directClients === undefined) eventually(this.#world, () => this.#listings.prepare());
    else this.#listings.stop();
    for (const { workload } of this.#slots) eventually(this.#world, () => workload.prepareSession(first));
    for (const { workload } of this.#slots) workload.start();
    this.#searchers?.start();
    // The applications may set a password, which the other clients do not have.
    if (this.#gateways !== undefined) this.#listings.stop();
    this.#gateways?.start();
    this.#directClients?.start();
  }

  #injectFaults(): void {
    const { time } = this.#world;
    const endMs = time.now + FAULTS_MS_MAX;
    this.#shards.onChange = (group) => this.#disturb(group);
    this.#driver.start();
    this.#faults.start();
    const owner = this.#random.fork('upgrade');
    if (this.#world.options.isUpgrading && owner.chance(FINISHED_SHARE))
      time.schedule(owner.exponential(FINISH_MEAN_MS), () => this.#faults.finishUpgrade());
    while (time.now < endMs && !this.#driver.isDone) time.runUntil(time.now + AFTERMATH_MS);
    this.#disaster?.strike();
    time.runUntil(time.now + AFTERMATH_MS);
  }

  /** The source's log time jumps ahead after its first target was seeded, which then stays far behind. */
  #injectClockAccident(): void {
    const world = this.#world;
    const shards = this.#shards;
    world.isCalm = true;
    world.clocks.synchronize();
    shards.onChange = (group) => this.#disturb(group);
    this.#driver.start();
    eventually(world, () => (shards.all.length > 1 ? undefined : shards.stuck('no target is seeded')));
    haveClockAccident(world, shards.all[0] as Group);
  }

  /** Once the faults have ended, all splits must finish. */
  #recover(): void {
    const world = this.#world;
    const driver = this.#driver;
    world.trace.event('the faults end');
    world.isCalm = true;
    this.#faults.end();
    eventually(
      world,
      () => (driver.isDone ? undefined : this.#shards.stuck(driver.obstacle ?? 'the splits do not finish')),
      HOLDER_SILENCE_MS,
    );
    this.#listings.stop();
    for (const { workload } of this.#slots) workload.stop();
    this.#searchers?.stop();
    for (const { workload } of this.#slots) eventually(world, () => workload.drain());
    eventually(world, () => this.#listings.fault);
  }

  #checkOutcome(): void {
    const { running, checker } = this.#shards;
    for (const clients of this.#slots) {
      eventually(this.#world, () => clients.workload.audit());
      clients.checkLosses();
    }
    this.#gateways?.checkOutcome();
    this.#directClients?.checkOutcome();
    for (const group of running) {
      eventually(this.#world, () => this.#lagging(group) ?? this.#listings.audit(group));
      this.#searchers?.searchAll(group);
      for (const { replica } of group.machines.length > 1 ? group.machines : [])
        if (replica !== undefined) checker.checkContents(group, replica, `the end of ${group.name}`);
    }
  }

  #disturb(group: Group): void {
    const random = this.#random;
    if (group.isDestroyed) return;
    this.#listings.burst(group);
    this.#directClients?.follow(group);
    for (const clients of this.#slots) {
      if (random.chance(0.4)) clients.workload.burst(group);
      if (random.chance(0.05)) clients.crossSlots(group);
    }
    if (this.#world.isCalm) return;
    this.#probeHandover(group);
    this.#straySteps.follow(group);
    this.#disaster?.follow(group);
    this.#faults.followStep(group, random);
  }

  /** Random requests and faults rarely expose a lock that ends early, or a replica that has missed `give`. */
  #probeHandover(group: Group): void {
    const handover = group.status?.handover ?? null;
    if (handover === null) return;
    const isOpened = handover.phase === 'open' && handover.from === group.id;
    const isTaken = handover.phase === 'completed' && handover.to === group.id;
    if (isOpened && this.#random.chance(0.7)) this.#faults.leaveBehind(group);
    for (const { workload } of this.#slots) {
      if (isOpened || isTaken) workload.tryLock(group);
      if (isTaken) workload.writeThenRead(group, this.#shards.byId(handover.from));
    }
  }

  #allow({ slots, completeThroughMs }: Loss): void {
    this.#listings.beginBranch();
    for (const clients of this.#slots)
      if (containsSlot(slots, clients.slot)) clients.beginBranch(completeThroughMs);
  }

  #lagging({ machines, applied }: Group): string | undefined {
    return machines.every(({ replica }) => replica?.applier.applied === applied && !replica.backups.mustWait)
      ? undefined
      : this.#shards.stuck('a replica does not catch up');
  }
}
