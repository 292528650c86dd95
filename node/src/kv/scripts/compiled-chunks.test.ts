import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { ErrorReply, type Reply } from '../../../lib/redis/reply.ts';
import { compile } from '../lua/compiler/compiler.ts';
import { COSTS_BY_OPERATION } from '../lua/compiler/compiling-costs.ts';
import { Caller } from '../testing/caller.ts';
import { sha1 } from './compiled-chunks.ts';
import { translate } from './script-template.ts';
import { clearCompiledScripts } from './stored-scripts.ts';

const MIB = 2 ** 20;

beforeEach(clearCompiledScripts);

/** Returns a store whose cache is so full that further scripts use templates. */
function crowded(affordableBytes: number): Caller {
  const caller = new Caller();
  caller.store.scripts.host = { affordableBytes };
  for (let index = 0; index < 300; index += 1) caller.words('EVAL', `return -${index}`, '0');
  return caller;
}

/** Counts the scripts that are compiled from now on. */
function countCompiling({ store }: Caller): () => number {
  let count = 0;
  const chargeLocally = store.work.chargeLocally.bind(store.work);
  store.work.chargeLocally = (units) => {
    count += 1;
    chargeLocally(units);
  };
  return () => count;
}

test('10,000 scripts that embed values stay compiled within a budget of 24 MiB', () => {
  const caller = crowded(24 * MIB);
  const scripts = Array.from(
    { length: 10_000 },
    (_, index) =>
      `if redis.call('GET', 'lock') ~= 'owner${index}' then return {${index}, 'user${index}'} end`,
  );
  for (const script of scripts) caller.words('EVAL', script, '0');
  const compiled = countCompiling(caller);
  for (const [index, script] of scripts.entries()) {
    const reply =
      index % 2 === 0 ? caller.words('EVAL', script, '0') : caller.words('EVALSHA', sha1(script), '0');
    assert.deepEqual(reply, [index, `user${index}`]);
  }
  assert.equal(compiled(), 0);
});

test('a template leaves the cache with its last script, and makes room for others', () => {
  const caller = crowded(8 * MIB);
  const compiled = countCompiling(caller);
  const run = (index: number): void =>
    assert.equal(caller.words('EVAL', `local t = {f${index} = ${index}} return t.f${index}`, '0'), index);
  for (let index = 0; index < 2000; index += 1) run(index);
  for (let index = 1700; index < 2000; index += 1) run(index);
  assert.equal(compiled(), 2000);
  run(0);
  assert.equal(compiled(), 2001);
});

test('scripts that share code keep their own values, names and lines', () => {
  const caller = crowded(64 * MIB);
  const run = (script: string): Reply => caller.words('EVAL', script, '0');
  const numbers = ['0', '7', '0.5', '1e21', '1e-7', '1e999', '4294967296', '0x10'];
  assert.deepEqual(
    numbers.map((number) => run(`return tostring(-${number} * 2)`)),
    ['-0', '-14', '-1', '-2e+21', '-2e-07', '-inf', '-8589934592', '-32'],
  );
  for (const [script, error] of [
    ['local a return a + 1', /user_script:1: .* local 'a'/],
    ['local b return b + 1', /user_script:1: .* local 'b'/],
    ['local b\nreturn b + 1', /user_script:2: .* local 'b'/],
    ['local b return b +', /compiling script .*user_script:1: unexpected symbol/],
  ] as const) {
    const reply = run(script);
    assert.ok(reply instanceof ErrorReply);
    assert.match(reply.message, error);
  }
});

test('a script counts the same memory for compiling, with and without a template', () => {
  const script = "local t = {1, 'a'} for i = 1, #t do t[i] = (function() return i end)() end return t";
  const [own, shared]: [number[], number[]] = [[], []];
  compile(script, '@user_script', false, (bytes) => own.push(bytes), COSTS_BY_OPERATION);
  translate(script, '@user_script', (bytes) => shared.push(bytes), COSTS_BY_OPERATION);
  assert.deepEqual(shared, own);
});
