/** Applies one log with the sources of a release and with the current ones, and fails at the first difference. */
import assert from 'node:assert/strict';
import path from 'node:path';
import type { Reply } from '../../../node/lib/redis/reply.ts';
import type * as Batches from '../../../node/src/codec/command-batch.ts';
import type * as Packers from '../../../node/src/kv/replies/reply-packer.ts';
import type { SessionTag } from '../../../node/src/kv/wrappers/session-tag.ts';
import type { Store } from '../../../node/src/kv/store.ts';
import type { Configuration } from '../../../node/src/paxos/configuration.ts';
import type { Entry } from '../../../node/src/paxos/entry.ts';
import type * as Appliers from '../../../node/src/replica/apply/applier.ts';
import type { PendingBundle } from '../../../node/src/replica/bundles/pending-writes.ts';
import type * as Snapshots from '../../../node/src/storage/snapshot/format/snapshot.ts';
import { codeOf, isKnown, isRead, multi, type Words } from './log-commands.ts';

/** The modules of one release. What is used of them here has kept its types. */
export type Sources = typeof Batches & typeof Appliers & typeof Snapshots & typeof Packers;

const MODULES = [
  'codec/command-batch.ts',
  'replica/apply/applier.ts',
  'storage/snapshot/format/snapshot.ts',
  'kv/replies/reply-packer.ts',
];

export async function loadSources(root: string): Promise<Sources> {
  const modules = await Promise.all(
    MODULES.map(async (file) => (await import(path.join(root, 'node/src', file))) as object),
  );
  return Object.assign({}, ...modules) as Sources;
}

const PROCESS = 7;
const OTHER_PROCESS = 8;
const BALLOT = { round: 1, replica: 1 };
const ADDRESSES = { host: 'a', peerPort: 1, redisPort: 2, clusterPort: 3, httpPort: 4, adminPort: 5 };
const START_MS = 1_800_000_000_000;
const SHOWN_CHARACTERS = 600;

/** What must be equal after each command. */
interface Outcome {
  readonly reply: string;
  readonly work: number;
  readonly bytes: number;
  readonly revision: number;
  readonly digest: string;
}

function countersOf({ work, quota, state }: Store): Omit<Outcome, 'reply'> {
  return { work: work.counted, bytes: quota.usedBytes, revision: state.revision, digest: state.digest.text };
}

class StateMachine {
  readonly sources: Sources;
  #applier: Appliers.Applier;
  #outcomes: Outcome[] = [];

  constructor(sources: Sources) {
    this.sources = sources;
    this.#applier = this.#newApplier();
  }

  apply(entry: Entry): Outcome[] {
    this.#outcomes = [];
    this.#applier.apply(entry);
    return this.#outcomes;
  }

  /** The outcome of the last command, as far as a replica without its client knows it. */
  get unanswered(): Outcome {
    return { reply: '', ...countersOf(this.#applier.store) };
  }

  snapshot(configuration: Configuration): Buffer {
    const view = this.#applier.store.openView();
    const configurations = [{ from: 1, configuration }];
    const header = {
      cluster: 'c'.repeat(32),
      applier: this.#applier.state,
      configurations,
      store: view.header,
    };
    const writer = new this.sources.SnapshotWriter(header, view);
    const chunks: Buffer[] = [];
    for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next())
      chunks.push(Buffer.from(chunk));
    view.close();
    return Buffer.concat(chunks);
  }

  restartFrom(snapshot: Buffer): void {
    this.#applier = this.#newApplier();
    const store = this.#applier.store.createEmpty();
    const reader = new this.sources.SnapshotReader(store);
    reader.push(snapshot);
    while (reader.step());
    this.#applier.takeOver(reader.finish().header.applier, store);
  }

  #newApplier(): Appliers.Applier {
    const settle = (_index: number, reply: unknown): void => {
      const whole = this.sources.unpacked(reply as Reply);
      this.#outcomes.push({ reply: replyText(whole), ...countersOf(this.#applier.store) });
    };
    return new this.sources.Applier(
      PROCESS,
      () => ({ settle, lacksRoom: () => false, requester: () => undefined }) as unknown as PendingBundle,
    );
  }
}

/** JSON with the class of each part: the two releases have their own classes of the same names. */
function replyText(reply: unknown): string {
  return JSON.stringify(reply, (_name, part: unknown) => {
    if (typeof part === 'bigint' || (typeof part === 'number' && !Number.isFinite(part))) return `(${part})`;
    if (typeof part !== 'object' || part === null || Array.isArray(part)) return part;
    return [part.constructor.name, ...(Object.values(part) as unknown[])];
  });
}

function configurationAt(version: number): Configuration {
  return { version, alpha: 8, members: [{ id: 1, voter: true, addresses: ADDRESSES }], removed: [] };
}

/** The current state machine, and that of a release, which also encodes the batches. */
export class StateMachines {
  readonly #present: StateMachine;
  readonly #released: StateMachine;
  #version = 0;
  #slot = 0;
  #batches = 0;
  #stampMs = START_MS;

