/**
 * Drives the quarantine of a replica whose directory is a copy: see `paxos/quarantine.ts`. To get a slot that
 * was proposed after its start, the replica sends a read of its own through the log, as a client would.
 */
import assert from 'node:assert/strict';
import type { Observer } from '../../events/replica-events.ts';
import { commandByName } from '../../kv/execution/registry.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { replicaText } from '../../paxos/ballot.ts';
import type { Event, NamedPeer } from '../../paxos/message.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { QuarantineStatus } from '../../paxos/quarantine.ts';
import type { WriteAheadLog } from '../../storage/write-ahead-log.ts';
import type { Clock } from '../clock.ts';
import { Failure, type ReplicaApi, type ReplySink } from '../replica-api.ts';
import { NamedPeers, type NamedPeersOptions } from './named-peers.ts';

/** A data directory that is known or suspected to be a copy. */
export interface CopiedDirectory {
  /** Records that the directory is up to date, so that the next start is a normal one. */
  trust(): void;
  /** Lets the simulator record the read that the replica sends through the log. */
  readonly watchProbe?: (code: number, sink: ReplySink) => ReplySink;
}

export interface QuarantineMonitorOptions {
  readonly copied?: CopiedDirectory | undefined;
  readonly log: Pick<WriteAheadLog, 'whenDurable'>;
  readonly applier: { readonly isPrimary: boolean };
  readonly clock: Clock;
  readonly observe: Observer;
  readonly step: (event: Event) => void;
}

export class QuarantineMonitor implements ReplySink {
  readonly #core: Paxos;
  readonly #replica: Pick<ReplicaApi, 'write'>;
  readonly #options: QuarantineMonitorOptions;
  #probe: 'due' | 'inFlight' | 'applied' = 'due';
  /** Undefined if the replica is not, or is no longer, quarantined. */
  #copied: CopiedDirectory | undefined;
  #namedPeers: NamedPeers | undefined;
  #loggedWait: string | undefined;

  constructor(core: Paxos, replica: Pick<ReplicaApi, 'write'>, options: QuarantineMonitorOptions) {
    this.#core = core;
    this.#replica = replica;
    this.#options = options;
    this.#copied = options.copied;
  }

  /** Call this before the first tick. It has no effect unless the replica is quarantined. */
  awaitPeers(options: NamedPeersOptions): void {
    this.#namedPeers = new NamedPeers(options);
  }

  /** Called on every tick, before the turn. */
  tick(): void {
    if (this.#copied === undefined) return;
    const { quarantine, leader } = this.#core;
    if (quarantine === undefined) return this.#end(this.#copied);
    if (this.#namedPeers !== undefined) this.#reviewNamedPeers(this.#namedPeers, quarantine);
    if (this.#probe === 'applied') this.#options.step({ kind: 'newSlotApplied' });
    else if (this.#probe === 'due' && leader !== undefined) this.#sendProbe();
  }

  settle(_token: number, outcome: unknown): void {
    this.#probe = outcome instanceof Failure ? 'due' : 'applied';
  }

  #reviewNamedPeers(namedPeers: NamedPeers, quarantine: QuarantineStatus): void {
    const { clock, observe, step } = this.#options;
    step({ kind: 'namedPeers', peers: namedPeers.all });
    if (!quarantine.areCopiesQuorum) return;
    namedPeers.probe(clock.nowMs());
    if (!quarantine.hasWaitedForPeers || quarantine.awaitedPeers.length === 0) return;
    const text = `this replica is a copy, and ${namedPeersWait(quarantine.awaitedPeers)}`;
    if (text !== this.#loggedWait) observe({ kind: 'notice', name: 'copy-waits', text });
    this.#loggedWait = text;
  }

  #sendProbe(): void {
    // `DBSIZE` changes nothing, and every release supports it. Only a primary executes it.
    const code = this.#options.applier.isPrimary ? commandByName('DBSIZE')?.code : INTERNAL.nop;
    assert(code !== undefined, 'command-is-known: DBSIZE has a code');
    this.#probe = 'inFlight';
    this.#replica.write(code, [], this.#copied?.watchProbe?.(code, this) ?? this, 0);
  }

  #end(copied: CopiedDirectory): void {
    const { log, observe } = this.#options;
    this.#copied = undefined;
    // What the replica has learned must be on disk before the next start relies on it.
    log.whenDurable(() => {
      copied.trust();
      observe({
        kind: 'notice',
        name: 'quarantine-ended',
        text: 'the quarantine has ended: this replica votes again',
      });
    });
  }
}

/** Explains why a quarantined replica is not ready. */
export function quarantineReason(quarantine: QuarantineStatus): string {
  const { unheard, needsNewSlot, peerWaitMs, awaitedPeers } = quarantine;
  const state = 'it is quarantined because its data directory is a copy';
  if (unheard.length > 0) {
    const voters = `${unheard.length === 1 ? 'voter' : 'voters'} ${unheard.map(replicaText).join(', ')}`;
    return `${state}, and does not vote until it has heard from ${voters}`;
  }
  if (!needsNewSlot) return state;
  if (awaitedPeers.length > 0) return `${state}, and ${namedPeersWait(awaitedPeers)}`;
  return `${state}, and waits for a leader to confirm that it is up to date (a copy waits ${peerWaitMs / 1000} s for peers before an election, which needs every voter and every connected replica)`;
}

function namedPeersWait(peers: readonly NamedPeer[]): string {
  const states = peers.map(({ address, replica }) =>
    replica === undefined
      ? `${address} has not answered`
      : `replica ${replicaText(replica)} at ${address} is not connected`,
  );
  return (
    `elects no leader while ${states.join(' and ')}: a replica there may have writes that the copies lack. ` +
    'Start that replica, with an empty directory if its disk is lost. If it no longer exists, see ' +
    '"paxosctl member trust --help"; copies that have --peers can instead be restarted without its address'
  );
}
