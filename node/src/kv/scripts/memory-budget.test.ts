import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { footprintBytes } from '../lua/budget.ts';
import { THOROUGH_ONLY } from '../../../lib/testing/thorough.ts';
import { FUNCTION_SUBCOMMANDS } from '../commands/scripting/functions.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { ErrorReply, OK, type Reply } from '../../../lib/redis/reply.ts';
import { Caller } from '../testing/caller.ts';
import { sha1 } from './compiled-chunks.ts';

const MIB = 2 ** 20;
const TAKES_40_MIB = "return #string.rep('x', 40 * 2 ^ 20)";
/** It takes between 16 and 32 MiB to compile. */
const LONG_BODY = `local a ${'a=a '.repeat(20_000)} return 1`;

class BudgetCaller extends Caller {
  agree(mebibytes: number): this {
    assert.equal(this.store.executor.execute(INTERNAL.scriptMemory, [String(mebibytes * MIB)], this), OK);
    return this;
  }

  run(text: string): Reply {
    return this.words('EVAL', text, '0');
  }

  loadLibrary(body: string): Reply {
    return this.store.executor.execute(
      FUNCTION_SUBCOMMANDS.load.code,
      ['LOAD', 'REPLACE', `#!lua name=mine\n${body}`],
      this,
    );
  }
}

/** A script that allocates all of 256 MiB but `spareBytes`, partly with overhead. */
const fills = (spareBytes: number): string =>
  `for i = 1, 1e5 do local t = {} t[1] = 1 end
       local count = math.floor(2 ^ 28 - collectgarbage('count') * 1024 - ${spareBytes})
       return #string.rep('x', count)`;

/** A script that keeps 30,000 hashes. Before that, it takes a million steps for every 20 long hashes. */
const keepsHashesAfter = (millions: number): string =>
  `local s = ('x'):rep(1e5) for i = 1, ${20 * millions} do redis.sha1hex(s) end
   local t = {} for i = 1, 30000 do t[i] = redis.sha1hex('') end return #t`;

function assertError(reply: Reply, pattern: RegExp): void {
  assert.ok(reply instanceof ErrorReply);
  assert.match(reply.message, pattern);
}

