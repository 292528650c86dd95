/**
 * Takes one large collection of each type through its life cycle, in the same steps as a replica would, and
 * reports the longest step.
 */
import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { PausedRead, PausedWrite } from '../../node/src/kv/execution/paused-command.ts';
import { ErrorReply } from '../../node/lib/redis/reply.ts';
import { Store } from '../../node/src/kv/store.ts';
import { STREAMED_BYTES_MAX } from '../../node/src/servers/resp/limits.ts';
import { ReplyStream } from '../../node/src/servers/resp/wire/reply-stream.ts';
import { SnapshotWriter } from '../../node/src/storage/snapshot/format/snapshot.ts';
import { SNAPSHOT_PIECE_BYTES } from '../../node/src/storage/snapshot/limits.ts';
import { SnapshotRestore } from '../../node/src/storage/snapshot/restore.ts';
import { codeOf, CONTEXT, scattered } from './execute.ts';
import { threadMs } from './thread-time.ts';

/** The number of commands per event loop turn. Each command adds one element. */
const BATCH = 500;
/**
 * The size of the key `part`, which is the second operand, after `all`, of commands that combine collections.
 */
const PART_ELEMENTS = 100_000;
export const STEP_MS_WANTED = 20;

export interface Life {
  readonly add: string;
  readonly element: (number: number) => string[];
  /** A command that reads a large part of the collection. */
  readonly range: string;
  readonly commands: readonly string[];
}

export const LIVES: Readonly<Record<string, Life>> = {
  hash: {
    add: 'HSET',
    range: 'HSCAN all 7 COUNT 10000',
    element: (number) => [`f${number}`, 'value'],
    commands: ['HGETALL all', 'HGETALL part', 'HSCAN all 7 COUNT 1000', 'HRANDFIELD all 100000', 'DUMP part'],
  },
  list: {
    add: 'RPUSH',
    range: 'LRANGE all 500000 599999',
    element: (number) => [String(number)],
    commands: ['LRANGE all -2000000 -1', 'LPOS all none', 'LTRIM part 0 60000', 'SORT part STORE to'],
  },
  set: {
    add: 'SADD',
    range: 'SSCAN all 7 COUNT 10000',
    element: (number) => [`m${number}`],
    commands: ['SMEMBERS all', 'SINTER all part', 'SUNION part part', 'SUNIONSTORE to part part'],
  },
  zset: {
    add: 'ZADD',
    range: 'ZRANGE all 500000 599999 WITHSCORES',
    element: (number) => [String(number), `m${number}`],
    commands: [
      'ZRANGEBYSCORE all -inf +inf WITHSCORES LIMIT 0 1000000',
      'ZINTER 2 all part',
      'ZUNIONSTORE to 1 part',
      'ZREMRANGEBYRANK all 0 100000',
    ],
  },
  stream: {
    add: 'XADD',
    range: 'XRANGE all - + COUNT 100000',
    element: (number) => ['*', 'f', String(number)],
    commands: ['XRANGE all - + COUNT 1000000'],
  },
};

export async function measurePauses(type: string, elements: number): Promise<void> {
  const life = LIVES[type] as Life;
  const store = new Store();
  const rows: Record<string, Measured> = {};
  rows[`${life.add} all, ${elements} times`] = await measure(fill(store, life, 'all', elements));
  rows['snapshot, restored as from a peer'] = await measure(transfer(store));
  await measure(fill(store, life, 'part', Math.min(elements, PART_ELEMENTS)));
  for (const line of [...life.commands, 'COPY all copy', 'DEL all copy'])
    rows[line] = await measure(execute(store, line));
  console.table(rows);
}

type Measured = Readonly<Record<string, number | string>>;
/** The generator returns a remark for the report. */
type Work = Generator<undefined, string>;

async function measure(work: Work): Promise<Measured> {
  const stepsMs: number[] = [];
  for (;;) {
    const beforeMs = threadMs();
    const { done, value } = work.next();
    await nextTurn();
    stepsMs.push(threadMs() - beforeMs);
    if (done !== true) continue;
    return {
      'all, ms': Math.round(stepsMs.reduce((sum, ms) => sum + ms)),
      steps: stepsMs.length,
      'longest, ms': Number(stepsMs.reduce((max, ms) => Math.max(max, ms)).toFixed(1)),
      [`over ${STEP_MS_WANTED} ms`]: stepsMs.filter((ms) => ms > STEP_MS_WANTED).length,
      result: value,
    };
  }
}

function* fill(store: Store, { add, element }: Life, key: string, elements: number): Work {
  const code = codeOf(add);
  for (let index = 1; index <= elements; index += 1) {
    store.executor.execute(code, [key, ...element(scattered(index))], CONTEXT);
    if (index % BATCH !== 0) continue;
    store.reclaimer.reclaim();
    yield;
  }
  return megabytes(store.quota.usedBytes);
}

function* transfer(store: Store): Work {
  const view = store.openView();
  const applier = { applied: 1, epoch: { round: 1, replica: 1 }, batchNumber: 1, stampMs: CONTEXT.nowMs };
  const writer = new SnapshotWriter(
    { cluster: '1'.repeat(32), applier, configurations: [], store: view.header },
    view,
  );
  const restore = new SnapshotRestore(store.createEmpty());
  for (let isOver = false; !isOver;) {
    const chunks: Buffer[] = [];
    for (const end = writer.bytes + SNAPSHOT_PIECE_BYTES; !isOver && writer.bytes < end;) {
      const chunk = writer.next();
      if (chunk === undefined) isOver = true;
      else chunks.push(Buffer.from(chunk));
    }
    yield;
    for (const chunk of chunks) assert.ifError(restore.add(chunk));
    yield;
  }
  view.close();
  assert.ifError(restore.finish());
  return megabytes(writer.bytes);
}

function* execute(store: Store, line: string): Work {
  const [name = '', ...args] = line.split(' ');
  const begun = store.executor.begin(codeOf(name), args, CONTEXT);
  yield;
  if (begun instanceof PausedRead) {
    const stream = new ReplyStream(begun, 2);
    let bytes = 0;
    while (!stream.isDone) {
      bytes += stream.take(STREAMED_BYTES_MAX).length;
      yield;
    }
    return stream.isError ? 'failed' : megabytes(bytes);
  }
  if (begun instanceof PausedWrite) while (begun.step() === undefined) yield;
  while (store.reclaimer.reclaim()) yield;
  return begun instanceof ErrorReply ? 'refused' : 'done';
}

function megabytes(bytes: number): string {
  return `${Math.round(bytes / 1e6)} MB`;
}
