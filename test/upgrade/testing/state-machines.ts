/** Applies one log with the sources of a release and with today's, and fails at the first difference. */
import assert from 'node:assert/strict';
import path from 'node:path';
import type * as Batches from '../../../node/src/codec/command-batch.ts';
import type { Store } from '../../../node/src/kv/store.ts';
import type { Configuration } from '../../../node/src/paxos/configuration.ts';
import type { Entry } from '../../../node/src/paxos/entry.ts';
import type * as Appliers from '../../../node/src/replica/apply/applier.ts';
import type { PendingBundle } from '../../../node/src/replica/writes/pending-writes.ts';
import type * as Snapshots from '../../../node/src/snapshot/format/snapshot.ts';
import { modulePath } from '../../testing/module-path.ts';
import { codeOf, isRead, multi, type Words } from './log-commands.ts';

/** The modules of one release. What is used of them here has kept its types, except for the store. */
export type Sources = typeof Batches & typeof Appliers & typeof Snapshots;

export async function loadSources(root: string): Promise<Sources> {
  const sources = path.join(root, 'node/src');
  const files = [
    modulePath(sources, 'codec/command-batch.ts'),
    modulePath(sources, 'replica/apply/applier.ts', 'replica/applier.ts'),
    modulePath(sources, 'snapshot/format/snapshot.ts'),
  ];
  const modules = await Promise.all(files.map(async (file) => (await import(file)) as object));
  return Object.assign({}, ...modules) as Sources;
}

const PROCESS = 7;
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

/** The store of release 0.3, which was a single class. */
interface SingleClassStore {
  readonly workCounted: number;
  readonly bytes: number;
  readonly revision: number;
  readonly digest: string;
  emptyOne(): Store;
}

function countersOf(store: Store | SingleClassStore): Omit<Outcome, 'reply'> {
  if ('emptyOne' in store)
    return { work: store.workCounted, bytes: store.bytes, revision: store.revision, digest: store.digest };
  const { work, quota, state } = store;
  return { work: work.counted, bytes: quota.usedBytes, revision: state.revision, digest: state.digest.text };
}

function emptyStoreLike(store: Store | SingleClassStore): Store {
  return 'emptyOne' in store ? store.emptyOne() : store.createEmpty();
}

class StateMachine {
  readonly #sources: Sources;
  readonly #configuration: Configuration;
  #applier: Appliers.Applier;
  #outcomes: Outcome[] = [];

  constructor(sources: Sources, version: number) {
    this.#sources = sources;
    const members = [{ id: 1, voter: true, addresses: ADDRESSES }];
    const configuration = { version, alpha: 8, members, removed: [] };
    this.#configuration = configuration;
    this.#applier = this.#newApplier();
    this.apply({ slot: 1, ballot: BALLOT, value: { kind: 'configuration', configuration } });
  }

  apply(entry: Entry): Outcome[] {
    this.#outcomes = [];
    this.#applier.apply(entry);
    return this.#outcomes;
  }

  snapshot(): Buffer {
    const view = this.#applier.store.openView();
    const configurations = [{ from: 1, configuration: this.#configuration }];
    const header = {
      cluster: 'c'.repeat(32),
      applier: this.#applier.state,
      configurations,
      store: view.header,
    };
    const writer = new this.#sources.SnapshotWriter(header, view);
    const chunks: Buffer[] = [];
    for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next())
      chunks.push(Buffer.from(chunk));
    view.close();
    return Buffer.concat(chunks);
  }

  restartFrom(snapshot: Buffer): void {
    this.#applier = this.#newApplier();
    const store = emptyStoreLike(this.#applier.store);
    const reader = new this.#sources.SnapshotReader(store);
    reader.push(snapshot);
    while (reader.step());
    this.#applier.takeOver(reader.finish().header.applier, store);
  }

  #newApplier(): Appliers.Applier {
    const settle = (_index: number, reply: unknown): void => {
      this.#outcomes.push({ reply: replyText(reply), ...countersOf(this.#applier.store) });
    };
    return new this.#sources.Applier(
      PROCESS,
      () => ({ settle, lacksRoom: () => false }) as unknown as PendingBundle,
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

export class StateMachines {
  readonly #encoder: Sources;
  readonly #released: StateMachine;
  readonly #present: StateMachine;
  #batches = 0;
  #stampMs = START_MS;

  constructor(released: Sources, present: Sources, version: number) {
    this.#encoder = released;
    this.#released = new StateMachine(released, version);
    this.#present = new StateMachine(present, version);
  }

  wait(durationMs: number): void {
    this.#stampMs += durationMs;
  }

  /**
   * Applies the commands as one batch, and returns the release's replies. A read is put into a transaction:
   * only there do all replicas execute it, so that its reply is part of the rules.
   */
  apply(...given: readonly Words[]): string[] {
    const commands = given.map((words) => (isRead(words) ? multi(words) : words));
    const writer = new this.#encoder.BundleWriter(PROCESS);
    for (const words of commands) writer.add(codeOf(words), words.slice(1));
    this.#batches += 1;
    const header = {
      tag: BALLOT,
      stampMs: this.#stampMs,
      number: this.#batches,
      expire: this.#batches % 3 === 0,
    };
    const { bytes } = this.#encoder.encodeBatch(header, [writer.seal(1)]);
    const entry: Entry = { slot: this.#batches + 1, ballot: BALLOT, value: { kind: 'commands', bytes } };
    const expected = this.#released.apply(entry);
    const actual = this.#present.apply(entry);
    assert.deepEqual([expected.length, actual.length], [commands.length, commands.length]);
    for (const [index, words] of commands.entries()) {
      const [was, is] = [expected[index], actual[index]] as [Outcome, Outcome];
      const field = (Object.keys(was) as (keyof Outcome)[]).find((name) => was[name] !== is[name]);
      if (field === undefined) continue;
      assert.fail(
        `"${field}" differs in slot ${entry.slot} after ${shortened(JSON.stringify(words))}\n` +
          `release: ${shortened(JSON.stringify({ ...was, reply: undefined }) + was.reply)}\n` +
          `today:   ${shortened(JSON.stringify({ ...is, reply: undefined }) + is.reply)}`,
      );
    }
    return expected.map(({ reply }) => reply);
  }

  /** Both must write the same snapshot, byte for byte. They continue from it. */
  restart(): void {
    const snapshot = this.#released.snapshot();
    assert.ok(this.#present.snapshot().equals(snapshot), `the snapshots of slot ${this.#batches + 1} differ`);
    this.#released.restartFrom(snapshot);
    this.#present.restartFrom(snapshot);
  }
}

function shortened(text: string): string {
  return text.length <= SHOWN_CHARACTERS ? text : `${text.slice(0, SHOWN_CHARACTERS)}…`;
}
