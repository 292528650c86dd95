import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { encodeAsUser } from '../../wrappers/as-user-command.ts';
import { withoutDenials } from '../../acl/script-permissions.ts';
import { PROOF } from '../../acl/users.ts';
import { queued } from '../../testing/commands.arbitrary.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { encodeTransaction } from '../../wrappers/multi-exec.ts';
import { replyOfText, replyText } from '../../replies/reply-text.ts';
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { clearCompiledLibraries } from '../../scripts/libraries.ts';
import { FUNCTIONS_MAX, SCRIPT_BYTES_MAX, STORED_SCRIPTS_MAX } from '../../scripts/limits.ts';
import { Caller } from '../../testing/caller.ts';
import { FUNCTION_SUBCOMMANDS } from './functions.ts';
import { SCRIPT_SUBCOMMANDS } from './scripts.ts';
import { setScriptMemory } from '../../state/script-memory.ts';

const OUT_OF_MEMORY = "string.rep('x', 2 ^ 29)";

class ScriptCaller extends Caller {
  constructor() {
    super();
    this.setWorkBudget(40_000_000);
  }

  run(text: string): Reply {
    return this.words('EVAL', text, '0');
  }

  load(text: string): Reply {
    return this.store.executor.execute(SCRIPT_SUBCOMMANDS.load.code, ['LOAD', text], this);
  }

  loadLibrary(body: string): Reply {
    return this.store.executor.execute(
      FUNCTION_SUBCOMMANDS.load.code,
      ['LOAD', `#!lua name=mine\n${body}`],
      this,
    );
  }
}

function assertError(reply: Reply, pattern: RegExp): void {
  assert.ok(reply instanceof ErrorReply);
  assert.match(reply.message, pattern);
}

