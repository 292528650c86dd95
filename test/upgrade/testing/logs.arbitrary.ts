/** Random commands of the log at version 3: every family of commands, alone and in each wrapper. */
import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { FAMILIES } from '../../testing/families/all-families.ts';
import {
  type Family,
  keyArbitrary as key,
  one,
  valueArbitrary as value,
  words,
} from '../../testing/families/family.ts';
import { dataRequestArbitrary } from '../../testing/requests.arbitrary.ts';
import {
  asUser,
  beginWait,
  growth,
  isKnown,
  multi,
  once,
  script,
  SESSION,
  setUser,
  txn,
  watching,
  type Words,
} from './log-commands.ts';

export const CALL = 'return redis.call(unpack(ARGV))';
export const PCALL = 'return {redis.pcall(unpack(ARGV))}';
export const CHECK = 'return redis.acl_check_cmd(unpack(ARGV))';
const CALL_SHA = createHash('sha1').update(CALL).digest('hex');
const LIBRARY = `#!lua name=library
redis.register_function('call', function(keys, args) return redis.call(unpack(args)) end)
redis.register_function('pcall', function(keys, args) return {redis.pcall(unpack(args))} end)
redis.register_function{function_name='read', flags={'no-writes'}, callback=function(keys, args) return redis.call(unpack(args)) end}`;

/** What the wrappers need. */
export const PREPARATION: readonly Words[] = [
  ['kv.session.open', SESSION],
  ['kv.script.load', 'LOAD', CALL],
  ['kv.function.load', 'LOAD', 'REPLACE', LIBRARY],
  setUser('wide', 'reset on nopass ~a ~b ~c &* +@all'),
  setUser('narrow', 'reset on nopass ~a %R~b +@read +@string +@scripting +pxkv.once (~c +@all)'),
];

const field = one('f', 'g', 'h');
const lifetime = one('1', '40', '900', '100000');
const end = one('LEFT', 'RIGHT');
const client = one('1', '2', '3', '4');
const user = one('wide', 'wide', 'narrow', 'narrow', 'changing', 'nobody');

const EXPIRING = fc.oneof(
  words('HSET', key, 'f', value, 'g', value, 'h', value),
  words('SET', key, value, 'PX', lifetime),
  words('PEXPIRE', key, lifetime),
  words(one('HEXPIRE', 'HPEXPIRE'), key, lifetime, 'FIELDS', '2', field, field),
  words(one('HEXPIREAT', 'HPEXPIREAT'), key, one('1', '1800000001', '1800000001000'), 'FIELDS', '1', field),
  words(one('HTTL', 'HPTTL', 'HEXPIRETIME', 'HPEXPIRETIME', 'HPERSIST'), key, 'FIELDS', '1', field),
);

/** The families leave these out, since their replies cannot be compared with those of Redis. */
const NOT_IN_FAMILIES = fc.oneof(
  words(one('RANDOMKEY', 'TIME')),
  words(one('DUMP', 'SPOP', 'SRANDMEMBER', 'ZRANDMEMBER', 'HRANDFIELD'), key),
  words(one('SPOP', 'SRANDMEMBER', 'ZRANDMEMBER', 'HRANDFIELD'), key, one('2', '-3')),
  words('XADD', key, '*', field, value),
  words(one('PUBLISH', 'SPUBLISH'), key, value),
  words('PXKV.STOPONERROR'),
);

const BLOCKING = fc.oneof(
  words(one('BLPOP', 'BRPOP', 'BZPOPMIN', 'BZPOPMAX'), key, key, '0'),
  words('BLMOVE', key, key, end, end, '0'),
  words('BRPOPLPUSH', key, key, '0'),
  words('BLMPOP', '0', '1', key, end, 'COUNT', '2'),
  words('BZMPOP', '0', '1', key, 'MIN'),
  words('XREADGROUP', 'GROUP', 'g', 'consumer', 'BLOCK', '0', 'STREAMS', key, '>'),
);

const WAITS = fc.oneof(
  fc.tuple(client, BLOCKING).map(([number, command]) => beginWait(number, command)),
  fc.tuple(client, user, BLOCKING).map(([number, name, command]) => beginWait(number, asUser(name, command))),
  { arbitrary: words('kv.wait.take', '7', client), weight: 3 },
  fc.oneof(words('kv.wait.end', '7', client), words('kv.wait.end.process', one('7', '8', '9'))),
);