  constructor(released: Sources, present: Sources, version: number) {
    this.#released = new StateMachine(released);
    this.#present = new StateMachine(present);
    this.agreeOn(version);
  }

  get version(): number {
    return this.#version;
  }

  get usedBytes(): number {
    return this.#present.unanswered.bytes;
  }

  /** Logs a configuration with this version. */
  agreeOn(version: number): void {
    this.#version = version;
    const entry = this.#nextEntry({ kind: 'configuration', configuration: configurationAt(version) });
    for (const machine of [this.#released, this.#present]) machine.apply(entry);
  }

  wait(durationMs: number): void {
    this.#stampMs += durationMs;
  }

  /**
   * Applies the commands as one batch, and returns the common replies. A read is put into a transaction:
   * only there do all replicas execute it, so that its reply is part of the rules.
   */
  apply(...given: readonly Words[]): string[] {
    return this.#applyBatch(given.map((words) => (isRead(words) ? multi(words) : words)));
  }

  /** Applies a request of a gateway's session. All replicas execute it, even if it is a read. */
  applyTagged(tag: SessionTag, words: Words): string {
    return this.#applyBatch([words], tag).join('');
  }

  /** Applies a request that another replica has received, so nobody here waits for its reply. */
  applyWithoutClient(words: Words): void {
    const entry = this.#batchOf(OTHER_PROCESS, [words]);
    for (const machine of [this.#released, this.#present]) assert.deepEqual(machine.apply(entry), []);
    this.#compare(words, this.#released.unanswered, this.#present.unanswered);
  }

  /** Continues from a real snapshot with the entries that follow it, and compares the state after each. */
  replay(snapshot: Buffer, entries: readonly Entry[]): void {
    const machines = [this.#released, this.#present];
    for (const machine of machines) machine.restartFrom(snapshot);
    for (const entry of entries) {
      this.#slot = entry.slot;
      for (const machine of machines) machine.apply(entry);
      if (entry.value.kind !== 'noop') this.restart();
    }
  }

  #batchOf(process: number, commands: readonly Words[], firstTag?: SessionTag): Entry {
    for (const words of commands)
      assert.ok(isKnown(words, this.#version), `version ${this.#version} has no command ${words[0]}`);
    const writer = new this.#released.sources.BundleWriter(process);
    if (firstTag !== undefined) writer.addTag(firstTag);
    for (const words of commands) writer.add(codeOf(words), words.slice(1));
    this.#batches += 1;
    const header = {
      tag: BALLOT,
      stampMs: this.#stampMs,
      number: this.#batches,
      expire: this.#batches % 3 === 0,
    };
    const { bytes } = this.#released.sources.encodeBatch(header, [writer.seal(1)]);
    return this.#nextEntry({ kind: 'commands', bytes });
  }

  #applyBatch(commands: readonly Words[], firstTag?: SessionTag): string[] {
    const entry = this.#batchOf(PROCESS, commands, firstTag);
    const actual = this.#present.apply(entry);
    const expected = this.#released.apply(entry);
    assert.deepEqual([expected.length, actual.length], [commands.length, commands.length]);
    for (const [index, words] of commands.entries())
      this.#compare(words, expected[index] as Outcome, actual[index] as Outcome);
    return actual.map(({ reply }) => reply);
  }

  /** Both must write the same snapshot, byte for byte. They continue from it. */
  restart(): void {
    const configuration = configurationAt(this.#version);
    const snapshot = this.#present.snapshot(configuration);
    assert.ok(
      this.#released.snapshot(configuration).equals(snapshot),
      `the snapshot of slot ${this.#slot} differs from that of the release`,
    );
    this.#released.restartFrom(snapshot);
    this.#present.restartFrom(snapshot);
  }

  /** Only the current state machine continues from a snapshot. A transaction then resets all work counters. */
  restartPresent(): void {
    this.#present.restartFrom(this.#present.snapshot(configurationAt(this.#version)));
    this.apply(['DBSIZE']);
  }

  #nextEntry(value: Entry['value']): Entry {
    this.#slot += 1;
    return { slot: this.#slot, ballot: BALLOT, value };
  }

  #compare(words: Words, was: Outcome, is: Outcome): void {
    const field = (Object.keys(was) as (keyof Outcome)[]).find((each) => was[each] !== is[each]);
    if (field === undefined) return;
    assert.fail(
      `"${field}" differs at version ${this.#version} in slot ${this.#slot} after ${shortened(JSON.stringify(words))}\n` +
        `release: ${shortened(JSON.stringify({ ...was, reply: undefined }) + was.reply)}\n` +
        `today: ${shortened(JSON.stringify({ ...is, reply: undefined }) + is.reply)}`,
    );
  }
}

function shortened(text: string): string {
  return text.length <= SHOWN_CHARACTERS ? text : `${text.slice(0, SHOWN_CHARACTERS)}…`;
}