describe('a script', () => {
  it('keeps the writes before an error, under one revision', () => {
    const caller = new ScriptCaller();
    assertError(caller.run("redis.call('SET', 'a', 1) redis.call('SET', 'b', 2) error('stop')"), /stop/);
    assert.deepEqual([caller.call('MGET a b'), caller.store.state.revision], [['1', '2'], 1]);
  });

  for (const [title, text] of Object.entries({
    'loops under pcall': 'while true do pcall(function() while true do end end) end',
    'writes without end': "for i = 1, 1e9 do redis.pcall('SET', i, i) end",
    'makes long values': "for i = 1, 40 do redis.call('SETRANGE', i, 8e6, 'x') end",
    'passes long arguments': "local s = ('x'):rep(4e6) for i = 1, 20 do redis.pcall('SET', 'a', 1, s) end",
    'returns a tree without end': 'local t = {} t[1] = t t[2] = t return t',
  })) {
    it(`is undone when it ${title}`, () => {
      const caller = new ScriptCaller();
      caller.call('SET a 1');
      assertError(caller.run(`redis.call('DEL', 'a') ${text}`), /^ERR the script ran out of its budget/);
      assert.deepEqual([caller.call('KEYS *'), caller.store.state.revision], [['a'], 1]);
    });
  }

  for (const [call, times] of [
    ["'PFCOUNT', 'p'", 1_000],
    ["'PFMERGE', 'p'", 300],
    ["'XGROUP', 'CREATE', 'x', i, 0, 'MKSTREAM'", 5_000],
    ["'HEXPIRE', 'h', i, 'FIELDS', 1, 'f'", 25_000],
    ["'UNKNOWN'", 80_000],
  ] as const) {
    it(`has the budget for ${times / 4} calls of ${call}, but not for ${times}`, () => {
      const caller = new ScriptCaller();
      const loop = (count: number): Reply => caller.run(`for i = 1, ${count} do redis.pcall(${call}) end`);
      assert.equal(loop(times / 4), null);
      assertError(loop(times), /ran out of its budget/);
    });
  }

  it('has less budget in version 3 behind runaway scripts of its batch, unless they only read', () => {
    const caller = new ScriptCaller();
    caller.store.state.agreedVersion = 3;
    const long = 'for i = 1, 1e6 do end return 1';
    const sha = caller.load(OUT_OF_MEMORY) as string;
    for (let count = 0; count < 5; count += 1) assertError(caller.call(`EVALSHA_RO ${sha} 0`), /^ERR/);
    assert.equal(caller.run(long), 1);
    for (let count = 0; count < 5; count += 1) caller.call(`EVALSHA ${sha} 0`);
    assertError(caller.run(long), /^BUSY/);
    assert.equal(caller.run("return redis.call('INCR', 'a')"), 1);
    caller.store.executor.beginBatch(2, 0);
    assert.equal(caller.run(long), 1);
  });

  it('may be one of thousands in a transaction', () => {
    const caller = new ScriptCaller();
    const each = queued(['EVAL', "for i = 1, 20 do redis.call('INCR', 'a') end", '0']);
    caller.store.executor.execute(
      INTERNAL.exec,
      encodeTransaction(
        [],
        0,
        Array.from({ length: 2000 }, () => each),
      ),
      caller,
    );
    assert.equal(caller.call('GET a'), '40000');
  });

  it("has the log's time, and a new random number for each command", () => {
    const caller = new ScriptCaller();
    assert.deepEqual(caller.run("return redis.call('TIME')"), ['1800000000', '0']);
    caller.call('SADD s a b c');
    assert.equal(
      caller.run(
        "for i = 1, 30 do redis.call('SADD', 't', redis.call('SRANDMEMBER', 's')) end return redis.call('SCARD', 't')",
      ),
      3,
    );
  });

  it('over the quota may not begin to add data, but may finish', () => {
    const caller = new ScriptCaller();
    const set = "return redis.call('SET', 'a', 1)";
    caller.store.state.growth = { quotaBytes: 1, diskFull: false };
    assertError(caller.run(set), /^OOM/);
    assertError(caller.run('#!lua\nreturn 1'), /^OOM/);
    assertError(caller.loadLibrary(''), /^OOM/);
    assert.equal(caller.run('#!lua flags=no-writes\nreturn 1'), 1);
    assert.deepEqual(caller.run(`redis.call('DEL', 'a') ${set}`), OK);
    assert.deepEqual(caller.run(`#!lua flags=allow-oom\n${set}`), OK);
  });

  it("pays for matching its keys against its user's patterns", () => {
    const caller = new ScriptCaller();
    const patterns = Array.from({ length: 500 }, (_, index) => `~*:${index}`);
    caller.store.executor.execute(
      INTERNAL.setUser,
      ['SETUSER', 'ann', 'on', 'nopass', '+@all', ...patterns],
      caller,
    );
    const { code, args } = queued(['EVAL', "for i = 1, 100 do redis.pcall('GET', ('k'):rep(1000)) end", '0']);
    const asUser = encodeAsUser({ user: 'ann', proof: PROOF.none }, code, args);
    const reply = withoutDenials(
      caller.store.executor.execute(INTERNAL.asUser, asUser, caller),
      () => undefined,
    );
    assertError(reply, /ran out of its budget/);
  });

  it('is held to the limits of keys and values', () => {
    const caller = new ScriptCaller();
    assertError(caller.run("redis.call('SET', string.rep('k', 2 ^ 20 + 1), 1)"), /key is too long/);
    assertError(caller.run(' '.repeat(SCRIPT_BYTES_MAX + 1)), /the limit is/);
    caller.store.state.agreedVersion = 3;
    assertError(caller.run("redis.call('RPUSH', 'l', string.rep('v', 2 ^ 23 + 1))"), /maximum allowed size/);
  });

  it('replies with types of RESP3 that a session can keep', () => {
    const reply = new ScriptCaller().run("redis.setresp(3) return {true, {big_number = '1'}}");
    assert.deepEqual(replyOfText(replyText(reply, 100) as string), reply);
  });
});