describe('the memory budget of scripts', () => {
  it('is 32 MiB until the log sets it, and undoes a script that exceeds it', () => {
    const caller = new BudgetCaller();
    assertError(caller.run(`redis.call('SET', 'a', 1) ${TAKES_40_MIB}`), /budget of 33554432 bytes/);
    assert.equal(caller.call('GET a'), null);
    assert.equal(new BudgetCaller().agree(41).run(TAKES_40_MIB), 40 * MIB);
  });

  it('is part of the digest and of snapshots, but does not count as data', () => {
    const [one, other] = [new BudgetCaller().agree(64).store, new BudgetCaller().agree(65).store];
    assert.notEqual(one.state.digest.text, other.state.digest.text);
    assert.equal(one.quota.usedBytes, 0);
    const copy = one.createEmpty();
    for (const image of one.openView().definitions) copy.state.definitions.restore(image);
    assert.deepEqual([copy.units.memoryBudgetBytes, copy.quota.usedBytes], [64 * MIB, 0]);
  });

  it('is 256 MiB of allocations in version 3, to the byte', () => {
    const older = new BudgetCaller();
    older.store.state.agreedVersion = 3;
    // The string has a header of 32 bytes, and the result takes 24.
    assert.equal(typeof older.run(fills(56)), 'number');
    assertError(older.run(fills(55)), /budget of 268435456 bytes/);
  });

  it('does not depend on the machine for an entry, but does for a read', () => {
    const caller = new BudgetCaller().agree(64);
    caller.store.scripts.host = { affordableBytes: 16 * MIB };
    assert.equal(caller.run(TAKES_40_MIB), 40 * MIB);
    assert.equal(caller.run(LONG_BODY), 1);
    assertError(caller.words('EVALSHA_RO', sha1(TAKES_40_MIB), '0'), /budget of 16777216 bytes/);
  });

  it('is that of release 0.2.0 for a read during an upgrade, on any machine', () => {
    const caller = new BudgetCaller();
    caller.store.state.agreedVersion = 3;
    caller.store.scripts.host = { affordableBytes: 16 * MIB };
    assert.equal(caller.run(TAKES_40_MIB), 40 * MIB);
    assert.equal(caller.words('EVALSHA_RO', sha1(TAKES_40_MIB), '0'), 40 * MIB);
  });

  it('leaves out the overhead of the host in an exempt cluster, as release 0.2.0 did', () => {
    // Release 0.2.0 counts 224 bytes for each of these tables, which is 6.4 MiB in all.
    const smallTables =
      'local t = {} for i = 1, 30000 do local u = {} u[1] = i u[2] = i u[3] = i t[i] = u end return #t';
    const caller = new BudgetCaller().agree(8);
    assertError(caller.run(smallTables), /budget of 8388608 bytes/);
    caller.store.executor.execute(INTERNAL.safeQuota, [String(36 * MIB), '0'], caller);
    assert.equal(caller.run(smallTables), 30_000);
    assertError(caller.run('local t = {} while true do t[#t + 1] = {1} end'), /budget of 8388608 bytes/);
  });

  it('counts that overhead once a script has taken more steps than release 0.2.0 allowed', () => {
    const caller = new BudgetCaller().agree(2);
    caller.store.executor.execute(INTERNAL.safeQuota, [String(36 * MIB), '0'], caller);
    assert.equal(caller.run(keepsHashesAfter(20)), 30_000);
    assertError(caller.run(keepsHashesAfter(40)), /budget of 2097152 bytes/);
  });

  it('counts the arrays of a result in an exempt cluster, because few tables can make any number', () => {
    // These 17 tables become 131,071 arrays, which take more than 8 MiB.
    const shared = 'local t = {} for i = 1, 16 do t = {t, t} end return t';
    const caller = new BudgetCaller().agree(8);
    caller.store.executor.execute(INTERNAL.safeQuota, [String(36 * MIB), '0'], caller);
    assertError(caller.run(shared), /budget of 8388608 bytes/);
  });

  it('gets back the garbage of loops', () => {
    const caller = new BudgetCaller().agree(8);
    caller.words('SET', 'k', 'x'.repeat(100_000));
    for (const loop of [
      "for i = 1, 1000 do local value = redis.call('GET', 'k') n = n + 1 end",
      "while n < 1000 do local t = cjson.decode('[' .. ('1,'):rep(1000) .. '1]') n = n + 1 end",
      "while n < 1000 do n = n + #{{name = ('x'):rep(1e5)}} end",
      "repeat n = n + #{('x'):rep(1e5) .. 'y'} until n == 1000",
      "for _ in ipairs({('x'):rep(1000):byte(1, -1)}) do for j = 1, 10 do local s = ('x'):rep(1e4) end n = n + 1 end",
    ])
      assert.equal(caller.run(`local n = 0 ${loop} return n`), 1000, loop);
  });

  it('does not get back what a loop keeps', () => {
    for (const keeps of [
      't[i] = s',
      't = {t, s}',
      'rawset(t, i, s)',
      'table.insert(t, s)',
      'text = text .. s',
      'setmetatable(t, {getmetatable(t), s})',
      'setfenv(push, {getfenv(push), s})',
      'tostring({s})',
      'push(s)',
      'coroutine.resume(holder, s)',
      "redis.call('PUBLISH', 'c', s)",
    ]) {
      const script = `local t, text = {}, ''
        local function push(s) t = {t, s} end
        local function hold(s) hold(coroutine.yield()) return s end
        local holder = coroutine.create(hold)
        for i = 1, 100 do local s = ('x'):rep(1e5) ${keeps} end`;
      assertError(new BudgetCaller().agree(8).run(script), /budget of 8388608 bytes/);
    }
    const chain =
      "local n = 0 for t in function(_, t) n = n + 1 return n < 100 and {t, ('x'):rep(1e5)} or nil end do end";
    assertError(new BudgetCaller().agree(8).run(chain), /budget of 8388608 bytes/);
  });

  it('counts the data that a script adds only beyond the quota', () => {
    const caller = new BudgetCaller().agree(8);
    const script = "for i = 1, 20 do redis.call('SETRANGE', i, 1e6, 'x') end return 1";
    caller.store.state.growth = { quotaBytes: 10 * MIB, diskFull: false };
    assertError(caller.run(script), /budget of 8388608 bytes/);
    caller.store.state.growth = { quotaBytes: 20 * MIB, diskFull: false };
    assert.equal(caller.run(script), 1);
  });

  it('is not spent by reads, or by changing the same keys again', () => {
    const script =
      "for i = 1, 50000 do redis.call('INCR', 'n') redis.call('SET', 'k', redis.call('GET', 'n')) end";
    assert.equal(new BudgetCaller().agree(1).run(script), null);
  });

  it('pays for the pages of an existing collection that a rollback needs', () => {
    const caller = new BudgetCaller().agree(2);
    caller.words('HSET', 'h', ...Array.from({ length: 40_000 }, (_, index) => String(index).padEnd(99)));
    const overwrite = (count: number): Reply =>
      caller.run(`for i = 1, ${count} do redis.call('HSET', 'h', ('%-99d'):format(2 * i), 1) end`);
    assert.equal(overwrite(100), null);
    assertError(overwrite(10_000), /budget of 2097152 bytes/);
  });

  it('pays for deleted data, which stays in memory until the script ends', () => {
    for (const cycle of [
      "redis.call('COPY', 'l', 't', 'REPLACE')",
      "redis.call('COPY', 'l', 't') redis.call('DEL', 't')",
      "redis.call('COPY', 'l', 't') redis.call('LTRIM', 't', 1, 0)",
      "redis.call('COPY', 'l', 't') redis.call('LTRIM', 't', 0, 0) redis.call('DEL', 't')",
      "redis.call('FLUSHALL') redis.call('SETRANGE', 's', 3e6, 'x') redis.call('RPUSH', 'l', ('x'):rep(1e6))",
    ]) {
      const caller = new BudgetCaller().agree(8);
      caller.words('RPUSH', 'l', ...Array.from({ length: 1_000 }, () => 'x'.repeat(1_000)));
      assertError(caller.run(`for i = 1, 20 do ${cycle} end`), /budget of 8388608 bytes/);
    }
  });

  it('limits compiling, whether or not this process has compiled the text before', () => {
    const script = `${LONG_BODY} -- not yet in the cache`;
    const library = `redis.register_function('long', function() ${LONG_BODY} end)`;
    const caller = new BudgetCaller().agree(16);
    const refusals = [caller.run(script), caller.loadLibrary(library)];
    assertError(refusals[0] ?? null, /^ERR the script is too large: .* budget of 16777216 bytes/);
    assertError(refusals[1] ?? null, /^ERR the library is too large: .* budget of 16777216 bytes/);
    caller.agree(32);
    assert.deepEqual(
      [caller.loadLibrary(library), caller.call('FCALL long 0'), caller.run(script)],
      ['mine', 1, 1],
    );
    caller.agree(16);
    assert.deepEqual([caller.run(script), caller.loadLibrary(library)], refusals);
    assertError(caller.call('FCALL long 0'), /^ERR the library is too large/);
  });
});

