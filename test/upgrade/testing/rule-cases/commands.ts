/** Unusual commands, options and values. */
import assert from 'node:assert/strict';
import { asUser, commandsIn, configure, multi, once, script, setUser, type Words } from '../log-commands.ts';
import { CALL, CHECK, PCALL } from '../logs.arbitrary.ts';
import type { StateMachines } from '../state-machines.ts';
import { assertChange, assertSome, inEachUnit, range, type RuleCase, scored, wrapped } from './rule-case.ts';

function overwrittenCounters(machines: StateMachines): void {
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
  assertSome(replies, machines.version < 4 ? /Infinity/ : /9223372036854775807/);
  machines.apply(['DEL', 'a'], ['PFADD', 'a', ...range(5000)], ['SETRANGE', 'a', '16', damages[1][1]]);
  machines.apply(once(1, multi(['PFCOUNT', 'a'])), once(1, multi(['PFCOUNT', 'a'])));
}

function newerStringOptions(machines: StateMachines): void {
  machines.apply(['SET', 'a', 'x'], ['SET', 'b', 'y'], setUser('changing', 'reset on nopass +@all %W~*'));
  const commands = ['SET a y IFEQ x', 'SET a y GET IFNE z', 'BITOP DIFF c a b', 'BITOP ONE c a'];
  for (const command of commands.map((text) => text.split(' '))) {
    const uses = [command, multi(command), script(PCALL, ...command), script(CHECK, ...command)];
    assertChange(
      machines,
      [...uses, ...uses.map((use) => asUser('changing', use))],
      4,
      /syntax error/,
      /OK|^"y"$|^1$/,
    );
  }
}

function dumpsAndRestores(machines: StateMachines): void {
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
}

const RARE_COMMANDS = `EXISTS a b c, RENAME a b, RENAMENX a c, PEXPIRETIME a, PERSIST a, ZMPOP 1 b MIN COUNT 2, MOVE a 1,
  GEORADIUS_RO b 0 0 20000 km ASC, PUBLISH a x, SPUBLISH a x, kv.watch a b, kv.list a a 10 values, kv.function.list LIST,
  kv.function.stats STATS, kv.function.delete DELETE library`;

function rareCommands(machines: StateMachines): void {
  for (const [index, rare] of commandsIn(RARE_COMMANDS).entries()) {
    for (const command of wrapped(rare, 1 + 2 * index)) {
      machines.apply(['FLUSHALL'], ['SET', 'a', 'x', 'PX', '5000'], ['ZADD', 'b', ...scored(3)], command);
    }
  }
  machines.apply(['kv.list', '', '', '10', 'records'], ['PFSELFTEST'], ['kv.user.manage', 'narrow', '']);
}

/**
 * Payloads of RDB version 10: the string "bar", and an empty list of libraries. Each ends with its CRC-64.
 */
const REDIS_STRING = Buffer.from('00036261720a00e6be4960ee66fd17', 'hex').toString('latin1');
const REDIS_LIBRARIES = Buffer.from('0a005d9b5c400f7fa2da', 'hex').toString('latin1');

function redisPayloads(machines: StateMachines): void {
  assertChange(machines, [['RESTORE', 'a', '0', REDIS_STRING]], 4, /payload/, /OK/);
  assertChange(machines, [['kv.function.restore', 'RESTORE', REDIS_LIBRARIES]], 4, /payload/, /OK/);
}

function scriptEnvironment(machines: StateMachines): void {
  for (const name of ['server', 'os']) {
    assertChange(machines, [script(`return type(${name})`)], 4, /nonexistent global/, /table/);
    const library = `#!lua name=${name}\nredis.register_function('${name}', function() return type(${name}) end)`;
    machines.apply(['kv.function.load', 'LOAD', library], ['FCALL', name, '0']);
  }
  machines.apply(
    script('return redis.SERVER_NAME'),
    [
      'kv.function.load',
      'LOAD',
      "#!lua name=newer\nserver.register_function('newer', function() return 1 end)",
    ],
    script("return redis.pcall('SET', 'long', ('x'):rep(2^23 + 1))"),
    ['RPUSH', 'a', 'x'],
  );
  if (machines.version >= 4) machines.apply(['kv.subscribers', 'channel', 'a', '2', 'pattern', '*', '1']);
  assertChange(machines, [script(CALL, 'PUBLISH', 'a', 'x')], 4, /^0$/, /^3$/);
  const commands =
    commandsIn(`MEMORY USAGE a, MEMORY PURGE, MEMORY DOCTOR, CLUSTER KEYSLOT a, PUBSUB NUMSUB a, PUBSUB CHANNELS,
    PUBSUB NUMPAT, SELECT 0, SELECT 1, PING, ECHO x, INFO, WAIT 0 0, BLPOP a 0, XREAD BLOCK 0 STREAMS b $, OBJECT NONSENSE a`);
  for (const command of commands)
    machines.apply(
      script(PCALL, ...command),
      script(CHECK, ...command),
      asUser('narrow', script(PCALL, ...command)),
    );
}

