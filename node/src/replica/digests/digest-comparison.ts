/**
 * Compares this replica's digests with those of its peers, to find out whether it has diverged (invariant
 * OutvotedStops). In each round, it sends some of its digests to all connected peers. Each peer reports what
 * differs, and answers with its own digests of those slots, as far as it has them.
 *
 * A replica judges only itself, so no peer can stop it by a message.
 */
import type { Divergence } from '../../../lib/admin-api/divergence.ts';
import { CHECKPOINT_STRIDES } from '../../kv/state/digest-history.ts';
import { type ReplicaId, replicaText, type Slot } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { Applier } from '../apply/applier.ts';
import type { ContentChecks } from '../apply/content-checks.ts';
import type { Clock } from '../clock.ts';
import type { PeerQueryApi } from '../replica-api.ts';
import type { Differences } from './differences.ts';
import { outvotedBy } from './outvoted.ts';

/**
 * The further words are the sender's id, and then the kind, slot and value of each digest. The answer has a
 * word for each digest, which is empty if the peer lacks it.
 */
const QUERY = 'digests';
const WORDS_PER_DIGEST = 3;
/** The peers still have the digest of each slot that is this old. See `DigestHistory`. */
const ROUND_INTERVAL_MS = 1_000;
/** A difference that lasts is found again in every round. */
const DISPUTE_MS = 5 * ROUND_INTERVAL_MS;

const KIND_NAMES = { log: 'digest of the log', contents: 'digest of the contents' } as const;

interface Sample {
  readonly kind: keyof typeof KIND_NAMES;
  readonly slot: Slot;
  readonly digest: string;
}

interface Round {
  /** The slot that was applied when the round began. */
  readonly applied: Slot;
  /** This replica's digests, each with those that the peers have answered. */
  readonly samples: readonly (Sample & { readonly answers: Map<ReplicaId, string> })[];
  unanswered: number;
  /** The action that waits for this round. */
  readonly deferred: (() => void) | undefined;
}

export interface DigestComparisonOptions {
  readonly self: ReplicaId;
  readonly clock: Clock;
  readonly core: Pick<Paxos, 'configurations' | 'chosen'>;
  readonly applier: Pick<Applier, 'applied' | 'digests'>;
  readonly contentChecks: Pick<ContentChecks, 'latest' | 'digestAt'>;
  readonly peerQueries: PeerQueryApi;
  readonly differences: Pick<Differences, 'note'>;
  readonly wake: () => void;
}

export class DigestComparison {
  /** Set once a quorum has outvoted this replica, which must then stop. */
  divergence: Divergence | undefined;
  readonly #options: DigestComparisonOptions;
  /** When a difference from each peer was last found. */
  readonly #differedAtMs = new Map<ReplicaId, number>();
  #round: Round | undefined;
  #dueAtMs = 0;
  /** The applied slot of the last complete round. */
  #compared: Slot = 0;
  /** The action that waits for the next round. */
  #deferred: (() => void) | undefined;

  constructor(options: DigestComparisonOptions) {
    this.#options = options;
    options.peerQueries.handle(QUERY, (words) => this.#answer(words));
  }

  /**
   * True while any peer has other data. A snapshot of this replica could then create a quorum for data that
   * is wrong, so it offers none.
   */
  get isDisputed(): boolean {
    return this.#differedAtMs.keys().some((peer) => this.#differsFrom(peer));
  }

  #differsFrom(peer: ReplicaId): boolean {
    return this.#options.clock.nowMs() - (this.#differedAtMs.get(peer) ?? -Infinity) < DISPUTE_MS;
  }

  /** The next tick begins a round that includes the new peer. */
  linkUp(): void {
    this.#dueAtMs = 0;
  }