describe('the memory that a script holds', THOROUGH_ONLY, () => {
  // As in `v8-flags.ts`.
  setFlagsFromString('--no-compilation-cache');
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  /** The code that V8 optimizes meanwhile. */
  const NOISE_BYTES = 512 * 1024;

  function heldBytes(): number {
    // Buffers are freed one collection late.
    for (let count = 0; count < 3; count += 1) collect();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return heapUsed + arrayBuffers;
  }

  for (const [kind, count, expression, setup = ''] of [
    ['empty tables', 20_000, '{}'],
    ['tables that have grown', 20_000, 'f()', 'local function f() local t = {} t[1] = 1 return t end'],
    ['tables of arguments', 20_000, 'f(1)', 'local function f(...) return {...} end'],
    ['fields', 20_000, '{a = i + 0.5, b = 2}'],
    [
      'closures with upvalues',
      20_000,
      'f(i + 0.5)',
      'local function f(a) return function() return a end end',
    ],
    [
      'suspended coroutines',
      5000,
      'f()',
      'local function f() local c = coroutine.wrap(function() coroutine.yield() end) c() return c end',
    ],
    ['repeated strings', 20_000, "('x'):rep(127)"],
    [
      'iterators with captures',
      2000,
      'f()',
      "local s, p = ('x'):rep(40), ('(x)'):rep(32) local function f() local g = s:gmatch(p) g() return g end",
    ],
    ['decoded JSON', 5000, "cjson.decode('[[1],[2],[3],[4]]')"],
    ['decoded MessagePack', 5000, 'cmsgpack.unpack(s)', 'local s = cmsgpack.pack({{1}, {2}, {3}})'],
    ['error messages', 20_000, 'select(2, pcall(f))', 'local function f() return nil + 1 end'],
    ['loaded chunks', 50, "loadstring(('a=a '):rep(500) .. 'return ' .. i)"],
    [
      'short fields of large hashes',
      100,
      "redis.call('HKEYS', 'h')",
      "redis.call('HSET', 'h', ('f'):rep(20), ('x'):rep(1e5))",
    ],
    [
      'arguments that are parts of garbage',
      1,
      'f()',
      "local function f() for j = 1, 200 do redis.call('PUBLISH', 'c', (j .. ('x'):rep(1e5)):sub(1, 20)) end return 1 end",
    ],
    [
      'variables of past iterations',
      1,
      'f(30)',
      `local function f(n)
         for j = 1, 6 do ${[1, 2, 3, 4, 5, 6].map((j) => `if j == ${j} then local ${'_, '.repeat(6 - j)}s = ${'0, '.repeat(6 - j)}('x'):rep(1e5):upper() end`).join(' ')} end
         if n > 0 then f(n - 1) else redis.log(2, '') end
         return 1
       end`,
    ],
    ['parts of garbage', 2000, "(i .. ('x'):rep(1e4)):sub(1, 20)"],
    [
      'texts that were appended to',
      200,
      'f()',
      "local function f() local s = '' for j = 1, 5000 do s = s .. 'x' end return s end",
    ],
    [
      'tables that were filled and dropped',
      2000,
      'f({})',
      "local function f(t) for j = 1, 9 do t[j] = ('x'):rep(1e3) end return 1 end",
    ],
    ['messages', 10_000, "redis.call('PUBLISH', 'c', 'm')"],
    ['writes', 10_000, "redis.call('RPUSH', 'l', i)"],
    ['created keys', 20_000, "redis.call('SET', 'key:' .. i, i) and 1"],
    ['overwritten keys', 20_000, "redis.call('INCR', 'old:' .. i)"],
    ['deleted keys', 100_000, "redis.call('DEL', 'old:' .. i)"],
    ['flushes', 100, "redis.call('SET', 'a', 1) and redis.call('FLUSHALL')"],
  ] as const) {
    it(`is covered by its footprint: ${kind}`, () => {
      const caller = new BudgetCaller().agree(1024);
      const { store } = caller;
      store.executor.execute(INTERNAL.safeQuota, [String(1024 * MIB), '1'], caller);
      store.effects.listener = () => undefined;
      if (expression.includes('old:'))
        caller.run(`for i = 1, ${count} do redis.call('SET', 'old:' .. i, i) end`);
      const [held, charged]: [number[], number[]] = [[], []];
      store.scripts.onLog = () => {
        held.push(heldBytes());
        charged.push(footprintBytes());
      };
      const loop = `for i = 1, ${count} do all[i] = ${expression} end`;
      assert.equal(
        caller.run(`${setup} local all = {} redis.log(2, '') ${loop} redis.log(2, '') return #all`),
        count,
      );
      const [heldMore = 0, chargedMore = 0] = [held, charged].map(
        ([before = 0, after = 0]) => after - before,
      );
      assert.ok(
        heldMore <= 1.25 * chargedMore + NOISE_BYTES,
        `${heldMore} bytes are held, and ${chargedMore} are charged`,
      );
    });
  }

  it('for compiled scripts stays within what the process can afford', () => {
    const caller = new BudgetCaller().agree(32);
    caller.store.scripts.host = { affordableBytes: 8 * MIB };
    caller.run('return 0');
    const before = heldBytes();
    for (let index = 0; index < 40; index += 1) {
      assert.equal(
        caller.run(`local function a() return a end a${'""'.repeat(2000)} return ${index}`),
        index,
      );
    }
    assert.ok(heldBytes() - before < 8 * MIB);
  });
});
