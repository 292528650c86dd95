/**
 * Starts copies of running members at another address, and checks HeardIsNotDisplaced. The network has one
 * place for each replica id, so a copy consists only of its identity and its search for the original, which
 * the real replicas answer. It ends where a real copy would begin to dial.
 */
import type { PeerAddress } from '../../lib/net/peer-address.ts';
import type { ReplicaId } from '../../src/paxos/ballot.ts';
import type { DiskState } from '../../src/paxos/rollback-detector.ts';
import { OriginalSearch, type ProbeReply } from '../../src/process/original-search.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { Violation } from '../violation.ts';
import type { Machine } from '../machine/machine.ts';
import type { Time } from '../runtime/time.ts';
import type { Random } from '../random.ts';

const DRILL_MEAN_MS = 1_500;
const PROBE_MEAN_MS = 100;
const ADDRESS: PeerAddress = { host: 'drill', peerPort: 7379 };

export interface RestoreDrillsOptions {
  readonly machines: ReadonlySet<Machine>;
  readonly time: Time;
  readonly random: Random;
  readonly untilMs: number;
  readonly stopped: () => void;
}

interface Copy {
  readonly id: ReplicaId;
  readonly original: Machine;
  readonly diskState: DiskState;
  /** The process of the original when the copy was made. */
  readonly originalProcess: string;
  /** The machines that no firewall hides from the copy. */
  readonly reachable: readonly Machine[];
  /** False to test whether the copy finds its original without the objections of the peers. */
  readonly getsObjections: boolean;
  hasMetOriginal: boolean;
}

export class RestoreDrills {
  readonly #options: RestoreDrillsOptions;
  #copies = 0;

  constructor(options: RestoreDrillsOptions) {
    this.#options = options;
  }

  begin(): void {
    const { machines, random } = this.#options;
    this.#after(random.exponential(DRILL_MEAN_MS), () => {
      this.#startCopyOf(random.pick([...machines]));
      this.begin();
    });
  }

  #after(delayMs: number, run: () => void): void {
    const { time, untilMs } = this.#options;
    if (time.now + delayMs < untilMs) time.schedule(delayMs, run);
  }

  #startCopyOf(original: Machine): void {
    const { machines, random, time, stopped } = this.#options;
    const { id, replica } = original;
    if (id === undefined || replica?.peerRegistry.cluster === undefined) return;
    const { core, peerRegistry } = replica;
    this.#copies += 1;
    const process = `copy ${this.#copies}`;
    const start = peerRegistry.diskState.start + random.pick([1, 1, 2, 100]);
    const copy: Copy = {
      id,
      original,
      diskState: { process, start, promised: core.promised, held: core.window.last },
      originalProcess: peerRegistry.diskState.process,
      reachable: [...machines].filter(() => random.chance(0.7)),
      getsObjections: random.chance(0.7),
      hasMetOriginal: false,
    };
    new OriginalSearch({
      self: id,
      process,
      cluster: peerRegistry.cluster,
      address: ADDRESS,
      members: core.configurations.latest?.members ?? [],
      peers: [],
      isCopy: random.chance(0.5),
      probe: (address, done) =>
        this.#after(random.exponential(PROBE_MEAN_MS), () => done(this.#reply(copy, address))),
      isUp: () => false,
      nowMs: () => time.now,
      after: (delayMs, run) => this.#after(delayMs, run),
      waiting: () => {},
      proceed: () => {
        if (copy.hasMetOriginal)
          throw new Violation(`HeardIsNotDisplaced: a copy of ${original.place} dials beside its original`);
      },
      stop: stopped,
    }).begin();
  }

  #reply(copy: Copy, { host }: PeerAddress): ProbeReply | undefined {
    const machine = copy.reachable.find(({ addresses }) => addresses.host === host);
    const [sender, replica] = [machine?.id, machine?.replica];
    if (sender === undefined || replica === undefined || machine?.process?.paused === true) return undefined;
    const { cluster, diskState } = replica.peerRegistry;
    const reply = { cluster, sender, process: diskState.process };
    if (cluster === undefined) return reply;
    if (sender === copy.id) copy.hasMetOriginal = true;
    else if (copy.getsObjections) return { ...reply, objection: this.#objectionOf(replica, copy) };
    return reply;
  }

  #objectionOf({ peerRegistry, clients }: AssembledReplica, copy: Copy): ProbeReply['objection'] {
    const { id, original, diskState, originalProcess } = copy;
    const nowMs = this.#options.time.now;
    const isLinked = clients.status().members.some((member) => member.id === id && member.connected);
    const aliveAtMs = original.process?.paused === false ? nowMs : -Infinity;
    const refusal = peerRegistry.judgeClaim(id, {
      claimant: { process: diskState.process, addresses: ADDRESS },
      incumbent: isLinked
        ? { process: originalProcess, addresses: original.addresses, aliveAtMs }
        : undefined,
      nowMs,
    });
    const objection = refusal ?? peerRegistry.preview(id, diskState);
    if (isLinked && objection === undefined)
      throw new Violation(`HeardIsNotDisplaced: a peer that hears ${original.place} admits a copy of it`);
    return objection?.kind;
  }
}
