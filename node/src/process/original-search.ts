/**
 * Finds out whether this replica already runs elsewhere, before it dials any peer (invariant
 * HeardIsNotDisplaced). A directory that was moved looks exactly like a copy whose original still runs, so
 * the difference can only be found on the network. The search uses probes, which every release answers and
 * which displace no link.
 */
import type { Ends, Hello } from '../link/hello.ts';
import { type PeerAddress, peerText, samePeer } from '../../lib/net/peer-address.ts';
import { type ReplicaId, replicaText } from '../paxos/ballot.ts';
import type { Member } from '../paxos/configuration.ts';

/** An original that is absent for less than this while its peers run is taken to be restarting. */
const RESTART_GRACE_MS = 10_000;
/** Peers ping each other at this interval, so each round can bring new evidence. */
const ROUND_PAUSE_MS = 500;
/**
 * An ordinary restart waits no longer for its probe, because its host name may still lead to a deleted pod.
 */
const RESTART_DELAY_MS_MAX = 500;

export type ProbeReply = Pick<Hello, 'cluster' | 'sender' | 'process' | 'objection'>;

export interface OriginalSearchOptions {
  readonly self: ReplicaId;
  readonly process: string;
  readonly cluster: string | undefined;
  /** The address that this process announces. */
  readonly address: PeerAddress;
  /** The members that are stored in the directory. */
  readonly members: readonly Member[];
  /** The addresses in `--peers`. */
  readonly peers: readonly PeerAddress[];
  /** True if the marks in the directory show that it is a copy. */
  readonly isCopy: boolean;
  /** Calls `done` with undefined if no replica answers. */
  readonly probe: (address: PeerAddress, done: (reply: ProbeReply | undefined) => void) => void;
  readonly isUp: (peer: ReplicaId) => boolean;
  readonly nowMs: () => number;
  readonly after: (delayMs: number, run: () => void) => void;
  /** Called whenever `waitsFor` has a new text. */
  readonly waiting: (text: string) => void;
  /** Called at most once, when the replica may dial its peers. */
  readonly proceed: () => void;
  /** Called at most once, when the replica must stop. A late reply can cause this after `proceed`. */
  readonly stop: (ends: Ends, reason: string) => void;
}

interface Answer {
  readonly address: PeerAddress;
  readonly reply: ProbeReply;
}

const OBJECTIONS: Readonly<Record<Ends, string>> = {
  removed: 'reports that this replica was removed from the cluster',
  forgot: 'has received votes from this replica that its data directory lacks',
  superseded: 'knows another process with the id of this replica',
};

export class OriginalSearch {
  readonly #options: OriginalSearchOptions;
  /** The address that the configuration has for this replica. Undefined if it is not a member yet. */
  readonly #home: PeerAddress | undefined;
  readonly #others: readonly Member[];
  #state: 'searching' | 'proceeded' | 'stopped' = 'searching';
  #waitsFor: string | undefined;
  /** Since when peers have been answering without hearing the original. */
  #absentSinceMs: number | undefined;

  constructor(options: OriginalSearchOptions) {
    this.#options = options;
    this.#home = options.members.find(({ id }) => id === options.self)?.addresses;
    this.#others = options.members.filter(({ id }) => id !== options.self);
  }

  /** True if the replica was started at an address other than the one in its configuration. */
  get isAway(): boolean {
    return this.#home !== undefined && !samePeer(this.#home, this.#options.address);
  }

  /** Explains why the replica does not dial its peers yet. */
  get waitsFor(): string | undefined {
    return this.#state === 'searching' ? this.#waitsFor : undefined;
  }

