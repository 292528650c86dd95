/**
 * Runs one simulation of the links between replicas, without the replicas themselves. Each episode has a few
 * faults in quick succession. After it, all links must become whole again.
 */
import { Secret } from '../../src/auth/secret.ts';
import { LINK_TIMING } from '../../src/link/link-timing.ts';
import { timingAt } from '../../src/process/recovery/timing-at.ts';
import { Random } from '../random.ts';
import { beginRun, type CountedResult, within } from '../run-context.ts';
import { DNS_CACHE_MS } from './name-server.ts';
import { LANES, Pod, type PodWorld } from './pod.ts';
import { PodNetwork } from './pod-network.ts';

const EPISODES = 30;
const RESTORE_SHARE = 0.1;
/** Few enough that a new pod often gets the address that another one had. */
const ADDRESSES = Array.from({ length: 8 }, (_, index) => `10.0.0.${index + 1}`);
/** Beyond the DNS cache: a silent connection, a failed attempt and a backoff, for each of the two lanes. */
const REPAIR_MS_MAX = 15_000;
/** Longer than any handshake that is in progress, so that a link which is whole afterwards stays whole. */
const SETTLING_MS = 2 * LINK_TIMING.handshakeMsMax;
const CHECK_MS = 500;

/** Throws if a checker or an assertion fails. `readable` receives the trace, line by line. */
export function runLinksSeed(seed: number, readable?: (line: string) => void): CountedResult {
  const random = new Random(seed).fork('links');
  const context = beginRun(readable);
  const dnsCacheMs = random.pick([0, 5_000, DNS_CACHE_MS]);
  const delayMsMax = random.pick([1, 30, 100, 200]);
  const world: PodWorld = {
    ...context,
    network: new PodNetwork(context, random.fork('network'), { delayMsMax, dnsCacheMs }),
    // Without the pause, the dials of a pair cross far more often.
    timing: random.pick([LINK_TIMING, { ...LINK_TIMING, yieldMs: 0 }]),
    secret: random.chance(0.7) ? new Secret('the secret of a simulated cluster') : undefined,
  };
  new LinksRun(world, random, dnsCacheMs).run();
  return { seed, hash: context.trace.hash, counts: context.counts };
}

class LinksRun {
  readonly #world: PodWorld;
  readonly #random: Random;
  readonly #dnsCacheMs: number;
  readonly #pods: readonly Pod[];
  readonly #faults: Readonly<Record<string, (pod: Pod) => void>> = {
    'process killed': (pod) => this.#restart(pod, 'kill', false),
    'pod recreated': (pod) => this.#restart(pod, 'kill', true),
    'power failure': (pod) => this.#restart(pod, 'power failure', true),
    'process paused': (pod) => this.#pause(pod),
    'path cut': (pod) => this.#cut(pod),
    'connections reset': () => this.#reset(),
  };

  constructor(world: PodWorld, random: Random, dnsCacheMs: number) {
    this.#world = world;
    this.#random = random;
    this.#dnsCacheMs = dnsCacheMs;
    this.#pods = Array.from(
      { length: random.pick([2, 3, 3, 5]) },
      (_, index) => new Pod(index + 1, world, random.fork(index)),
    );
  }

  run(): void {
    const random = this.#random;
    for (const pod of random.shuffle(this.#pods)) {
      pod.start(this.#freeAddress(), this.#pods);
      this.#pass(random.exponential(100));
    }
    this.#awaitWholeLinks();
    for (let episode = 0; episode < EPISODES; episode += 1) {
      if (random.chance(RESTORE_SHARE)) this.#restore(random.pick(this.#pods));
      else for (let left = random.integer(1, 3); left > 0; left -= 1) this.#injectFault();
      this.#awaitWholeLinks();
    }
  }

  #injectFault(): void {
    const [name, inject] = this.#random.pick(Object.entries(this.#faults));
    this.#world.count(name);
    inject(this.#random.pick(this.#pods));
    this.#pass(this.#random.exponential(200));
  }

  #restart(pod: Pod, how: 'kill' | 'power failure', isMoved: boolean, known = this.#pods): void {
    const { refusing } = this.#world.network;
    pod.stop(how);
    if (!isMoved) refusing.add(pod.ip);
    this.#pass(this.#random.exponential(this.#random.pick([20, 2_000])));
    refusing.delete(pod.ip);
    pod.start(isMoved ? this.#freeAddress() : pod.ip, known);
  }

  /** An old copy knows no peer, so the others must find it before it stops waiting for them. */
  #restore(pod: Pod): void {
    const { time, count } = this.#world;
    count('old copy restored');
    this.#restart(pod, this.#random.pick(['kill', 'power failure']), true, []);
    const { peerWaitMs } = timingAt(pod.host);
    within(time, peerWaitMs, CHECK_MS, () => {
      const missing = this.#pods.find((other) => other !== pod && !pod.isLinkedTo(other));
      return (
        missing && `CopyIsFoundInTime: pod ${missing.id} has not reached pod ${pod.id} in ${peerWaitMs} ms`
      );
    });
    pod.setMembers(this.#pods);
  }

  #pause({ id, process }: Pod): void {
    this.#world.trace.event(`pod ${id} pauses`);
    process.pause();
    this.#pass(this.#random.exponential(this.#random.pick([100, 3_000])));
    process.resume();
  }

  #cut(pod: Pod): void {
    const { network, trace } = this.#world;
    const path = `${pod.ip} ${this.#random.pick(this.#pods).ip}`;
    trace.event(`the path ${path} is cut`);
    network.cuts.add(path);
    this.#pass(this.#random.exponential(2_000));
    network.cuts.delete(path);
  }

  #reset(): void {
    this.#world.trace.event('connections are reset');
    for (const channel of this.#world.network.channels) if (this.#random.chance(0.5)) channel.discard();
  }

  #freeAddress(): string {
    return this.#random.pick(ADDRESSES.filter((address) => this.#pods.every(({ ip }) => ip !== address)));
  }

  /** Frames are in flight during every fault. */
  #pass(durationMs: number): void {
    const { time } = this.#world;
    for (const endMs = time.now + durationMs; time.now < endMs;) {
      for (const pod of this.#pods) pod.sendTo(this.#pods);
      time.runUntil(Math.min(endMs, time.now + CHECK_MS));
    }
  }

  #awaitWholeLinks(): void {
    this.#pass(SETTLING_MS);
    within(this.#world.time, this.#dnsCacheMs + REPAIR_MS_MAX, 0, () => this.#linkFault());
  }

  /** Sends a frame on every connection, and waits for it. */
  #linkFault(): string | undefined {
    this.#pass(CHECK_MS);
    const pods = this.#pods;
    for (const from of pods) {
      for (const to of pods) {
        const lane = LANES.find((each) => to !== from && to.received.get(`${from.id} ${each}`) !== from.sent);
        if (lane !== undefined) return `LinksHeal: no ${lane} frame gets from pod ${from.id} to pod ${to.id}`;
      }
    }
    const ends = this.#world.network.channels.length;
    const expected = LANES.length * pods.length * (pods.length - 1);
    return ends === expected ? undefined : `LinksHeal: ${ends} sockets are open instead of ${expected}`;
  }
}
