/**
 * The work that a command is charged must bound the work that it does, or the budget of a script or a
 * transaction would not bound its time. `PAXOSKV_TEST_WORK_TABLE=1` prints both numbers for each request.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { THOROUGH_ONLY } from '../../../lib/testing/thorough.ts';
import type { Command } from '../declaration/command.ts';
import type { Store } from '../store.ts';
import type { Reply } from '../../../lib/redis/reply.ts';
import { type CountedWork, stopCounting, takeCountedWork } from '../testing/work-counter.ts';
import {
  fill,
  LONG_BYTES,
  numbered,
  OTHER_REQUESTS,
  SHAPES,
  SPARING_REQUESTS,
  WORDS,
} from '../testing/work-cases.ts';
import { LOGGED_REQUESTS, LOGGED_WORDS } from '../testing/logged-work-cases.ts';
import {
  LUA_ARGUMENTS,
  LUA_CALLS,
  LUA_FUNCTION_NAMES,
  LUA_INPUTS,
  repeatedInLua,
} from '../testing/lua-work-cases.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';

const { commandByCode } = await import('./registry.ts');
const { Caller } = await import('../testing/caller.ts');
const { restored, snapshotOf } = await import('../../storage/snapshot/format/testing/store-snapshots.ts');

/** Counting is rough, and one unit of work is a range of times. */
const UNDERCHARGE_MAX = 4;
/** Opening a collection and reading a few pages cost this much, whatever the size of the data. */
const FIXED_UNITS = 8;
/** It ends the repetitions of Lua calls that are charged much, which keeps the test short. */
const LUA_BUDGET_STEPS = 400_000;

interface Outcome<Measured> {
  readonly reply: Reply;
  readonly charged: number;
  readonly done: Measured;
}

/** These steps have the name of `FT.AGGREGATE`. */
const STEP_NAMES = new Map<number, string>([
  [INTERNAL.prepareCursor, 'prepareCursor'],
  [INTERNAL.openCursor, 'openCursor'],
]);

const COMMANDS = new Map<string, Command>();
for (let code = 0; code < 1024; code += 1) {
  const command = commandByCode(code);
  if (command !== undefined) COMMANDS.set(STEP_NAMES.get(code) ?? command.name, command);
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
  if (dumped !== undefined) return [caller.words('DUMP', dumped) as string];
  if (word.startsWith('#')) return [String(codeOf(word.slice(1)))];
  const [, count, repeated = ''] = /^(\d+)\*\((.*)\)$/.exec(word) ?? [];
  if (count !== undefined) return numbered(Number(count), () => repeated.split(',').flatMap(wordsOf));
  return WORDS[word] ?? LOGGED_WORDS[word] ?? [word === "''" ? '' : word];
}

function codeOf(name: string): number {
  return (COMMANDS.get(name) as Command).code;
}

