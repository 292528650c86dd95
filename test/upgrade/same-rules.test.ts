/**
 * A cluster version is closed once it is released: today's state machine must apply its log exactly as the
 * release does, or a mixed cluster diverges and a replay changes the data. If this test fails, make the
 * change depend on the newest version (`SINCE`).
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, describe, test } from 'node:test';
import * as fc from 'fast-check';
import { SCRIPTS } from '../redis/lua/scripts.arbitrary.ts';
import { releaseNamed, sourcesMissing, writePrograms } from '../testing/releases.ts';
import {
  asUser,
  growth,
  isKnown,
  multi,
  once,
  script,
  setUser,
  txn,
  type Words,
} from './testing/log-commands.ts';
import {
  CALL,
  CHECK,
  LOG_FAMILIES,
  logCommands,
  numbered,
  PCALL,
  PREPARATION,
} from './testing/logs.arbitrary.ts';
import { loadSources, type Sources, StateMachines } from './testing/state-machines.ts';
import { COMMANDS } from '../../node/src/kv/commands/client-commands.ts';

const release = releaseNamed('0.2.0');
/** `PAXOSKV_TEST_RUNS` asks for that many logs of each family, with new seeds. */
const RUNS = process.env['PAXOSKV_TEST_RUNS'];
const SEEDS = RUNS === undefined ? [1, 2] : fc.sample(fc.nat(), Number(RUNS));
const LOG_COMMANDS = 600;
const BATCH_COMMANDS = 5;

let released: Sources;
let present: Sources;

function prepared(): StateMachines {
  const machines = new StateMachines(released, present, release.version);
  machines.apply(...PREPARATION);
  return machines;
}

const range = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));
const scored = (count: number): string[] => range(count).flatMap((member) => [member, member]);

/** The command in each wrapper. Sequence numbers ascend from `sequence`. */
function wrapped(command: Words, sequence: number): Words[] {
  const inMulti = multi(['INCR', 'c'], command, ['INCR', 'c']);
  return [
    command,
    inMulti,
    once(sequence, command),
    asUser('wide', command),
    asUser('wide', once(sequence + 1, inMulti)),
  ];
}

/** The release's replies show that the case has reached the limit that it is about. */
function assertSome(replies: readonly string[], pattern: RegExp): void {
  assert.ok(
    replies.some((reply) => pattern.test(reply)),
    `no reply matches ${pattern}: ${replies.join('\n').slice(0, 2000)}`,
  );
}

function randomLogs(family: (typeof LOG_FAMILIES)[string], seed: number): void {
  const machines = prepared();
  machines.apply(...(family.prepare?.([]) ?? []));
  const commands = numbered(
    fc.sample(logCommands(family.requests), { seed, numRuns: LOG_COMMANDS, unbiased: true }),
  );
  for (let at = 0; at < commands.length; at += BATCH_COMMANDS) {
    machines.wait(at % 35);
    machines.apply(...commands.slice(at, at + BATCH_COMMANDS));
    if (at % 200 === 0) machines.restart();
    // Random commands leave the keys with other types, and the quota used up.
    if (at % 60 === 0) machines.apply(growth(0), ['FLUSHALL'], ...(family.prepare?.([]) ?? []));
  }
  machines.restart();
}

function transactionsCutShort(): void {
  const machines = prepared();
  const replace = multi(['DEL', 'a'], ['ZADD', 'b', ...scored(20_000)], ['RENAME', 'b', 'a']);
  for (const command of [replace, once(1, replace), asUser('wide', replace)]) {
    assertSome(machines.apply(['SET', 'a', 'live'], ['DEL', 'b'], command), /takes too long/);
  }
  const jobs = range(6000).flatMap((id) => [
    ['HSET', `job:${id}`, ...scored(12)],
    ['RPUSH', 'queue', id],
  ]);
  assertSome(machines.apply(multi(...jobs)), /takes too long/);
  machines.apply(['SET', 'long', 'x'.repeat(4 << 20)]);
  assertSome(
    machines.apply(multi(...range(40).map(() => ['COPY', 'long', 'copy', 'REPLACE']))),
    /takes too long/,
  );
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
  machines.restart();
}

