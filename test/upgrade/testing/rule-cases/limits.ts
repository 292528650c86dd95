/** Transactions, scripts and commands on collections that reach a limit. */
import assert from 'node:assert/strict';
import {
  asUser,
  beginWait,
  commandsIn,
  configure,
  growth,
  multi,
  once,
  script,
  setUser,
  txn,
  type Words,
} from '../log-commands.ts';
import { CALL } from '../logs.arbitrary.ts';
import type { StateMachines } from '../state-machines.ts';
import {
  assertChange,
  assertSome,
  inEachUnit,
  range,
  type RuleCase,
  scored,
  SMALL_BUDGETS,
  wrapped,
} from './rule-case.ts';

function transactionsCutShort(machines: StateMachines): void {
  if (machines.version >= 4) machines.apply(...SMALL_BUDGETS);
  const tooLong = machines.version < 4 ? /takes too long/ : /transaction was rolled back/;
  const replace = multi(['DEL', 'a'], ['ZADD', 'b', ...scored(20_000)], ['RENAME', 'b', 'a']);
  for (const command of [replace, once(1, replace), asUser('wide', replace)]) {
    assertSome(machines.apply(['SET', 'a', 'live'], ['DEL', 'b'], command), tooLong);
  }
  const jobs = range(6000).flatMap((id) => [
    ['HSET', `job:${id}`, ...scored(12)],
    ['RPUSH', 'queue', id],
  ]);
  // From version 4 on, the work limit grows with the arguments.
  assertChange(machines, [multi(...jobs)], 4, tooLong, /^\[12,1,/);
  machines.apply(['SET', 'long', 'x'.repeat(4 << 20)]);
  assertSome(machines.apply(multi(...range(40).map(() => ['COPY', 'long', 'copy', 'REPLACE']))), tooLong);
  machines.apply(
    txn(
      'long',
      range(6).map(() => ['kv.get', 'long']),
      [],
    ),
  );
  assertSome(
    machines.apply(multi(['PXKV.STOPONERROR'], ['INCR', 'c'], ['INCR', 'queue'], ['INCR', 'c'])),
    /earlier command/,
  );
  const scripts = range(3).map((id) => script(`return ${id} --${'x'.repeat(200_000)}`));
  assertSome(machines.apply(multi(...scripts)), /different scripts/);
}

function quotaAndFullDisk(machines: StateMachines): void {
  const value = 'x'.repeat(3000);
  const sets = ['a', 'b', 'c'].map((key) => ['SET', key, value]);
  const fill = script("for _, key in ipairs{'a', 'b', 'c'} do redis.call('SET', key, ARGV[1]) end", value);
  const puts = txn(
    'none',
    [],
    ['a', 'b', 'c'].map((key) => ['kv.put', key, value, '', '', '']),
  );
  const units = [multi(...sets), multi(['DEL', 'a'], ...sets), multi(fill, fill), fill, puts];
  let sequence = 0;
  for (const [bounds, refusal] of [
    [growth(5000), /OOM/],
    [growth(1), /OOM/],
    [growth(0, true), /disk/],
  ] as const) {
    const replies = units.flatMap((unit) =>
      [unit, once((sequence += 1), unit), asUser('wide', once((sequence += 1), unit))].flatMap((command) =>
        machines.apply(['FLUSHALL'], bounds, command, ['DBSIZE'], fill),
      ),
    );
    assertSome(replies, refusal);
    machines.restart();
  }
}

const WRITES = "redis.call('SET', 'a', 'undone') redis.call('RPUSH', 'b', 'undone')";
const OUT_OF_MEMORY = script(
  `${WRITES} local t, s = {}, ('x'):rep(2^20) while true do t[#t + 1] = s:rep(8) end`,
);
const ENDLESS = [
  '',
  't[#t + 1] = {}',
  't[#t + 1] = i',
  "t['key' .. i] = i",
  't[i] = function() return i end',
  "t[i] = ('x'):rep(1000) .. i",
  "local garbage = ('x'):rep(5000)",
  "t[1] = (t[1] or 'x') .. (t[1] or 'x')",
  't[i] = cjson.decode(\'[[],[],{"a":[1,2,3]}]\')',
  't[i] = cmsgpack.pack(t)',
  "t[i] = table.concat(t, ',')",
  "t[i] = ('ab'):rep(500):gsub('a', 'xyz')",
  "t[i] = loadstring('return ' .. i)",
  't[i] = coroutine and coroutine.create(function() end)',
  "pcall(string.rep, 'x', 2^20)",
  "redis.call('SET', 'key' .. i, ('x'):rep(20000))",
  "redis.call('SETRANGE', 'key', 50000, i)",
  "redis.call('ZADD', 'set', i, i)",
  "t[i] = redis.call('LRANGE', 'b', 0, -1) redis.call('RPUSH', 'b', ('x'):rep(1000))",
  "redis.call('FLUSHALL') redis.call('HSET', 'key', i, i)",
].map((body) => script(`${WRITES} local t = {} for i = 1, math.huge do ${body} end`));

function scriptsOutOfBudget(machines: StateMachines): void {
  if (machines.version >= 4) machines.apply(...SMALL_BUDGETS);
  assertChange(
    machines,
    [script(`${WRITES} while true do end`)],
    4,
    /budget of 40000000 steps/,
    /budget of 1000000 steps/,
  );
  for (const command of wrapped(OUT_OF_MEMORY, 1))
    assertChange(machines, [command], 4, /budget of 268435456 bytes/, /budget of 16777216 bytes/);
  // 200 MiB are within the budget of version 3.
  assertChange(
    machines,
    [script("local t, s = {}, ('x'):rep(2^20) for i = 1, 25 do t[i] = s:rep(8) end return #t")],
    4,
    /^25$/,
    /budget of 16777216 bytes/,
  );
  // Version 4 throttles scripts only if the budget is above its minimum.
  if (machines.version >= 4) machines.apply(configure('work-budget 4000000'));
  // Each such script leaves less to those behind it in the batch. The work counted shows at which step each
  // stops.
  const endless = ENDLESS.flatMap((command, index) => wrapped(command, 10 + 2 * index));
  const replies = machines.apply(OUT_OF_MEMORY, OUT_OF_MEMORY, OUT_OF_MEMORY, ...endless, script('return 1'));
  assertSome(replies, /BUSY/);
  assertSome(
    machines.apply(multi(OUT_OF_MEMORY, ['INCR', 'c'], OUT_OF_MEMORY, script('return 1'))),
    machines.version < 4 ? /BUSY|too long/ : /transaction was rolled back/,
  );
}

function costLimits(machines: StateMachines): void {
  machines.apply(
    ['ZADD', 'a', ...scored(40_000)],
    ['RPUSH', 'list', ...range(70_000)],
    ['SADD', 'set', ...range(40_000)],
  );
  machines.apply(['SET', 'text', 'ab'.repeat(6000)], ['SETRANGE', 'long', String((8 << 20) - 1), 'x']);
  if (machines.version >= 4) machines.apply(...SMALL_BUDGETS);
  const commands: Words[] = [
    ['ZUNIONSTORE', 'b', '2', 'a', 'set'],
    ['ZUNIONSTORE', 'b', '40', ...range(40).map(() => 'a')],
    ['ZRANGESTORE', 'b', 'a', '0', '-1'],
    ['SUNIONSTORE', 'b', 'set', 'set'],
    ['COPY', 'a', 'b', 'REPLACE'],
    ['SORT', 'list', 'STORE', 'b'],
    ['LCS', 'text', 'text'],
    ['SRANDMEMBER', 'set', '-1000001'],
    ['BITOP', 'OR', 'b', ...range(5).map(() => 'long')],
    ['PFMERGE', 'b', ...range(600).map((id) => `counter:${id}`)],
    ['APPEND', 'long', 'x'],
    ['SET', 'k'.repeat(70_000), 'x'],
  ];
  const replies = commands.flatMap((command) => machines.apply(...inEachUnit(command)));
  assertSome(replies, machines.version < 4 ? /too (?:long|much|costly)|cost/ : /exceeds the budget/);
  assertChange(machines, [['DEL', ...range(262_145)]], 4, /too many keys/, /^0$/);
  machines.apply(['LMPOP', '262145', ...range(262_145), 'LEFT']);
}

function countLimits(machines: StateMachines): void {
  const assertLifted = (text: string): void => {
    const [reply = ''] = machines.apply(text.split(' '), ['FLUSHALL']);
    assert.equal(reply.includes('"ErrorReply"'), machines.version < 4, `${text}: ${reply.slice(0, 200)}`);
  };
  machines.apply(['RPUSH', 'a', ...range(262_145)], ['DUMP', 'a']);
  assertLifted('LPOP a 262145');
  machines.apply(['MSET', ...scored(54_000)]);
  assertLifted('KEYS *x');
  machines.apply(
    ...range(11).map(() => script("for i = 1, 3000 do redis.call('XADD', 'a', '*', 'f', 'v') end")),
    ['XGROUP', 'CREATE', 'a', 'g', '0'],
  );
  const read = 'XREADGROUP GROUP g consumer STREAMS a >'.split(' ');
  assertChange(machines, [read, ['XPENDING', 'a', 'g']], 4, /^\[\[2000,/, /^\[\[33000,/);
  machines.apply(...range(16).map(() => read), 'XPENDING a g IDLE 5000 - + 1 consumer'.split(' '));
  machines.apply(['XRANGE', 'a', '-', '+']);
  assertLifted('XREAD STREAMS a 0');
}

function drainingWhenFull(machines: StateMachines): void {
  machines.apply(['RPUSH', 'a', ...range(20)], ['SET', 'lock', 'me'], growth(1));
  for (const command of commandsIn('LMOVE a b LEFT RIGHT, RPOPLPUSH a b').flatMap((move) => inEachUnit(move)))
    assertChange(machines, [command], 4, /OOM/, /"\d+"/);
  assertChange(machines, [script(CALL, 'SET', 'lock', 'me', 'PX', '5000')], 4, /OOM/, /OK/);
  assertSome(machines.apply(script(CALL, 'SET', 'lock', 'you', 'PX', '5000')), /OOM/);
  machines.apply(growth(0, true), ...inEachUnit(['RPOPLPUSH', 'a', 'b']));
}

function exemptClusters(machines: StateMachines): void {
  const tables = script('local t = {} for i = 1, 70000 do t[i] = {} end return #t');
  const garbage = script("for i = 1, 40 do local s = ('x'):rep(2^20) end return 1");
  machines.apply(['kv.scriptmemory', String(16 << 20)], ['SET', 'a', 'x'.repeat(2000)]);
  for (const isEnforced of ['0', '1']) {
    const replies = machines.apply(['kv.safequota', '1000', isEnforced], ['SET', 'b', 'x'], garbage, tables);
    assert.match(replies[1] ?? '', isEnforced === '1' ? /OOM/ : /OK/);
  }
}

function ceilings(machines: StateMachines): void {
  machines.apply(...commandsIn('XGROUP CREATE s g 0 MKSTREAM, XADD s 1 f v, XADD s 2 f v, RPUSH a x y'));
  machines.apply(['SET', 'filler', 'x'.repeat(1_100_000)], ['kv.safequota', '1000000', '1']);
  assertChange(machines, [['RPOPLPUSH', 'a', 'b']], 5, /OOM/, /"y"/);
  machines.apply(['kv.safequota', '1000', '1']);
  const add = script("redis.call('DEL', 'none') redis.call('APPEND', 'text', 'x') return 'added'");
  for (const command of [add, multi(add), once(1, add)]) assertChange(machines, [command], 5, /added/, /OOM/);
  for (const command of commandsIn(
    'XREADGROUP GROUP g c COUNT 1 STREAMS s >, XCLAIM s g d 0 2 FORCE, XAUTOCLAIM s g e 0 0',
  ))
    assertChange(machines, [command], 5, /\d-0/, /OOM/);
  const rules = range(25)
    .map((id) => `~${id}`.padEnd(2000, 'x'))
    .join(' ');
  for (const id of range(12))
    machines.apply(
      ['kv.script.load', 'LOAD', `--${id}${rules}`],
      script(`-- ${id}${rules}`),
      setUser(`u${id}`, rules),
    );
}

function limitsOfOtherState(machines: StateMachines): void {
  const loads = range(10_001).map((id) => ['kv.script.load', 'LOAD', `return ${id}`]);
  machines.apply(...loads.slice(1));
  assertChange(machines, loads.slice(0, 1), 5, /too many scripts/, /[\da-f]{40}/);
  machines.apply(['kv.scriptmemory', '10000']);
  assertChange(machines, [beginWait('1', ['BLPOP', ...range(100), '0'])], 5, /WAITING/, /OOM/);
  machines.apply(...range(20).map((id) => ['kv.session.open', id.padStart(16, '0')]));
  assertChange(machines, [once(1, ['SET', 'a', 'x'])], 5, /OK/, /NOSESSION/);
}

function longestStrings(machines: StateMachines): void {
  const commands = commandsIn(
    'SETBIT a 2147483648 1, BITFIELD a SET u8 2147483648 1, SETRANGE a 268435456 x',
  );
  for (const command of commands.flatMap((each) => inEachUnit(each)))
    assertChange(machines, [command], 5, /bit offset|maximum allowed size/, /memory budget/);
}

export const LIMIT_CASES: readonly RuleCase[] = [
  { name: 'transactions that reach a limit', since: 3, run: transactionsCutShort },
  { name: 'transactions and scripts that meet the quota or a full disk', since: 3, run: quotaAndFullDisk },
  { name: 'scripts that run out of steps or memory', since: 3, run: scriptsOutOfBudget },
  { name: 'commands over their cost limits', since: 3, run: costLimits },
  { name: 'commands that return many elements', since: 3, run: countLimits },
  { name: 'queues and locks over the quota', since: 3, run: drainingWhenFull },
  { name: 'clusters that are exempt from the memory budget', since: 4, run: exemptClusters },
  { name: 'writes far above the safe quota', since: 4, run: ceilings },
  { name: 'many loaded scripts, blocked clients and sessions', since: 4, run: limitsOfOtherState },
  { name: 'strings that are extended beyond 256 MiB', since: 3, run: longestStrings },
];