/** Runs a request as a script would, and rolls it back. `measure` runs before and after the command. */
function run<Measured>(store: Store, request: string, measure: () => Measured): Outcome<Measured> {
  const [name = '', ...args] = request.split(' ').flatMap(wordsOf);
  const code = codeOf(name);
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

/** Executes a request as an entry of the log, and keeps its changes. It does not restart the counter. */
function runLogged(target: typeof caller, name: string, args: readonly string[]): Outcome<CountedWork> {
  const { store } = target;
  // This ends the throttling that follows a script which has used up its budget.
  store.state.timeMs = target.nowMs += 61_000;
  const before = store.work.total;
  const reply = store.executor.execute(codeOf(name), args, { nowMs: target.nowMs, random: 0.5 });
  return { reply, done: takeCountedWork(), charged: store.work.total - before };
}

function errorOf(reply: Reply): string {
  return reply instanceof Object && 'message' in reply ? reply.message.slice(0, 100) : '';
}

/** Returns a description of the outcome if the request was undercharged or `isWrong`. */
function problemsOf(
  request: string,
  { reply, charged, done }: Outcome<CountedWork>,
  isWrong: boolean,
): string[] {
  const line = `${request}: charged ${charged.toFixed(1)}, did ${done.units.toFixed(1)} with ${done.bytes} bytes ${errorOf(reply)}`;
  if (process.env['PAXOSKV_TEST_WORK_TABLE'] === '1') console.log(line);
  return isWrong || done.units > charged * UNDERCHARGE_MAX + FIXED_UNITS ? [line] : [];
}

function check(requests: readonly string[], bytesMaxOf: (request: string) => number): void {
  const problems = inEachShape(requests).flatMap((request) => {
    const outcome = run(caller.store, request, takeCountedWork);
    const isMistyped = /syntax error|wrong number of arguments|NOGROUP|Bad data format/.test(
      errorOf(outcome.reply),
    );
    return problemsOf(request, outcome, isMistyped || outcome.done.bytes >= bytesMaxOf(request));
  });
  assert.deepEqual(problems, []);
}

/** Repeats each statement in a script. What the script is charged without it does not count. */
function checkLua(statements: readonly string[]): void {
  const target = new Caller().setWorkBudget(LUA_BUDGET_STEPS);
  const shas = ['', ...statements].map((statement) =>
    target.store.executor.execute(codeOf('kv.script.load'), ['LOAD', repeatedInLua(statement)], target),
  );
  takeCountedWork();
  const [empty, ...outcomes] = shas.map((sha) =>
    runLogged(target, 'EVALSHA', [sha as string, '0', ...LUA_INPUTS]),
  );
  const problems = outcomes.flatMap(({ reply, charged, done }, index) => {
    const outcome = { reply, done, charged: charged - (empty?.charged ?? 0) };
    return problemsOf(statements[index] ?? '', outcome, !/^$|ran out of its budget/.test(errorOf(reply)));
  });
  assert.deepEqual(problems, []);
}

test('every command has a request', () => {
  const requests = [...SPARING_REQUESTS, ...OTHER_REQUESTS, ...LOGGED_REQUESTS];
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

test('the work that a command is charged bounds the work that it does', THOROUGH_ONLY, () => {
  check(OTHER_REQUESTS, () => Number.POSITIVE_INFINITY);
});

test(
  'the same holds for transactions, scripts, and the commands on the state of the cluster',
  THOROUGH_ONLY,
  () => {
    const target = restored(snapshotOf(caller.store));
    const problems = LOGGED_REQUESTS.flatMap((request) => {
      const [words = '', expectedError = ''] = request.split(' => ');
      const [name = '', ...args] = words.split(' ').flatMap(wordsOf);
      takeCountedWork();
      const outcome = runLogged(target, name, args);
      const error = errorOf(outcome.reply);
      return problemsOf(
        request,
        outcome,
        expectedError === '' ? error !== '' : !error.includes(expectedError),
      );
    });
    assert.deepEqual(problems, []);
  },
);

test(
  'the same holds for every function of Lua, with long strings and large tables as arguments',
  THOROUGH_ONLY,
  () => {
    const names = caller.words('EVAL', LUA_FUNCTION_NAMES, '0') as string[];
    assert.ok(names.includes('cjson.decode') && names.includes('tostring'));
    checkLua(names.flatMap((name) => LUA_ARGUMENTS.map((args) => `pcall(${name}, ${args})`)));
  },
);

test(
  'the same holds for the operators of Lua, and for calls that need arguments of a special form',
  THOROUGH_ONLY,
  () => {
    checkLua(LUA_CALLS);
  },
);

test('a replica whose pages differ charges exactly the same work', THOROUGH_ONLY, () => {
  stopCounting();
  const { store } = restored(snapshotOf(caller.store));
  for (const request of inEachShape([...SPARING_REQUESTS, ...OTHER_REQUESTS])) {
    const [original, copy] = [caller.store, store].map((each) => run(each, request, () => undefined));
    assert.equal(copy?.charged, original?.charged, request);
  }
});
