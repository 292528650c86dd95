/**
 * Bootstraps a cluster from `--peers`, without an operator. Each replica probes the addresses in its list
 * until it knows the ids of all initial members, and reports them to every replica that probes it. When all
 * of them name the same members and none belongs to a cluster, the replica with the lowest id writes the
 * first configuration. The order and spelling of the lists therefore do not matter, and lists that name
 * different replicas bootstrap no cluster.
 *
 * If a cluster exists, a replica with an empty directory waits until it is added: it may be a voter that has
 * lost its disk, and must not vote again (invariant ForgottenNeverVotes).
 */
import { Pledge, ROUND_MS_MAX, sameMembers } from './bootstrap-pledge.ts';
import type { Hello, Intent } from '../../link/hello.ts';
import { type FaultClock, FaultTracker } from '../../../lib/logging/fault-tracker.ts';
import type { Observer } from '../../events/replica-events.ts';
import { type ReplicaId, replicaText } from '../../paxos/ballot.ts';
import type { Addresses, Configuration, Member } from '../../paxos/configuration.ts';
import { VERSION, VERSION_SERVED_MIN } from '../../paxos/cluster-version.ts';
import { ALPHA } from '../../replica/limits.ts';
import { type PeerAddress, peerText, samePeer } from '../../../lib/net/peer-address.ts';
import { suggestedCommand } from '../../../lib/suggested-command.ts';

/** The pause between two rounds of probes is a twentieth of the time since startup, within these limits. */
const PAUSE_MS_MIN = 100;
const PAUSE_MS_MAX = 1_000;
const PAUSE_SHARE = 20;

export interface BootstrapOptions {
  readonly self: ReplicaId;
  readonly addresses: Addresses;
  /** If empty, the replica waits for `paxosctl member add` or `paxosctl bootstrap`. */
  readonly peers: readonly PeerAddress[];
  /** The value of `--max-cluster-version`, if it is given. */
  readonly versionMax?: number | undefined;
  /** False as soon as this replica belongs to a cluster. */
  readonly isEmpty: () => boolean;
  readonly probe: (
    host: string,
    port: number,
    done: (error: Error | undefined, hello: Hello | undefined) => void,
  ) => void;
  readonly generateClusterId: () => string;
  readonly bootstrap: (cluster: string, configuration: Configuration) => void;
  readonly observe: Observer;
  readonly clock: FaultClock;
  readonly after: (delayMs: number, run: () => void) => void;
}

/** An address to probe. */
interface Target extends PeerAddress {
  /** The replica that announces this address; undefined for an address of the list. */
  readonly claimedBy: ReplicaId | undefined;
}

interface Answer {
  readonly target: Target;
  readonly hello: Hello | undefined;
}

export class Bootstrap {
  readonly #options: BootstrapOptions;
  readonly #pledge = new Pledge();
  readonly #faults: FaultTracker;
  readonly #startedAtMs: number;
  /**
   * Announced addresses that are not in the list. They are checked, too, since the members will dial them.
   */
  #claimed: readonly Target[] = [];
  #waitsFor: string | undefined;

  constructor(options: BootstrapOptions) {
    this.#options = options;
    this.#faults = new FaultTracker(options.clock);
    this.#startedAtMs = options.clock.nowMs();
  }