  tick(): void {
    if (this.#round === undefined && this.#options.clock.nowMs() >= this.#dueAtMs) this.#begin();
  }

  /**
   * Calls `accept` when the present state has been compared with all connected peers, unless the replica is
   * outvoted or differs from `sender`. A snapshot would replace the data, which may be the only one with some
   * writes. Only the last offer that waits is kept.
   */
  considerSnapshot(sender: ReplicaId, accept: () => void): void {
    this.#deferred = () => {
      if (this.divergence === undefined && !this.#differsFrom(sender)) accept();
    };
    if (this.#round === undefined) this.#begin();
  }

  #begin(): void {
    const { self, clock, applier, peerQueries } = this.#options;
    this.#dueAtMs = clock.nowMs() + ROUND_INTERVAL_MS;
    const samples = this.#samples().map((sample) => ({ ...sample, answers: new Map<ReplicaId, string>() }));
    const peers = samples.length === 0 ? [] : peerQueries.peers;
    const round = { applied: applier.applied, samples, unanswered: peers.length, deferred: this.#deferred };
    this.#deferred = undefined;
    this.#round = round;
    if (peers.length === 0) return this.#end(round);
    const words = samples.flatMap(({ kind, slot, digest }) => [kind, String(slot), digest]);
    for (const peer of peers)
      peerQueries.ask(peer, [QUERY, String(self), ...words], (answer = []) =>
        this.#note(round, peer, answer),
      );
  }

  /**
   * A peer that lags lacks the last slot, but probably has that of the previous round. One that is far ahead
   * has only the checkpoints. The digest of the log covers all earlier slots too.
   */
  #samples(): Sample[] {
    const { applier, contentChecks } = this.#options;
    const checkpoints = CHECKPOINT_STRIDES.map((stride) => applier.applied - (applier.applied % stride));
    const samples = [...new Set([...checkpoints, this.#compared, applier.applied])]
      .toSorted((one, other) => one - other)
      .flatMap((slot): Sample[] => {
        const digest = applier.digests.at(slot);
        return digest === undefined ? [] : [{ kind: 'log', slot, digest }];
      });
    const { latest } = contentChecks;
    return latest === undefined ? samples : [...samples, { kind: 'contents', ...latest }];
  }

  #answer([sender, ...words]: readonly string[]): string[] {
    const { applier, contentChecks } = this.#options;
    const answer: string[] = [];
    for (let index = 0; index < words.length; index += WORDS_PER_DIGEST) {
      const [kind, slotText, theirs = ''] = words.slice(index, index + WORDS_PER_DIGEST);
      const slot = Number(slotText);
      const digest =
        kind === 'log'
          ? applier.digests.at(slot)
          : kind === 'contents'
            ? contentChecks.digestAt(slot)
            : undefined;
      answer.push(digest ?? '');
      if (digest !== undefined)
        this.#compare({ kind: kind as Sample['kind'], slot, digest }, Number(sender), theirs);
    }
    return answer;
  }

  #compare(own: Sample, peer: ReplicaId, theirs: string): void {
    if (theirs === own.digest) return;
    this.#differedAtMs.set(peer, this.#options.clock.nowMs());
    const name = replicaText(peer);
    const text = `the data of this replica differs from that of replica ${name}: ${sampleText(own)}, but ${theirs} there`;
    this.#options.differences.note(name, 'digests-differ', text);
  }

  #note(round: Round, peer: ReplicaId, answer: readonly string[]): void {
    const { core, wake } = this.#options;
    const isQuorum = (replicas: ReadonlySet<ReplicaId>): boolean =>
      core.configurations.isQuorumFrom(core.chosen + 1, replicas);
    for (const [index, sample] of round.samples.entries()) {
      const theirs = answer[index] ?? '';
      if (theirs === '') continue;
      sample.answers.set(peer, theirs);
      this.#compare(sample, peer, theirs);
      const majority = outvotedBy(sample.digest, sample.answers, isQuorum);
      if (majority === undefined) continue;
      const names = majority.replicas.map(replicaText).join(', ');
      const evidence = `${sampleText(sample)}, but ${majority.digest} on the replicas ${names}`;
      this.divergence ??= { slot: sample.slot, evidence };
      wake();
    }
    round.unanswered -= 1;
    if (round.unanswered === 0) this.#end(round);
  }

  #end({ applied, deferred }: Round): void {
    this.#round = undefined;
    this.#compared = applied;
    deferred?.();
    if (this.#deferred !== undefined) this.#dueAtMs = 0;
  }
}

function sampleText({ kind, slot, digest }: Sample): string {
  return `the ${KIND_NAMES[kind]} at slot ${slot} is ${digest} here`;
}
