/**
 * Keeps two processes with one replica id apart. It passes the members to the links only after the search for
 * an original, and checks the hellos of peers. See `OriginalSearch` and `Incumbents` for the rules.
 */
import { FaultTracker } from '../../../lib/logging/fault-tracker.ts';
import type { NoticeName } from '../../events/replica-events.ts';
import type { Ends, Hello, ObjectionKind, Refusal } from '../../link/hello.ts';
import type { WebSocketLinks } from '../../link/websocket-links.ts';
import { type PeerAddress, peerText } from '../../../lib/net/peer-address.ts';
import { type ReplicaId, replicaText } from '../../paxos/ballot.ts';
import type { AssembledReplica } from '../../replica/assemble.ts';
import type { Contest, Verdict } from '../../replica/peers/peer-registry.ts';
import type { ReplicaStatus } from '../../replica/replica-api.ts';
import type { CopyCheck } from '../recovery/copy-check.ts';
import { OriginalSearch } from '../original-search.ts';
import { SYSTEM_CLOCK } from '../system-clock.ts';

export interface IdentityGuardOptions {
  readonly replica: Pick<
    AssembledReplica,
    'core' | 'peerRegistry' | 'loop' | 'clients' | 'forkGuard' | 'differences'
  >;
  readonly links: WebSocketLinks;
  readonly copyCheck: CopyCheck;
  /** The addresses in `--peers`. */
  readonly peers: readonly PeerAddress[];
  readonly notice: (name: NoticeName, text: string) => void;
}

export class IdentityGuard {
  readonly #options: IdentityGuardOptions;
  readonly #search: OriginalSearch;
  readonly #faults = new FaultTracker(SYSTEM_CLOCK);

  constructor(options: IdentityGuardOptions) {
    this.#options = options;
    const { replica, links, copyCheck, peers, notice } = options;
    const { sender, process, cluster, addresses } = links.myHello('probe', undefined);
    this.#search = new OriginalSearch({
      self: sender,
      process,
      cluster,
      address: addresses,
      members: replica.core.configurations.latest?.members ?? [],
      peers,
      isCopy: copyCheck.copied !== undefined,
      probe: (address, done) => this.#probe(address, done),
      isUp: (peer) => links.isUp(peer),
      nowMs: () => performance.now(),
      after: (delayMs, run) => void setTimeout(run, delayMs).unref(),
      waiting: (text) => notice('possible-copy', text),
      proceed: () => this.#dialMembers(),
      stop: (kind, reason) => this.#stopAsCopy(kind, reason),
    });
  }

  /** Returns the status of the replica, including the reason why it does not dial its peers yet. */
  status(): ReplicaStatus {
    const status = this.#options.replica.clients.status();
    const { waitsFor } = this.#search;
    if (waitsFor === undefined || status.ready) return status;
    return { ...status, unreadyReasons: [waitsFor, ...status.unreadyReasons] };
  }

  /** Call this when the peer port is open. */
  begin(): void {
    // Peers may dial this replica during the search, and removed ones must be refused.
    this.#options.replica.peerRegistry.review();
    this.#search.begin();
  }

  /** See `PeerListener.checkDisk`. */
  check(peer: ReplicaId, hello: Hello): Refusal | undefined {
    const { peerRegistry, core, forkGuard } = this.#options.replica;
    // This comes first, because what one history knows about a replica must not stop it in the other.
    const fork = forkGuard.judge(peer, hello.history);
    if (fork !== undefined) {
      this.onForked(peer, fork);
      return { reason: fork, forked: true };
    }
    const objection = this.#judgeClaim(peer, hello) ?? peerRegistry.judge(peer, hello);
    if (objection === undefined) return undefined;
    const { kind, reason } = objection;
    // A copy that has met other copies would take their originals for outdated, and must not stop them.
    const mayBeCopy = this.#search.isAway && core.leader === undefined;
    return kind === 'contested' || (mayBeCopy && kind !== 'removed') ? { reason } : { reason, ends: kind };
  }

  /** See `PeerListener.previewDisk`. */
  preview(peer: ReplicaId, hello: Hello): ObjectionKind | undefined {
    return (this.#judgeClaim(peer, hello) ?? this.#options.replica.peerRegistry.preview(peer, hello))?.kind;
  }

  /** See `PeerListener.forked`. */
  onForked(peer: ReplicaId, reason: string): void {
    this.#options.replica.differences.note(replicaText(peer), 'histories-differ', reason);
  }

  /** See `PeerListener.mustStop`. */
  onRefused(kind: Ends, reason: string): void {
    if (this.#search.isAway) this.#stopAsCopy(kind, reason);
    else this.#options.replica.loop.retire({ kind, reason });
  }

  /** The search may wait for a long time, so the log must tell why an address does not answer. */
  #probe({ host, peerPort }: PeerAddress, done: (reply: Hello | undefined) => void): void {
    const { links } = this.#options;
    links.probe(host, peerPort, (error, hello) => {
      if (error !== undefined && this.#search.isAway) {
        const where = peerText({ host, peerPort });
        this.#faults.failed(where, error.message, (since) =>
          this.#options.notice(
            'peer-unreachable',
            `${where} has been unreachable since ${since}: ${error.message}`,
          ),
        );
      }
      done(hello);
    });
  }

  #judgeClaim(peer: ReplicaId, claimant: Hello): Verdict | Contest | undefined {
    const { replica, links } = this.#options;
    const incumbent = links.linkedProcess(peer);
    return replica.peerRegistry.judgeClaim(peer, { claimant, incumbent, nowMs: performance.now() });
  }

  #dialMembers(): void {
    const { replica, links } = this.#options;
    replica.peerRegistry.onNeighbours(({ members }) => {
      links.setPeers(members.map(({ id, addresses: { host, peerPort } }) => ({ id, host, peerPort })));
    });
  }

  #stopAsCopy(kind: Ends, evidence: string): void {
    const { replica, copyCheck } = this.#options;
    replica.loop.retire({
      kind,
      reason: kind === 'removed' ? evidence : copyCheck.recordDuplicate(evidence),
    });
  }
}
