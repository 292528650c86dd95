/**
 * The work that a command is charged must bound the work that it does, or the budget of a script or a
 * transaction would not bound its time. `PAXOSKV_TEST_WORK_TABLE=1` prints both numbers for each request.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Command } from '../declaration/command.ts';
import type { Store } from '../store.ts';
import type { Reply } from '../../redis/reply.ts';
import { stopCounting, takeCountedWork } from '../testing/work-counter.ts';
import {
  COMMANDS_WITHOUT_REQUEST,
  fill,
  LONG_BYTES,
  OTHER_REQUESTS,
  SHAPES,
  SPARING_REQUESTS,
  WORDS,
} from '../testing/work-cases.ts';

const { commandByCode } = await import('./registry.ts');
const { Caller } = await import('../testing/caller.ts');
const { restored, snapshotOf } = await import('../../snapshot/format/testing/store-snapshots.ts');

/** Counting is rough, and one unit of work is a range of times. */
const UNDERCHARGE_MAX = 4;
/** Opening a collection and reading a few pages cost this much, whatever the size of the data. */
const FIXED_UNITS = 8;

const COMMANDS = new Map<string, Command>();
for (let code = 0; code < 1024; code += 1) {
  const command = commandByCode(code);
  if (command !== undefined) COMMANDS.set(command.name, command);
}

const caller = new Caller();
fill(caller);

function inEachShape(requests: readonly string[]): string[] {
  return requests.flatMap((request) =>
    request.includes('@') ? SHAPES.map((shape) => request.replaceAll('@', shape)) : [request],
  );
}

function wordsOf(word: string): readonly string[] {
  const dumped = /^DUMP\((.*)\)$/.exec(word)?.[1];
  if (dumped === undefined) return WORDS[word] ?? [word === "''" ? '' : word];
  return [caller.words('DUMP', dumped) as string];
}

/** Runs a request as a script would, and rolls it back. `measure` runs before and after the command. */
function run<Measured>(
  store: Store,
  request: string,
  measure: () => Measured,
): { readonly reply: Reply; readonly charged: number; readonly done: Measured } {
  const [name = '', ...args] = request.split(' ').flatMap(wordsOf);
  const { code } = COMMANDS.get(name) as Command;
  let result;
  store.state.timeMs = caller.nowMs;
  store.state.beginChange();
  store.units.runScript(() => {
    measure();
    const reply = store.executor.executeWithin(code, args, { nowMs: caller.nowMs, random: 0.5 });
    result = { reply, done: measure(), charged: store.work.counted };
  });
  while (store.reclaimer.reclaim());
  return result as never;
}

function check(requests: readonly string[], bytesMaxOf: (request: string) => number): void {
  const problems: string[] = [];
  for (const request of inEachShape(requests)) {
    const { reply, charged, done } = run(caller.store, request, takeCountedWork);
    const error = reply instanceof Object && 'message' in reply ? reply.message : '';
    const line = `${request}: charged ${charged.toFixed(1)}, did ${done.units.toFixed(1)} with ${done.bytes} bytes ${error}`;
    if (process.env['PAXOSKV_TEST_WORK_TABLE'] === '1') console.log(line);
    const isMistyped = /syntax error|wrong number of arguments|NOGROUP/.test(error);
    const isUndercharged = done.units > charged * UNDERCHARGE_MAX + FIXED_UNITS;
    if (isMistyped || isUndercharged || done.bytes >= bytesMaxOf(request)) problems.push(line);
  }
  assert.deepEqual(problems, []);
}

test('every command has a request in work-cases.ts', () => {
  const requests = [...SPARING_REQUESTS, ...OTHER_REQUESTS, ...COMMANDS_WITHOUT_REQUEST];
  const covered = new Set(requests.map((request) => request.split(' ')[0]));
  assert.deepEqual(
    [...COMMANDS.keys()].filter((name) => !covered.has(name)),
    [],
  );
});

test('the counter sees both loops and copies', () => {
  assert.ok(run(caller.store, 'SISMEMBER set:long $C', takeCountedWork).done.units > LONG_BYTES / 2000);
  assert.ok(run(caller.store, 'HGET hash:long e1', takeCountedWork).done.bytes > LONG_BYTES);
});

test('a command that needs no long value or element reads and copies none', () => {
  // Many short elements may add up to the size of a long one.
  check(SPARING_REQUESTS, (request) =>
    /:many|:packed/.test(request) ? Number.POSITIVE_INFINITY : LONG_BYTES,
  );
});

test('the work that a command is charged bounds the work that it does', () => {
  check(OTHER_REQUESTS, () => Number.POSITIVE_INFINITY);
});

test('a replica whose pages differ charges exactly the same work', () => {
  stopCounting();
  const { store } = restored(snapshotOf(caller.store));
  for (const request of inEachShape([...SPARING_REQUESTS, ...OTHER_REQUESTS])) {
    const [original, copy] = [caller.store, store].map((each) => run(each, request, () => undefined));
    assert.equal(copy?.charged, original?.charged, request);
  }
});
