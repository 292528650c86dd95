/**
 * A program that recurses in every possible way until Lua reports a stack overflow, and at that depth runs
 * the operations that use the most native stack. It fails if V8 runs out of stack first.
 */
import assert from 'node:assert/strict';
import { evaluate } from './evaluate.ts';

const LOCALS = Array.from({ length: 190 }, (_, count) => `v${count}`).join();
const handled = (event: string, operation: string): string =>
  `local t = setmetatable({}, {${event} = f}) ${operation}`;

const RECURSIONS = [
  'f()',
  'f() -- coroutine',
  `local ${LOCALS} = 1 f(${LOCALS})`,
  'assert(pcall(f))',
  'assert(pcall(f)) -- coroutine',
  'coroutine.wrap(f)()',
  'for _ in f do end',
  'for _ in f do end -- coroutine',
  'table.sort({1, 2}, f)',
  "return ('a'):gsub('.', f)",
  'assert(load(f))',
  handled('__index', 'return t.x'),
  handled('__index', "return ('a'):gsub('.', t)"),
  handled('__newindex', 't.x = 1'),
  handled('__concat', 'return t .. t'),
  handled('__lt', 'return t <= t'),
  handled('__add', 'return t + 1 -- coroutine'),
];

/** V8 compiles a function when it is first called. The number keeps it from finding one in its cache. */
const nestedChunks = (unique: number): string => `
  local function nested(opening, closing, count)
    return 'local a, b = tostring, ${unique} ' .. opening:rep(count) .. closing:rep(count)
  end
  local sources = {
    nested('local function f() ', ' end', 198), nested('if a then ', ' end', 198), nested('for i = 1, 1 do ', ' end', 198),
    nested('a{', '}', 198), nested('a(function() ', ' end)', 98), nested('local function f() ', ' end', 63),
  }
  local chunks = {}
  for at, source in ipairs(sources) do chunks[at] = assert(loadstring(source)) end`;

const DEEPEST_WORK = `
  cjson.encode(cjson.decode(('{"a":'):rep(1000) .. 1 .. ('}'):rep(1000)))
  cmsgpack.unpack(('\\145'):rep(500) .. 1)
  string.find('a', ('a?'):rep(500))
  for _, chunk in ipairs(chunks) do pcall(chunk) end`;

for (const [count, recursion] of RECURSIONS.entries()) {
  const [message, hasWorked] = evaluate(`
    ${nestedChunks(count)}
    local depth, deepest, hasWorked = 0, 0
    local function work() ${DEEPEST_WORK} hasWorked = true end
    local function f()
      depth = depth + 1
      if depth == deepest - 20 then work() end
      if depth == math.floor(deepest * 0.5) then for at = 1, #chunks - 1 do pcall(chunks[at]) end end
      if depth == math.floor(deepest * 0.52) then assert(loadstring(sources[1])) end
      ${recursion}
    end
    local _, message = pcall(f)
    depth, deepest = 0, depth
    pcall(f)
    return message, hasWorked`);
  assert.match(message as string, /stack overflow$/, recursion);
  assert.equal(hasWorked, true, recursion);
}

// The optimized code of this function has a much larger frame than its few variables suggest.
const tables = Array.from(
  { length: 100 },
  (_, count) => `x = {a, ${count}} if a == ${count} then t.x = x end`,
).join(' ');
const optimized = `
  local t = {}
  local function f(a, n) if n == 0 then return end local x ${tables} f(a, n - 1) ${tables} return x end
  for i = 1, 1000 do f(i + 0.5, 3) end
  f(0.5, -1)`;
assert.throws(() => evaluate(optimized), /stack overflow$/);