function quotaAndFullDisk(): void {
  const machines = prepared();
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
        machines.apply(['FLUSHALL'], bounds, command, ['DBSIZE']),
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

function scriptsOutOfBudget(): void {
  const machines = prepared();
  assertSome(machines.apply(script(`${WRITES} while true do end`)), /budget of 40000000 steps/);
  for (const command of wrapped(OUT_OF_MEMORY, 1))
    assertSome(machines.apply(command), /budget of 268435456 bytes/);
  // 200 MiB are within the budget of this version.
  assert.deepEqual(
    machines.apply(script("local t, s = {}, ('x'):rep(2^20) for i = 1, 25 do t[i] = s:rep(8) end return #t")),
    ['25'],
  );
  // Each such script leaves less to those behind it in the batch. The work counted shows at which step each
  // stops.
  const endless = ENDLESS.flatMap((command, index) => wrapped(command, 10 + 2 * index));
  const replies = machines.apply(OUT_OF_MEMORY, OUT_OF_MEMORY, OUT_OF_MEMORY, ...endless, script('return 1'));
  assertSome(replies, /BUSY/);
  assertSome(
    machines.apply(multi(OUT_OF_MEMORY, ['INCR', 'c'], OUT_OF_MEMORY, script('return 1'))),
    /BUSY|too long/,
  );
  machines.restart();
}

function costLimits(): void {
  const machines = prepared();
  machines.apply(
    ['ZADD', 'a', ...scored(40_000)],
    ['RPUSH', 'list', ...range(70_000)],
    ['SADD', 'set', ...range(40_000)],
  );
  machines.apply(['SET', 'text', 'ab'.repeat(6000)], ['SETRANGE', 'long', String((8 << 20) - 1), 'x']);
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
  const replies = commands.flatMap((command) =>
    machines.apply(command, multi(command), script(PCALL, ...command)),
  );
  assertSome(replies, /too (?:long|much|costly)|cost/);
  assertSome(machines.apply(['DEL', ...range(262_145)]), /too many keys/);
  machines.restart();
}

function overwrittenCounters(): void {
  const machines = prepared();
  const damages = [
    [16, '\xff'.repeat(12_288)],
    [16, '\xf3\x3c\xcf'.repeat(4096)],
    [8, '\xff'.repeat(7) + '\x7f'],
    [4, '\x02'],
    [17, '\x7f\xff'],
    [0, 'x'],
  ] as const;
  const uses = [
    ['PFCOUNT', 'a'],
    ['PFCOUNT', 'a', 'b'],
    ['PFDEBUG', 'DECODE', 'a'],
    ['PFMERGE', 'b', 'a'],
    ['PFCOUNT', 'b'],
    ['PFADD', 'a', 'new'],
  ];
  const replies = [3, 5000].flatMap((count) =>
    damages.flatMap(([offset, bytes]) => {
      machines.apply(
        ['DEL', 'a', 'b'],
        ['PFADD', 'a', ...range(count)],
        ['SETRANGE', 'a', String(offset), bytes],
      );
      return uses.flatMap((use) =>
        machines.apply(
          use,
          script(PCALL, ...use),
          script(`return tostring((redis.call(unpack(ARGV))))`, ...use),
        ),
      );
    }),
  );
  assertSome(replies, /Infinity/);
  machines.apply(['DEL', 'a'], ['PFADD', 'a', ...range(5000)], ['SETRANGE', 'a', '16', damages[1][1]]);
  machines.apply(once(1, multi(['PFCOUNT', 'a'])), once(1, multi(['PFCOUNT', 'a'])));
  machines.restart();
}

function newerStringOptions(): void {
  const machines = prepared();
  machines.apply(['SET', 'a', 'x'], ['SET', 'b', 'y'], setUser('changing', 'reset on nopass +@all %W~*'));
  const commands = ['SET a y IFEQ x', 'SET a y GET IFNE z', 'BITOP DIFF c a b', 'BITOP ONE c a'];
  for (const command of commands.map((text) => text.split(' '))) {
    const uses = [command, multi(command), script(PCALL, ...command), script(CHECK, ...command)];
    assertSome(machines.apply(...uses, ...uses.map((use) => asUser('changing', use))), /syntax error/);
  }
  machines.restart();
}

function newerNames(): void {
  const machines = prepared();
  const names = new Set(['DELIFEQ', ...COMMANDS.map(({ name }) => name).filter((name) => !isKnown([name]))]);
  // A cache that a cluster of the newest version has filled must not leak into this one.
  const newest = new StateMachines(present, present, release.version + 1);
  for (const name of [...names].flatMap((each) => [each, each.toLowerCase()])) {
    newest.apply(script(PCALL, name, 'a', 'x'), setUser('changing', `+${name}`));
    const callers = [
      script(CALL),
      script(PCALL),
      script(CHECK),
      ['FCALL', 'call', '0'],
      ['FCALL', 'pcall', '0'],
    ];
    const calls = callers.flatMap((caller) => [
      [...caller, name, 'a', 'x'],
      [...caller, name],
    ]);
    const replies = machines.apply(
      ['SET', 'a', 'x'],
      ...calls,
      ...calls.map((call) => asUser('narrow', call)),
      multi(...calls),
    );
    assertSome(replies, /Unknown Redis command/);
    machines.apply(
      ...[`+${name}`, `-${name}`, `(+${name})`, `+${name}|x`].map((rule) => setUser('changing', rule)),
    );
  }
  machines.restart();
}

function dumpsAndRestores(): void {
  const machines = prepared();
  const payloadOf = (command: Words): string =>
    (JSON.parse(machines.apply(command)[0] ?? '') as string[])[0] ?? '';
  for (const count of [3, 2000]) {
    for (const fill of [
      ['SET', 'a', 'x'.repeat(count)],
      ...['RPUSH', 'SADD', 'HSET', 'ZADD'].map((name) => [name, 'a', ...scored(count)]),
      ['XADD', 'a', '*', ...scored(count)],
    ]) {
      machines.apply(['DEL', 'a'], fill);
      assert.deepEqual(machines.apply(['RESTORE', 'b', '0', payloadOf(['DUMP', 'a']), 'REPLACE']), [
        '["Status","OK"]',
      ]);
    }
  }
  const libraries = payloadOf(['kv.function.dump', 'DUMP']);
  machines.apply(
    ...['APPEND', 'REPLACE', 'FLUSH'].map((policy) => ['kv.function.restore', 'RESTORE', libraries, policy]),
  );
  machines.restart();
}

const RARE_COMMANDS = `EXISTS a b c, RENAME a b, RENAMENX a c, PEXPIRETIME a, PERSIST a, ZMPOP 1 b MIN COUNT 2, MOVE a 1,
  GEORADIUS_RO b 0 0 20000 km ASC, PUBLISH a x, SPUBLISH a x, kv.watch a b, kv.list a a 10 values, kv.function.list LIST,
  kv.function.stats STATS, kv.function.delete DELETE library`;

function rareCommands(): void {
  const machines = prepared();
  for (const [index, text] of RARE_COMMANDS.split(/,\s+/).entries()) {
    for (const command of wrapped(text.split(' '), 1 + 2 * index)) {
      machines.apply(['FLUSHALL'], ['SET', 'a', 'x', 'PX', '5000'], ['ZADD', 'b', ...scored(3)], command);
    }
  }
  machines.apply(['PFSELFTEST'], ['kv.user.manage', 'narrow', '']);
  machines.restart();
}

function luaPrograms(): void {
  const machines = prepared();
  for (const programs of Object.values(SCRIPTS)) {
    for (const text of fc.sample(programs, { seed: SEEDS[0] ?? 1, numRuns: 60 }))
      machines.apply(script(text));
  }
  machines.restart();
}

describe(
  `at version ${release.version}, a log is applied as by release ${release.name}`,
  { skip: sourcesMissing(release) },
  () => {
    let folder = '';
    before(async () => {
      folder = mkdtempSync(path.join(tmpdir(), 'paxoskv-rules-'));
      writePrograms(release, folder);
      released = await loadSources(folder);
      present = await loadSources(path.join(import.meta.dirname, '../..'));
    });
    after(() => rmSync(folder, { recursive: true, force: true }));

    for (const [name, family] of Object.entries(LOG_FAMILIES)) {
      for (const seed of SEEDS)
        test(`random commands on ${name}, seed ${seed}`, () => randomLogs(family, seed));
    }
    test('transactions that are cut short', transactionsCutShort);
    test('transactions and scripts that meet the quota or a full disk', quotaAndFullDisk);
    test('scripts that run out of steps or memory', scriptsOutOfBudget);
    test('commands over their cost limits', costLimits);
    test('HyperLogLogs whose bytes were overwritten', overwrittenCounters);
    test('options of SET and BITOP that only later versions know', newerStringOptions);
    test('names that only later versions know', newerNames);
    test('commands that the random logs seldom reach', rareCommands);
    test('DUMP and RESTORE', dumpsAndRestores);
    test('random Lua programs', luaPrograms);
  },
);