  /** The intent that a replica without a cluster sends in its hello. */
  get intent(): Intent {
    if (!this.#options.isEmpty()) return { initialMembers: [], joins: false };
    if (this.#joins()) return { initialMembers: this.#pledge.named, joins: true };
    return { initialMembers: this.#pledge.answer(this.#options.clock.nowMs()), joins: false };
  }

  #joins(): boolean {
    return this.#options.peers.length === 0;
  }

  /** Called when another replica has probed this one. */
  onProbed({ intent }: Hello): void {
    if (!this.#joins() || intent?.joins !== false || !intent.initialMembers.includes(this.#options.self))
      return;
    this.#pledge.follow(intent.initialMembers, this.#options.clock.nowMs());
  }

  /** Why the cluster is not bootstrapped yet. */
  get waitsFor(): string | undefined {
    return this.#options.isEmpty() ? this.#waitsFor : undefined;
  }

  begin(): void {
    const { peers, addresses, isEmpty, self } = this.#options;
    if (!isEmpty()) return;
    const others = peers.filter((peer) => !samePeer(peer, addresses)).length;
    if (this.#joins()) {
      this.#notify(
        'fresh',
        `empty data directory; waiting to be added to a cluster: ${addCommand(self, addresses)}`,
      );
    } else if (others > 0) {
      this.#notify('fresh', 'empty data directory; bootstrapping a cluster with the replicas in --peers');
    }
    if (peers.length > 0) this.#probeRound();
  }

  /** Runs one round of probes. All replicas must agree within the same round, because a peer may change. */
  #probeRound(): void {
    const { peers, addresses, clock, isEmpty, probe } = this.#options;
    if (!isEmpty()) return;
    const listed = peers
      .filter((peer) => !samePeer(peer, addresses))
      .map((peer) => ({ ...peer, claimedBy: undefined }));
    const targets: readonly Target[] = [...listed, ...this.#claimed];
    const beganAtMs = clock.nowMs();
    if (targets.length === 0) return this.#evaluateRound([], beganAtMs);
    const answers: Answer[] = [];
    let open = targets.length;
    for (const [index, target] of targets.entries()) {
      probe(target.host, target.peerPort, (error, hello) => {
        this.#noteReached(target, error);
        answers[index] = { target, hello };
        open -= 1;
        if (open === 0) this.#evaluateRound(answers, beganAtMs);
      });
    }
  }

  #evaluateRound(answers: readonly Answer[], beganAtMs: number): void {
    const { clock, after, isEmpty } = this.#options;
    if (!isEmpty()) return;
    const asked = this.#claimed;
    this.#claimed = claimsIn(answers, this.#options.self);
    const isChecked = this.#claimed.every((claim) => asked.some((each) => samePeer(each, claim)));
    const nowMs = clock.nowMs();
    const obstacle = this.#obstacleIn(answers, nowMs);
    this.#waitsFor = obstacle;
    // Older answers are no longer binding.
    if (obstacle === undefined && isChecked && nowMs - beganAtMs <= ROUND_MS_MAX)
      return this.#bootstrap(answers);
    const pauseMs = Math.min(Math.max((nowMs - this.#startedAtMs) / PAUSE_SHARE, PAUSE_MS_MIN), PAUSE_MS_MAX);
    after(pauseMs, () => this.#probeRound());
  }

  /** Returns the reason why this replica must not bootstrap the cluster now, or undefined if it should. */
  #obstacleIn(answers: readonly Answer[], nowMs: number): string | undefined {
    const hellos = answers.map(({ hello }) => hello).filter((hello) => hello !== undefined);
    const member = hellos.find((hello) => hello.cluster !== undefined);
    if (member !== undefined) return this.#reportFault('stranger', this.#isLeftOut(member));
    this.#faults.recovered('stranger', () => {});
    const silent = answers
      .filter(({ hello }) => hello?.intent === undefined)
      .map(({ target }) => peerText(target));
    if (silent.length > 0) return `waiting for ${silent.join(', ')}, which cannot be reached`;
    const fault = this.#disagreementIn(answers, nowMs);
    if (fault !== undefined) return this.#reportFault('bootstrap-waits', fault);
    this.#faults.recovered('bootstrap-waits', () => {});
    const candidates = hellos.filter(({ intent }) => intent?.joins === false);
    const first = Math.min(this.#options.self, ...candidates.map(({ sender }) => sender));
    return first === this.#options.self
      ? undefined
      : `waiting for replica ${replicaText(first)} to bootstrap the cluster`;
  }

  #disagreementIn(answers: readonly Answer[], nowMs: number): string | undefined {
    const { self } = this.#options;
    const members = new Set([self]);
    for (const { target, hello } of answers) {
      if (hello === undefined) continue;
      if (target.claimedBy !== undefined && target.claimedBy !== hello.sender) {
        const [claims, answering] = [replicaText(target.claimedBy), replicaText(hello.sender)];
        return `replica ${claims} announces ${peerText(target)}, but replica ${answering} answers there: start ${claims} with a --host that all replicas can reach`;
      }
      members.add(hello.sender);
    }
    const named = [...members].toSorted((one, other) => one - other);
    if (!this.#pledge.settleOn(named, nowMs)) return 'the replicas at the addresses in --peers have changed';
    for (const { hello } of answers) {
      if (hello?.intent === undefined) continue;
      const { initialMembers: theirs, joins } = hello.intent;
      if (sameMembers(theirs, named)) continue;
      if (theirs.length === 0) {
        return joins
          ? `waiting for ${nameOf(hello)} to agree`
          : `waiting for ${nameOf(hello)} to reach all replicas in its --peers`;
      }
      const [mine, other] = [named, theirs].map((ids) => ids.map(replicaText).join(', '));
      return `the replicas have different --peers: ${nameOf(hello)} names ${other}, this replica names ${mine}. Start all with the same --peers`;
    }
    return undefined;
  }

  #isLeftOut(member: Hello): string {
    const { self, addresses } = this.#options;
    return `empty data directory, but ${nameOf(member)} belongs to cluster ${member.cluster}; waiting to be added there: ${addCommand(self, addresses)}`;
  }

  #bootstrap(answers: readonly Answer[]): void {
    const { self, addresses, peers, bootstrap, generateClusterId } = this.#options;
    const members = new Map<ReplicaId, Member>();
    let version = Math.min(VERSION, this.#options.versionMax ?? VERSION);
    for (const { hello } of answers) {
      if (hello === undefined || hello.sender === self) continue;
      // The highest version that all initial members support and allow.
      version = Math.min(version, hello.supports, Math.max(hello.versionMax ?? VERSION, VERSION_SERVED_MIN));
      members.set(hello.sender, { id: hello.sender, voter: true, addresses: hello.addresses });
    }
    const position = peers.findIndex((peer) => samePeer(peer, addresses));
    const inOrder = [...members.values()].toSpliced(Math.max(position, 0), 0, {
      id: self,
      voter: true,
      addresses,
    });
    const cluster = generateClusterId();
    const ids = inOrder.map(({ id }) => replicaText(id)).join(', ');
    this.#notify(
      'founds-cluster',
      `bootstrapping cluster ${cluster} with ${inOrder.length} ${inOrder.length === 1 ? 'member' : 'members'}: ${ids}`,
    );
    bootstrap(cluster, { version, alpha: ALPHA, members: inOrder, removed: [] });
  }

  #noteReached(target: Target, error: Error | undefined): void {
    const where = peerText(target);
    if (error === undefined) {
      this.#faults.recovered(where, (seconds) =>
        this.#notify('peer-reached', `${where} is reachable again after ${seconds} s`),
      );
      return;
    }
    this.#faults.failed(where, error.message, (since) =>
      this.#notify('peer-unreachable', `${where} has been unreachable since ${since}: ${error.message}`),
    );
  }