function additionsOfRedis74(machines: StateMachines): void {
  const fields =
    "local all = {} for name, value in pairs(redis) do all[#all + 1] = name .. ' ' .. type(value) end";
  machines.apply(
    script(`${fields} return all`),
    ['XADD', 'last', '1', 'f', 'v'],
    ['XGROUP', 'CREATE', 'last', 'g', '0'],
  );
  for (const text of ['redis.REDIS_VERSION', "redis.call('INFO')"])
    assertChange(machines, [script(`return ${text}`)], 6, /7\.2\.0/, /7\.4\.0/);
  assertChange(machines, [script('return redis.REDIS_VERSION_NUM')], 6, /^459264$/, /^459776$/);
  assertChange(machines, inEachUnit(['XREAD', 'STREAMS', 'last', '+']), 6, /Invalid stream ID/, /1-0/);
  const groupRead = ['XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 'last', '+'] as const;
  assertChange(machines, inEachUnit(groupRead), 6, /Invalid stream ID/, /meaningless/);
}

function usersAndSettings(machines: StateMachines): void {
  machines.apply(setUser('changing', 'reset on nopass ~* +@all -xgroup'));
  for (const command of inEachUnit(['XGROUP', 'NONSENSE', 'a'])) machines.apply(asUser('changing', command));
  assertChange(machines, [setUser('changing', 'db=1')], 4, /Error/, /OK/);
  machines.apply(asUser('changing', ['SET', 'a', 'x']));
  for (const setting of [
    'timeout 5',
    'databases 2',
    'work-budget 2000000',
    'enforce-memory-budget yes',
    'maxmemory 1',
  ])
    machines.apply(configure(setting), ['SET', 'a', 'x']);
}

function longElements(machines: StateMachines): void {
  const commands =
    commandsIn(`RPUSH list a * b *, LPOS list b, LINSERT list BEFORE b c, LREM list 1 *, LRANGE list 0 -1,
    HSET hash f * * v, HSTRLEN hash f, HEXISTS hash f, HKEYS hash, HSETNX hash f x, HINCRBY hash f 1, HRANDFIELD hash -3,
    HSCAN hash 0 NOVALUES, SADD set *, SRANDMEMBER set -3, ZADD zset 1 *, XADD stream 1 f *`);
  for (const bytes of [4000, 5000, 200_000]) {
    machines.apply(['FLUSHALL']);
    for (const command of commands)
      machines.apply(...inEachUnit(command.map((word) => (word === '*' ? 'x'.repeat(bytes) : word))));
    machines.apply(['kv.elements', 'list', '', '5']);
    machines.restart();
  }
}

export const COMMAND_CASES: readonly RuleCase[] = [
  { name: 'HyperLogLogs whose bytes were overwritten', since: 3, run: overwrittenCounters },
  { name: 'the options of SET and BITOP that version 4 added', since: 3, run: newerStringOptions },
  { name: 'commands that the random logs seldom reach', since: 3, run: rareCommands },
  { name: 'DUMP and RESTORE', since: 3, run: dumpsAndRestores },
  { name: 'payloads of Redis', since: 3, run: redisPayloads },
  { name: 'the variables and commands that scripts can use', since: 3, run: scriptEnvironment },
  { name: 'the version and the stream ID of Redis 7.4', since: 3, run: additionsOfRedis74 },
  { name: 'ACL rules and settings', since: 3, run: usersAndSettings },
  { name: 'long elements of collections', since: 3, run: longElements },
];