const condition = one('', 'absent', 'exists', 'match');
const HTTP_OPERATION = fc.oneof(
  words('kv.put', key, value, condition, '3', one('', '50')),
  words('kv.delete', key, condition, '3'),
  words('kv.get', key),
);
const HTTP = fc.oneof(
  HTTP_OPERATION,
  fc
    .tuple(key, fc.array(HTTP_OPERATION, { maxLength: 4 }), fc.array(HTTP_OPERATION, { maxLength: 2 }))
    .map((parts) => txn(...parts)),
);

const RULES =
  '+@all -@write +@string -set +get allkeys ~a %W~b resetkeys on off nopass reset +object|encoding +nonsense +delifeq -delifeq (~d) &a'.split(
    ' ',
  );

const ADMINISTRATION = fc.oneof(
  fc
    .array(one(...RULES), { minLength: 1, maxLength: 4 })
    .map((rules) => setUser('changing', `on nopass ${rules.join(' ')}`)),
  fc.constantFrom(
    growth(0),
    growth(0),
    growth(0),
    growth(0),
    growth(1),
    growth(1500),
    growth(4000),
    growth(0, true),
  ),
  fc.constantFrom(...PREPARATION),
  words(
    'kv.config.set',
    'SET',
    one('stream-node-max-entries', 'notify-keyspace-events'),
    one('2', 'KEA', ''),
  ),
  fc.oneof(words(one('kv.memory.usage', 'kv.watch'), key), words('kv.elements', key, '', '5')),
  fc.constantFrom<Words>(
    ['kv.nop'],
    ['kv.list', '', '', '10', 'records'],
    ['kv.session.end', SESSION],
    ['kv.acl.deluser', 'DELUSER', 'changing'],
    ['kv.user.manage', 'changing', ''],
    ['kv.script.exists', 'EXISTS', CALL_SHA],
    ['kv.script.flush', 'FLUSH'],
    ['kv.function.delete', 'DELETE', 'library'],
    ['kv.function.flush', 'FLUSH'],
    ['kv.function.list', 'LIST', 'WITHCODE'],
    ['kv.function.stats', 'STATS'],
    ['kv.function.dump', 'DUMP'],
  ),
);

const SCRIPT_CALL = fc.constantFrom<Words>(
  script(CALL),
  script(PCALL),
  script(CHECK),
  script(`redis.call('SET', 'd', 'first') ${CALL}`),
  script(`redis.setresp(3) ${CALL}`),
  script(`#!lua flags=allow-oom\n${CALL}`),
  script(`#!lua\n${CALL}`),
  ['EVAL_RO', CALL, '0'],
  ['EVALSHA', CALL_SHA, '0'],
  ['EVALSHA_RO', CALL_SHA, '0'],
  ['FCALL', 'call', '0'],
  ['FCALL', 'pcall', '0'],
  ['FCALL_RO', 'read', '0'],
);

export const LOG_FAMILIES: Readonly<Record<string, Pick<Family, 'requests' | 'prepare'>>> = {
  ...FAMILIES,
  'strings and keys': { requests: dataRequestArbitrary },
  'expiring keys and fields': { requests: EXPIRING },
};

/** A sequence number of 0 stands for the next one: see `numbered`. */
const inSession = (command: Words): Words => once(0, command);

/** Mostly requests of one family, so that they find values of their type. */
export function logCommands(family: fc.Arbitrary<Words>): fc.Arbitrary<Words> {
  const request = fc.oneof(
    { arbitrary: family, weight: 20 },
    dataRequestArbitrary,
    EXPIRING,
    NOT_IN_FAMILIES,
    BLOCKING,
  );
  const command = fc.oneof(
    { arbitrary: request.filter(isKnown), weight: 4 },
    fc.tuple(SCRIPT_CALL, request).map((parts) => parts.flat()),
  );
  const commands = fc.array(command, { maxLength: 5 });
  const unit = fc.oneof(
    { arbitrary: command, weight: 14 },
    { arbitrary: commands.map((all) => multi(...all)), weight: 4 },
    fc.tuple(key, fc.nat(1), commands).map(([watched, revision, all]) => watching(watched, revision, ...all)),
    HTTP,
  );
  return fc.oneof(
    { arbitrary: unit, weight: 12 },
    { arbitrary: unit.map(inSession), weight: 2 },
    fc.tuple(user, unit).map(([name, each]) => asUser(name, each)),
    fc.tuple(user, unit).map(([name, each]) => asUser(name, inSession(each))),
    { arbitrary: WAITS, weight: 2 },
    ADMINISTRATION,
  );
}

/** Gives the requests of the session ascending sequence numbers, some of them twice. */
export function numbered(commands: readonly Words[]): Words[] {
  return commands.map((command, index) => {
    const at = command.indexOf(SESSION) + 1;
    return at > 0 && command[at] === '0' ? command.with(at, String(1 + (index >> 1))) : command;
  });
}
