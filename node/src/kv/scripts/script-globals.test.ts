import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorReply, type Reply } from '../../../lib/redis/reply.ts';
import { restored, snapshotOf } from '../../storage/snapshot/format/testing/store-snapshots.ts';
import { FUNCTION_SUBCOMMANDS } from '../commands/scripting/functions.ts';
import { Caller } from '../testing/caller.ts';
import { LUA_CALLS, LUA_INPUTS, repeatedInLua } from '../testing/lua-work-cases.ts';

function callerOf(version: number): Caller {
  const caller = new Caller();
  caller.store.state.agreedVersion = version;
  return caller;
}

const run = (caller: Caller, text: string): Reply => caller.words('EVAL', text, '0');

const load = (caller: Caller, body: string): Reply =>
  caller.store.executor.execute(FUNCTION_SUBCOMMANDS.load.code, ['LOAD', `#!lua name=mine\n${body}`], caller);

const messageOf = (reply: Reply): string => (reply instanceof ErrorReply ? reply.message : 'no error');

const waiting = (seconds: number): Reply =>
  run(callerOf(4).setWorkBudget(1_000_000), `while os.clock() < ${seconds} do end return 1`);

describe('the variable server', () => {
  it('is the table redis, and names the server', () => {
    const text =
      "return {server == redis, server.call('ECHO', server.SERVER_NAME), type(server.VALKEY_VERSION)}";
    assert.deepEqual(run(callerOf(4), text), [1, 'paxoskv', 'nil']);
    assert.match(messageOf(run(callerOf(4), 'server.call = nil')), /readonly table/);
  });

  it('serves the body of a library and its functions', () => {
    const caller = callerOf(4);
    const body = `local name = server.SERVER_NAME
      server.register_function('f', function() return {server.call('ECHO', name), type(os.clock())} end)`;
    assert.equal(load(caller, body), 'mine');
    assert.deepEqual(caller.call('FCALL f 0'), ['paxoskv', 'number']);
  });

  it('appears with version 4, also for a script and a library that ran before', () => {
    const caller = callerOf(3);
    const names = "return {type(rawget(_G, 'server')), type(rawget(_G, 'os')), type(redis.SERVER_NAME)}";
    assert.match(messageOf(load(caller, 'local s = server')), /nonexistent global variable 'server'/);
    assert.equal(load(caller, `redis.register_function('f', function() ${names} end)`), 'mine');
    for (const [version, types] of [
      [3, ['nil', 'nil', 'nil']],
      [4, ['table', 'table', 'string']],
    ] as const) {
      caller.store.state.agreedVersion = version;
      assert.deepEqual([run(caller, names), caller.call('FCALL f 0')], [types, types]);
    }
  });
});

describe('the version of Redis', () => {
  it('becomes 7.4.0 with version 6, also for a script and a library that ran before', () => {
    const caller = callerOf(3);
    const body =
      "return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM, redis.call('INFO'):match('version:([%d.]+)')";
    const library = `local loaded = redis.REDIS_VERSION
      redis.register_function('f', function() ${body}, loaded} end)`;
    assert.equal(load(caller, library), 'mine');
    for (const version of [3, 4, 5, 6]) {
      caller.store.state.agreedVersion = version;
      const [text, number] = version < 6 ? ['7.2.0', 459_264] : ['7.4.0', 459_776];
      assert.deepEqual(run(caller, `${body}}`), [text, number, text]);
      assert.deepEqual(caller.call('FCALL f 0'), [text, number, text, text]);
    }
  });

  it('may keep a library from registering a function, whose call then fails', () => {
    const caller = callerOf(5);
    const body = "redis.register_function(redis.REDIS_VERSION == '7.2.0' and 'old' or 'new', function() end)";
    assert.equal(load(caller, body), 'mine');
    assert.equal(caller.call('FCALL old 0'), null);
    caller.store.state.agreedVersion = 6;
    assert.match(messageOf(caller.call('FCALL old 0')), /^ERR the library no longer registers this function/);
  });
});

describe('os.clock', () => {
  it('ends a loop that waits for it, at 100,000,000 steps to the second', () => {
    assert.equal(waiting(0.0099), 1);
    assert.match(messageOf(waiting(0.0101)), /ran out of its budget/);
  });

  it('does not depend on earlier runs, on the budget or on a restore', () => {
    const caller = callerOf(4);
    run(caller, "for i = 1, 3000 do redis.call('ZADD', 'z', i * 7919 % 3001, i) end");
    const text = "redis.call('ZRANGE', 'z', 100, 900) return ('%.17g'):format(os.clock())";
    const first = run(caller, text);
    assert.ok(Number(first) > 0);
    const copy = new Caller(restored(snapshotOf(caller.store)).store).setWorkBudget(5_000_000);
    assert.deepEqual([run(caller, text), run(copy, text)], [first, first]);
  });

  it('does not depend on what the libraries of Lua have done before', () => {
    const inputs = LUA_INPUTS.slice(0, 20).map((input) => input.slice(-100));
    for (const statement of LUA_CALLS) {
      const text = `pcall(function() ${repeatedInLua(statement, 1)} end) return ('%.17g'):format(os.clock())`;
      const [first, second] = [1, 2].map(() => callerOf(4).words('EVAL', text, '0', ...inputs));
      assert.ok(Number(first) > 0, statement);
      assert.equal(second, first, statement);
    }
  });

  it('is absent in the body of a library, which must do the same each time', () => {
    assert.match(messageOf(load(callerOf(4), 'os.clock()')), /nonexistent global variable 'os'/);
  });
});
