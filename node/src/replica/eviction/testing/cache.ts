/** A leader and a follower without a network. They apply the same batches, and must stay equal. */
import assert from 'node:assert/strict';
import { encodeBatch } from '../../../codec/command-batch.ts';
import { commandByName } from '../../../kv/execution/registry.ts';
import type { Store } from '../../../kv/store.ts';
import { inDatabase } from '../../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { encodeTransaction, type QueuedCommand, type Watch } from '../../../kv/wrappers/multi-exec.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { restored, snapshotOf } from '../../../storage/snapshot/format/testing/store-snapshots.ts';
import { Applier } from '../../apply/applier.ts';
import type { Outcome } from '../../replica-api.ts';
import { PendingWrites } from '../../bundles/pending-writes.ts';
import { leaderBundle } from '../../bundles/leader-commands.ts';
import { EvictionProposer } from '../eviction-proposer.ts';

const CONFIG_SET = 512;
const BALLOT = { round: 1, replica: 1 };
const LEADER = 7;

/** Words are separated by spaces. A line that begins with a number runs in that database. */
export function request(line: string): QueuedCommand {
  const words = line.split(' ');
  const database = /^\d+$/.test(words[0] as string) ? Number(words.shift()) : 0;
  const [name = '', ...args] = words;
  if (name === 'CONFIG') return { code: CONFIG_SET, args };
  const { code, access } = commandByName(name) ?? assert.fail(`there is no command ${name}`);
  return inDatabase(database, access, code, args);
}

export function transaction(lines: readonly string[], watches: readonly Watch[] = []): QueuedCommand {
  const commands = lines.map((line) =>
    line.startsWith('SELECT ') ? { code: INTERNAL.select, args: [line.slice(7)] } : request(line),
  );
  return { code: INTERNAL.exec, args: encodeTransaction(watches, 0, commands) };
}

export function script(source: string, ...args: string[]): QueuedCommand {
  return { code: request('EVAL').code, args: [source, '0', ...args] };
}

export function isOutOfMemory(outcome: Outcome | undefined): boolean {
  return outcome instanceof ErrorReply && outcome.message.startsWith('OOM ');
}

export class Cache {
  nowMs = 1_800_000_000_000;
  /** If false, batches go out without `kv.evict`, as if the leader's candidates had all been written. */
  proposesEviction = true;
  readonly #pending = new PendingWrites(LEADER);
  readonly #leader = new Applier(LEADER, (first) => this.#pending.take(first), { hashSeed: 1 });
  #follower = new Applier(8, () => undefined, { hashSeed: 2 });
  readonly #proposer = new EvictionProposer(this.#leader);

  get store(): Store {
    return this.#leader.store;
  }

  get followerStore(): Store {
    return this.#follower.store;
  }

  /** Applies one batch, and returns its replies. */
  write(...requests: readonly (string | QueuedCommand)[]): Outcome[] {
    const outcomes: Outcome[] = [];
    const sink = { settle: (_token: number, outcome: Outcome) => void outcomes.push(outcome) };
    for (const each of requests) {
      const { code, args } = typeof each === 'string' ? request(each) : each;
      this.#pending.add(code, args, sink, 0, this.nowMs);
    }
    const bundles = this.#pending.submit(BALLOT, Infinity, this.nowMs, Infinity).map(({ bytes }) => bytes);
    const slot = this.#leader.applied + 1;
    const own =
      this.proposesEviction &&
      this.#proposer.commandsFor({ slot, bundles, work: requests.length, stampMs: this.nowMs })[0];
    const header = { tag: BALLOT, stampMs: this.nowMs, number: slot, expire: false };
    const { bytes } = encodeBatch(header, own ? [leaderBundle([own]), ...bundles] : bundles);
    for (const applier of [this.#leader, this.#follower])
      applier.apply({ slot, ballot: BALLOT, value: { kind: 'commands', bytes } });
    // The follower's indexes get another layout this way.
    while (this.followerStore.reclaimer.reclaim());
    assert.equal(this.#follower.digest, this.#leader.digest);
    return outcomes;
  }

  /** Writes keys of 200 bytes each, as the quota counts them. `prefix` may begin with a database. */
  fill(prefix: string, from: number, end: number, options = ''): Outcome[] {
    const [name = '', database = '0'] = prefix.split(' ').toReversed();
    const outcomes: Outcome[] = [];
    for (let first = from; first < end; first += 10) {
      const keys = Array.from({ length: Math.min(10, end - first) }, (_, at) => `${name}${first + at}`);
      outcomes.push(
        ...this.write(
          ...keys.map((key) => `${database} SET ${key} ${'v'.repeat(88 - key.length)}${options}`),
        ),
      );
      this.nowMs += 20;
    }
    return outcomes;
  }

  /** Applies the batches that an idle leader would propose, and returns their number. */
  settle(): number {
    let batches = 0;
    for (; this.store.evictor.isDue; batches += 1) {
      assert.ok(batches < 1_000, 'eviction makes progress');
      this.write();
    }
    return batches;
  }

  read(line: string, store = this.store): Reply {
    const { code, args } = request(line);
    return store.executor.execute(code, args, { nowMs: this.nowMs, random: 0 });
  }

  /** Counts the keys from `fill` that still exist. */
  count(prefix: string, from: number, end: number): number {
    const [name = '', database = '0'] = prefix.split(' ').toReversed();
    const keys = Array.from({ length: end - from }, (_, at) => `${name}${from + at}`);
    return this.read(`${database} EXISTS ${keys.join(' ')}`) as number;
  }

  /** Replaces the follower with one that starts from a snapshot, so that its records have other ids. */
  restartFollower(): void {
    this.#follower = new Applier(9, () => undefined);
    this.#follower.takeOver(this.#leader.state, restored(snapshotOf(this.store, undefined, 4)).store);
  }
}