describe('stored scripts', () => {
  it('count compiling as work of this replica alone', () => {
    const caller = new ScriptCaller();
    const { store } = caller;
    store.state.definitions.set('script', 'restored', 'return 1'.padEnd(10_000));
    const measure = (): { own: number; agreed: number } => {
      const before = store.work.total;
      store.work.restartCount();
      caller.call('EVALSHA restored 0');
      return { own: store.work.total - before, agreed: store.work.counted };
    };
    const [first, second] = [measure(), measure()];
    assert.ok(first.own > 100 * second.own);
    assert.equal(first.agreed, second.agreed);
  });

  it('count a long first line at each call', () => {
    const caller = new ScriptCaller();
    const sha = caller.load(`#!lua ${'flags= '.repeat(1000)}\nreturn 1`) as string;
    caller.store.work.restartCount();
    assert.equal(caller.call(`EVALSHA ${sha} 0`), 1);
    assert.ok(caller.store.work.counted > 100);
  });

  it('are refused in a transaction that could have too many of them to compile', () => {
    const caller = new ScriptCaller();
    setScriptMemory(caller.store.state, 64 * 2 ** 20);
    const run = (...keys: string[]): Reply => {
      const shas = keys.map(
        (key) => caller.load(`return redis.call('INCR', '${key}')`.padEnd(SCRIPT_BYTES_MAX)) as string,
      );
      const commands = shas.map((sha) => queued(['EVALSHA', sha, '0']));
      return caller.store.executor.execute(INTERNAL.exec, encodeTransaction([], 0, commands), caller);
    };
    assertError(run('a', 'b', 'c'), /different scripts/);
    assert.deepEqual(run('a', 'b', 'a'), [1, 1, 2]);
  });

  it('of EVAL make room for newer ones, and loaded ones never do', () => {
    const caller = new ScriptCaller();
    for (let index = 0; index < 16_384; index += 1)
      caller.store.state.definitions.set('script', `s${index}`, 'return 1');
    for (let index = 0; index < STORED_SCRIPTS_MAX; index += 1) {
      caller.store.state.definitions.set('evaluated', `e${index}`, 'return 2');
    }
    assertError(caller.load('return 3'), /too many scripts/);
    assert.equal(caller.run('return 3'), 3);
    assertError(caller.call('EVALSHA e0 0'), /^NOSCRIPT/);
    assert.deepEqual([caller.call('EVALSHA s0 0'), caller.call('EVALSHA e1 0')], [1, 2]);
    setScriptMemory(caller.store.state, 34 * 2 ** 20);
    assert.equal(typeof caller.load('return 3'), 'string', 'the limit follows the memory budget');
  });
});

/** Returns the code of functions with 2.6 KiB each. */
function queue(count: number): string {
  const step =
    "  if args[1] == 'a' then total = total + tonumber(redis.call('HGET', keys[1], 'field') or '1') end\n";
  const body = `function(keys, args) local total = 0\n${step.repeat(26)} return total end`;
  return Array.from({ length: count }, (_, index) => `redis.register_function('f${index}', ${body})\n`).join(
    '',
  );
}

describe('a library', () => {
  it('of 360 KiB is loaded and called within a budget of 50 MiB', () => {
    const caller = new ScriptCaller();
    setScriptMemory(caller.store.state, 50 * 2 ** 20);
    assert.ok(queue(139).length > 360 * 1024);
    assert.equal(typeof caller.loadLibrary(queue(139)), 'string');
    clearCompiledLibraries();
    assert.equal(caller.call('FCALL f138 1 job a'), 26);
  });

  it('has the limits of version 7 in its log, whatever the cache holds', () => {
    const caller = new ScriptCaller();
    const script = `local a ${'a=a '.repeat(6000)} return 1`;
    assert.equal(caller.run(script), 1);
    assert.equal(typeof caller.loadLibrary(queue(60)), 'string');
    caller.store.state.agreedVersion = 7;
    assertError(caller.run(script), /the script is too large: compiling/);
    assertError(caller.loadLibrary(queue(60)), /the library is too large: compiling/);
    assertError(caller.loadLibrary(queue(139)), /the limit is 262144/);
    assertError(caller.loadLibrary(queue(250)), /4096 functions and 524288 bytes/);
  });

  it('is refused if its descriptions take too much space', () => {
    const code = `local text = '\\1' for i = 1, 21 do text = text .. text end
      redis.register_function{function_name = 'f', callback = function() end, description = text}`;
    assertError(new ScriptCaller().loadLibrary(code), /with its descriptions/);
  });

  it('is refused as a whole when it has too many functions or does not end', () => {
    const caller = new ScriptCaller();
    const register = "redis.register_function('f' .. i, function() end)";
    assertError(caller.loadLibrary(`for i = 0, ${FUNCTIONS_MAX} do ${register} end`), /too large/);
    assertError(caller.loadLibrary(`local i = 0 ${register} while true do end`), /budget/);
    assertError(caller.call('FCALL f0 0'), /not found/);
  });
});
