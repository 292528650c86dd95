import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { test } from 'node:test';
import { compile } from './compiler.ts';
import { COSTS_BY_OPERATION, COSTS_BY_TOKEN, type CompilingCosts } from './compiling-costs.ts';
import { evaluate } from '../testing/evaluate.ts';

test('the generated code holds no text of the script', () => {
  const source =
    "local mark1 = {mark2 = 'mark3'} function mark1:mark4(mark5) return mark6.mark7, [[mark8]], 4242 end -- mark9";
  const generated = compile(source, '@mark0').toString();
  assert.match(generated, /4242/);
  assert.doesNotMatch(generated, /mark/);
});

test('errors name the chunk, the line and the variable', () => {
  for (const [source, message] of [
    ['local t = {}\r\n\r\nreturn t.a.b', "3: attempt to index field 'a' (a nil value)"],
    [
      "local a\nreturn (function() return 'x' .. a end)()",
      "2: attempt to concatenate upvalue 'a' (a nil value)",
    ],
    ["local function f() error('mine', 2) end\nf()", '2: mine'],
    ["return ('x'):rep({})", "1: bad argument #1 to 'rep' (number expected, got table)"],
    ['if true then\n', "2: 'end' expected (to close 'if' at line 1) near '<eof>'"],
  ] as const) {
    assert.throws(() => evaluate(source), { message: `user_script:${message}` });
  }
});

test('line ends of any kind become one newline in a long string', () => {
  assert.deepEqual(evaluate('return [[\r\na\r\nb\n\rc\rd]]'), ['a\nb\nc\nd']);
});

test('tail calls take no stack', () => {
  const source = "local function f(n) if n == 0 then return 'done' end return f(n - 1) end return f(1e5)";
  assert.deepEqual(evaluate(source), ['done']);
  assert.deepEqual(evaluate(`return coroutine.wrap(function() ${source} end)()`), ['done']);
});

test('a coroutine yields from nested calls, but not across pcall', () => {
  const source = `
    local function ask(n) return coroutine.yield(n) end
    local f = coroutine.wrap(function(n) ask(ask(n + 1) * 2) return pcall(ask) end)
    return f(1), f(5), f()`;
  assert.deepEqual(evaluate(source), [2, 10, false, 'attempt to yield across metamethod/C-call boundary']);
});

test('chains that Lua does not limit are compiled without recursion', () => {
  const count = 8000;
  for (const source of [
    `return 0 ${'+ 1'.repeat(count)}`,
    `return ${'nil or '.repeat(count)} ${count}`,
    `local t = {${count}} t.t = t return t${'.t'.repeat(count)}[1]`,
    `if false then ${'elseif false then '.repeat(count)} else return ${count} end`,
    `return #{${'1,'.repeat(count)}}`,
  ]) {
    assert.deepEqual(evaluate(source), [count]);
  }
});

test('source and data that are too deep or too long get an error of Lua', () => {
  for (const [source, message] of [
    [`return ${'('.repeat(100_000)}`, /too many syntax levels/],
    [`return {${'1,'.repeat(125_000)}}`, /more than 250000 tokens/],
    [`type(${'1,'.repeat(300)}1)`, /too complex/],
    ["cjson.decode_max_depth(1e6) cjson.decode(('['):rep(1e5))", /too many nested data structures \(1001\)/],
    ['cjson.encode_max_depth(1e6) local t = {} t[1] = t cjson.encode(t)', /excessive nesting \(1001\)/],
    ["cmsgpack.unpack(('\\145'):rep(1e5))", /more than 500 nested tables/],
    ["string.find('', ('a?'):rep(1e5))", /pattern too complex/],
    ['unpack({}, -2^31, 2^31 - 1)', /too many results to unpack/],
  ] as const) {
    assert.throws(() => evaluate(source), message);
  }
});

test('the limits of depth are reached first even on a native stack of 720 KiB, less than V8 has anywhere', () => {
  const program = path.join(import.meta.dirname, '../testing/deep-scripts.ts');
  assert.doesNotThrow(() =>
    execFileSync(process.execPath, ['--stack-size=720', '--no-concurrent-recompilation', program]),
  );
});

function chargedBytes(source: string, costs: CompilingCosts): number {
  let total = 0;
  compile(source, '@user_script', false, (bytes) => (total += bytes), costs);
  return total;
}

test('the memory that compiling is charged never changes, because logs are replayed with it', () => {
  const source = "local function f(t) for _, v in pairs(t) do if v.a then return v.a .. 'x' end end end";
  // There are 30 tokens, and the end of the source is read twice.
  assert.equal(chargedBytes(source, COSTS_BY_TOKEN), 32 * 2048);
  // This is the figure with which cluster version 8 was introduced.
  assert.equal(chargedBytes(source, COSTS_BY_OPERATION), 30_508);
});

test('code is charged less in many functions than in one', () => {
  const body = 'x = x + 1 '.repeat(100);
  const [many, one] = [`f(function() ${body} end) `.repeat(10), `f(function() ${body.repeat(10)} end)`];
  assert.ok(chargedBytes(many, COSTS_BY_OPERATION) < 0.7 * chargedBytes(one, COSTS_BY_OPERATION));
});
