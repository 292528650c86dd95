/** Keeps this replica apart from peers that have another history. See `forkEvidence` for the rules. */
import type { Links } from '../../link/links.ts';
import { type Ballot, type ReplicaId, replicaText, sameBallot } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { HistoryPosition } from '../../paxos/rollback-detector.ts';
import type { Applier } from '../apply/applier.ts';
import { forkEvidence } from './fork-evidence.ts';
import { ForkPoints, type ForkPointStore } from './fork-points.ts';
import type { ClusterIdentity } from './peer-registry.ts';

export interface ForkGuardOptions {
  readonly self: ReplicaId;
  readonly core: Pick<Paxos, 'configurations'>;
  readonly applier: Pick<Applier, 'applied' | 'epoch'>;
  readonly links: Pick<Links, 'disconnect'>;
  readonly identity: Pick<ClusterIdentity, 'joined'>;
  readonly isCopy: boolean;
  readonly forkPointStore?: ForkPointStore | undefined;
}

export class ForkGuard {
  readonly #options: ForkGuardOptions;
  /** What each connected peer has said in its hello. */
  readonly #linked = new Map<ReplicaId, HistoryPosition>();
  readonly #forkPoints: ForkPoints;
  #reviewedEpoch: Ballot;

  constructor(options: ForkGuardOptions) {
    this.#options = options;
    this.#forkPoints = new ForkPoints(options.identity, options.forkPointStore);
    this.#reviewedEpoch = options.applier.epoch;
  }

  get position(): HistoryPosition {
    const { self, core, applier } = this.#options;
    const { latest, latestFrom } = core.configurations;
    const isMember = latest?.members.some(({ id }) => id === self) === true;
    const { applied, epoch } = applier;
    return {
      applied,
      epoch,
      configuredFrom: latestFrom,
      isMember,
      forkPoints: this.#forkPoints.passedBy(applier),
    };
  }

  /** Returns the reason why this peer of the same cluster must not be linked, if there is one. */
  judge(peer: ReplicaId, history: HistoryPosition): string | undefined {
    const { self, core } = this.#options;
    const { latest } = core.configurations;
    const evidence = latest && forkEvidence(this.position, latest, peer, history);
    if (evidence === undefined) return undefined;
    const names = `${replicaText(self)} and ${replicaText(peer)}`;
    return `replicas ${names} have different histories, as after a start from an old copy, and stay disconnected: ${evidence}`;
  }

  noteHello(peer: ReplicaId, history: HistoryPosition): void {
    this.#linked.set(peer, history);
    this.#forkPoints.adopt(history.forkPoints);
  }

  linkDown(peer: ReplicaId): void {
    this.#linked.delete(peer);
  }

  /**
   * A history forks when the first slot of a new leader is applied, so a peer may have connected just before
   * that. It is refused when it dials again. Call this after applying.
   */
  review(): void {
    const { applier, links, isCopy } = this.#options;
    const { applied, epoch } = applier;
    if (sameBallot(epoch, this.#reviewedEpoch)) return;
    if (isCopy) this.#forkPoints.noteLeadership(this.#reviewedEpoch, { applied, epoch });
    this.#reviewedEpoch = epoch;
    for (const [peer, history] of this.#linked) {
      const reason = this.judge(peer, history);
      if (reason !== undefined) links.disconnect?.(peer, reason);
    }
  }
}