  begin(): void {
    const { isCopy, after } = this.#options;
    const home = this.#home;
    if (home === undefined) return this.#proceed();
    if (this.isAway) return this.#round(home);
    if (this.#others.length === 0 && !isCopy) return this.#proceed();
    // A copy that was started with the options of its original announces the original's address.
    this.#probeAll([home], () => this.#proceed());
    if (!isCopy) after(RESTART_DELAY_MS_MAX, () => this.#proceed());
  }

  #round(home: PeerAddress): void {
    const { members, peers, address, waiting, after } = this.#options;
    const stored = members.map(({ addresses }) => addresses);
    const listed = peers.filter((peer) => ![address, ...stored].some((known) => samePeer(known, peer)));
    this.#probeAll([...stored, ...listed], (answers) => {
      const obstacle = this.#obstacleIn(answers, home);
      if (obstacle === undefined) return this.#proceed();
      const text = `the data directory was moved or copied from the replica at ${peerText(home)}, and ${obstacle}`;
      if (text !== this.#waitsFor) waiting(text);
      this.#waitsFor = text;
      after(ROUND_PAUSE_MS, () => this.#round(home));
    });
  }

  /** Calls `done` with the answers from this cluster, unless one of them stops the replica. */
  #probeAll(addresses: readonly PeerAddress[], done: (answers: readonly Answer[]) => void): void {
    const answers: Answer[] = [];
    let open = addresses.length;
    for (const address of addresses) {
      this.#options.probe(address, (reply) => {
        if (reply !== undefined && this.#isOfCluster(reply)) {
          answers.push({ address, reply });
          this.#stopIfRefused({ address, reply });
        }
        open -= 1;
        if (open === 0 && this.#state === 'searching') done(answers);
      });
    }
  }

  /** A new member learns the id of its cluster only when it is dialled. */
  #isOfCluster({ cluster, sender }: ProbeReply): boolean {
    if (cluster === undefined) return this.#others.some(({ id }) => id === sender);
    return cluster === this.#options.cluster;
  }

  #stopIfRefused({ address, reply: { sender, process, objection } }: Answer): void {
    const name = `replica ${replicaText(sender)}`;
    if (sender === this.#options.self && process !== this.#options.process)
      this.#stop('superseded', `${name} is already running at ${peerText(address)}`);
    else if (objection !== undefined && objection !== 'contested')
      this.#stop(objection, `${name} at ${peerText(address)} ${OBJECTIONS[objection]}`);
  }

  #obstacleIn(answers: readonly Answer[], home: PeerAddress): string | undefined {
    const { self, isUp, nowMs } = this.#options;
    const absentSinceMs = this.#absentSinceMs ?? nowMs();
    this.#absentSinceMs = undefined;
    if (answers.some(({ reply }) => reply.objection === 'contested'))
      return 'a member is still connected to that replica. This process waits until that connection ends';
    const answersAt = (id: ReplicaId, expected: PeerAddress): boolean =>
      answers.some(({ address, reply }) => reply.sender === id && samePeer(address, expected));
    // The configured address leads here, as behind NAT, or a member was told to dial the new one.
    if (answersAt(self, home) || this.#others.some(({ id }) => isUp(id))) return undefined;
    if (this.#others.some(({ id, addresses }) => answersAt(id, addresses))) {
      this.#absentSinceMs = absentSinceMs;
      if (nowMs() - absentSinceMs >= RESTART_GRACE_MS) return undefined;
      return `that replica may be restarting. This process takes its place unless it returns within ${RESTART_GRACE_MS / 1_000} s`;
    }
    const hasMovedPeer = answers.some(({ reply }) => reply.sender !== self);
    if (hasMovedPeer || !this.#others.some(({ voter }) => voter)) return undefined;
    return 'no other member answers. If all replicas have moved, start each with the new addresses in --peers';
  }

  #proceed(): void {
    if (this.#state !== 'searching') return;
    this.#state = 'proceeded';
    this.#options.proceed();
  }

  #stop(ends: Ends, reason: string): void {
    if (this.#state === 'stopped') return;
    this.#state = 'stopped';
    this.#options.stop(ends, reason);
  }
}