  /** Logs the text if the fault persists, and returns it. */
  #reportFault(name: 'stranger' | 'bootstrap-waits', text: string): string {
    this.#faults.failed(name, text, () => this.#notify(name, text));
    return text;
  }

  #notify(
    name: 'fresh' | 'stranger' | 'bootstrap-waits' | 'founds-cluster' | 'peer-reached' | 'peer-unreachable',
    text: string,
  ): void {
    this.#options.observe({ kind: 'notice', name, text });
  }
}

/** The announced addresses of replicas that were reached by another address. */
function claimsIn(answers: readonly Answer[], self: ReplicaId): readonly Target[] {
  const claims = new Map<ReplicaId, Target>();
  for (const { hello } of answers) {
    if (hello === undefined || hello.sender === self) continue;
    const { sender, addresses } = hello;
    const isListed = answers.some(
      (each) =>
        each.target.claimedBy === undefined &&
        each.hello?.sender === sender &&
        samePeer(each.target, addresses),
    );
    const { host, peerPort } = addresses;
    if (!isListed) claims.set(sender, { host, peerPort, claimedBy: sender });
  }
  return [...claims.values()];
}

function nameOf({ sender, addresses }: Hello): string {
  return `replica ${replicaText(sender)} at ${peerText(addresses)}`;
}

function addCommand(id: ReplicaId, { host, peerPort }: Addresses): string {
  return suggestedCommand([
    'paxosctl',
    'member',
    'add',
    replicaText(id),
    peerText({ host, peerPort }),
    '--promote',
  ]);
}
