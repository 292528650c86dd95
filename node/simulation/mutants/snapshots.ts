/**
 * Mutants of snapshots. A snapshot must be durable before the log that it covers is removed, and no vote may
 * be lost with that log.
 */
import type { Mutant } from './mutant.ts';

const ACCEPTOR = 'src/paxos/acceptor.ts';
const KEEPER = 'src/storage/snapshot/keeper.ts';
const REPLICA = 'src/replica/replica.ts';
const SNAPSHOTS = 'src/storage/snapshot/snapshots.ts';
const TAKER = 'src/storage/snapshot/taker.ts';
const TRIMMER = 'src/storage/log-trimmer.ts';

export const SNAPSHOT_MUTANTS: readonly Mutant[] = [
  {
    // A replica that needs a snapshot has hardly ever accepted anything above it, because its votes end where
    // it fell behind. The snapshot must lie between its chosen mark and its last vote, and that vote must be
    // needed.
    name: "acceptances dropped at a snapshot's install",
    file: 'src/paxos/window.ts',
    replace: 'while (this.#first <= slot && this.#entries.size > 0) this.#dropFirst();',
    by: 'this.#entries.clear();',
    why: 'a value accepted above the snapshot may have been chosen with this very vote',
    seenBy: {
      file: 'src/paxos/acceptor.test.ts',
      name: 'taking over a snapshot keeps the promise and every acceptance above it, whatever was accepted',
    },
  },
  {
    name: 'promise lowered by an install',
    file: ACCEPTOR,
    replace: 'this.configurations.replace(configurations);',
    by: 'this.configurations.replace(configurations);\n    this.#promised = { round: 0, replica: 0 };',
    why: 'a snapshot records what is chosen, but not what this replica has promised',
  },
  {
    name: 'configuration left out of the snapshot',
    file: TAKER,
    replace: 'const configurations = core.configurations.through(slot);',
    by: 'const configurations = core.configurations.through(slot).slice(1);',
    why: 'the entry that holds the configuration is trimmed, so the list of voters is lost',
  },
  {
    name: 'version of a key changed by a restore',
    file: 'src/storage/snapshot/format/records-section.ts',
    replace: 'version: readUint48(fields, offset + 20),',
    by: 'version: readUint48(fields, offset + 20) + 1,',
    why: 'replicas store different data, although no reply of the workload shows it',
  },
  {
    name: 'snapshot renamed before it is synced',
    file: SNAPSHOTS,
    replace: 'part.sync((syncError) => {',
    by: 'part.readInto(0, new Uint8Array(0), (syncError) => {',
    why: 'a power loss leaves an incomplete file under the name of a snapshot',
  },
  {
    name: 'log dropped before the name of the snapshot is on disk',
    file: SNAPSHOTS,
    replace:
      'this.#files.syncDirectory((directoryError) => {\n            if (directoryError !== undefined) return done(directoryError);\n            this.#files.open(name,',
    by: 'this.#files.list((directoryError) => {\n            if (directoryError !== undefined) return done(directoryError);\n            this.#files.open(name,',
    why: 'a power loss removes the snapshot that replaces the log',
  },
  {
    name: 'log dropped before the snapshot is durable',
    file: KEEPER,
    replace: 'const newest = snapshots.newest?.slot ?? 0;',
    by: 'const newest = this.#options.applier.applied;',
    why: 'the applied state exists only in memory, so a restart loses it',
  },
  {
    name: 'segments with something above the snapshot dropped',
    file: TRIMMER,
    replace: 'const highest = this.#options.index.highestThrough(number);',
    by: 'const highest = Math.min(slot, this.#options.index.highestThrough(number));',
    why: 'an entry accepted above the snapshot is a vote, which is then forgotten',
  },
  {
    name: 'damaged file not repaired',
    file: 'src/storage/snapshot/file-repair.ts',
    replace: 'if (this.unrepaired === 0) return;',
    by: 'if (this.unrepaired >= 0) return;',
    why: 'the replica knows of the damage, and still cannot restart',
    seenBy: {
      file: 'src/storage/snapshot/file-repair.test.ts',
      name: 'a segment that a read finds damaged is removed, but only after a snapshot covers it',
    },
  },
  {
    name: 'damaged segment dropped before a snapshot covers it',
    file: 'src/storage/snapshot/file-repair.ts',
    replace: 'if (slot <= snapshots.intactThrough) log',
    by: 'if (slot >= 0) log',
    why: 'its entries exist only in memory, so a restart loses them',
    seenBy: {
      file: 'src/storage/snapshot/file-repair.test.ts',
      name: 'a segment that a read finds damaged is removed, but only after a snapshot covers it',
    },
  },
  {
    name: 'segments removed unannounced',
    file: 'src/storage/write-ahead-log.ts',
    replace: 'this.whenDurable(() => this.#trimmer.remove());',
    by: 'this.#trimmer.remove();',
    why: 'after a crash a removed segment looks like a lost one',
  },
  {
    name: 'requests submitted again after a snapshot was taken over',
    file: REPLICA,
    replace: 'pendingWrites.forgetSubmitted();',
    by: 'pendingWrites.resubmit();',
    why: 'the requests may have been executed in the slots that the snapshot covers',
  },
  {
    name: 'snapshot without the number of the last batch',
    file: 'src/replica/apply/applied-log.ts',
    replace: 'this.batchNumber = position.batchNumber;',
    by: '',
    why: 'the next batch appears to have lost its predecessor, so only this replica skips it',
  },
  {
    // A slow local snapshot and one received in the meantime must be synced at the same instant.
    name: 'two snapshots published at once',
    file: SNAPSHOTS,
    replace: 'if (this.#publications.length === 1) this.#publications[0]?.();',
    by: 'this.#publications.at(-1)?.();',
    why: 'a local snapshot that finishes after a newer one was installed replaces the newer one',
    seenBy: {
      file: 'src/storage/snapshot/snapshots.test.ts',
      name: 'of two that are ready at the same time the one that goes furthest stays',
    },
  },
  {
    // A replica must have led without a quorum, lagged so far that it installed a snapshot, and then be asked
    // for its log.
    name: 'entries handed out that a snapshot skipped',
    file: KEEPER,
    replace: 'options.log.skipThrough(header.applier.applied)',
    by: 'void header',
    why: 'a value that was accepted here, but has lost, is reported to peers as chosen',
  },
  {
    name: 'skipped entries remembered after a crash',
    file: 'src/storage/write-ahead-log.ts',
    replace: 'if (recovery.skips) log.skipThrough(options.coveredThrough);',
    by: '',
    why: 'the process can exit after installing the snapshot but before recording that in the log',
    seenBy: {
      file: 'src/storage/log-trimming.test.ts',
      name: 'what was accepted below a snapshot stays hidden when the process ended before the log heard of it',
    },
  },
];
