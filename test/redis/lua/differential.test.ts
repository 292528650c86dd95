/**
 * Runs the same scripts in our Lua and in that of a real Redis. Results and error messages must be equal.
 * `PAXOSKV_TEST_RUNS=10000` runs more scripts. More scripts or another seed can reveal two known
 * differences: Redis names the variable of an operand like `(1 and b)`, and glibc drops the zeros of `%#g`
 * for 999999.5.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { evaluate } from '../../../node/src/kv/lua/testing/evaluate.ts';
import { REDIS, startRedis } from '../../../node/src/servers/resp/testing/redis-server.ts';
import * as fc from '../../../node/lib/testing/fast-check.ts';
import { RespConnection, valueOf } from '../../testing/resp-connection.ts';
import { literal, SCRIPTS } from './scripts.arbitrary.ts';

const SAMPLING = { numRuns: Number(process.env['PAXOSKV_TEST_RUNS'] ?? 300) };
const BATCH_SCRIPTS = 100;

/** Hides the expected differences: the order of fields, addresses, and the sign of NaN. */
const PRELUDE = `
  local function show(value)
    local kind = type(value)
    if kind == 'number' then return value ~= value and 'nan' or ('%.17g'):format(value) end
    if kind == 'string' then return ('%q'):format(value) end
    if kind ~= 'table' then return kind == 'boolean' and tostring(value) or kind end
    local fields = {}
    for key, each in pairs(value) do fields[#fields + 1] = show(key) .. '=' .. show(each) end
    table.sort(fields, function(left, right)
      for at = 1, math.min(#left, #right) do
        if left:byte(at) ~= right:byte(at) then return left:byte(at) < right:byte(at) end
      end
      return #left < #right
    end)
    return '{' .. table.concat(fields, ' ') .. '}'
  end
  local function list(...) return show{n = select('#', ...), ...} end
  local function run(source) return list(pcall(assert(loadstring(source, '=test')))) end
`;

/** Casts of out-of-range numbers differ between processors, and PaxosKV follows x86-64. */
const skip = !existsSync(REDIS) || process.arch !== 'x64';

test('Lua answers as the Lua of Redis', { skip }, async (context) => {
  const redis = await RespConnection.open(await startRedis(context));
  context.after(() => redis.close());
  for (const [name, arbitrary] of Object.entries(SCRIPTS)) {
    await context.test(name, async () => {
      const scripts = await fc.sample(arbitrary, SAMPLING);
      const differences: { script: string; ours: unknown; theirs: unknown }[] = [];
      while (scripts.length > 0) {
        const batch = scripts.splice(0, BATCH_SCRIPTS);
        const calls = batch.map((script) => `run(${literal(script)})`).join();
        const ours = evaluate(`${PRELUDE} return ${calls}`);
        const theirs = valueOf((await redis.ask('EVAL', `${PRELUDE} return {${calls}}`, '0')) ?? '');
        assert.ok(Array.isArray(theirs), String(theirs));
        for (const [at, script] of batch.entries()) {
          if (ours[at] !== theirs[at]) differences.push({ script, ours: ours[at], theirs: theirs[at] });
        }
      }
      const shortest = differences
        .toSorted((left, right) => left.script.length - right.script.length)
        .slice(0, 5);
      assert.equal(differences.length, 0, JSON.stringify(shortest, undefined, 1));
    });
  }
});
