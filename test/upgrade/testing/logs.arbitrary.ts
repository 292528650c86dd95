/** Random commands of the log at a cluster version: every family of commands, alone and in each wrapper. */
import { createHash } from 'node:crypto';
import * as fc from '../../../node/lib/testing/fast-check.ts';
import { FAMILIES } from '../../testing/families/all-families.ts';
import {
  type Family,
  keyArbitrary as key,
  one,
  valueArbitrary as value,
  words,
} from '../../testing/families/family.ts';
import { dataRequestArbitrary } from '../../testing/requests.arbitrary.ts';
import { DOCUMENTS } from './documents.arbitrary.ts';
import {
  asUser,
  beginWait,
  growth,
  inDatabase,
  packedMulti,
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
  '+@all -@write +@string -set +get allkeys ~a %W~b resetkeys on off nopass reset +object|encoding +nonsense +delifeq -delifeq (~d) &a db=1 alldbs resetdbs'.split(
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
    ['kv.list', '', '', '10', 'values'],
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

const database = one('0', '1', '2', '16');
const streamId = one('1-1', '2-1');
const deletionPolicy = one('KEEPREF', 'DELREF', 'ACKED');

/** Scripts can attempt these at version 3, too. */
const VERSION_4_REQUESTS = fc.oneof(
  words('XADD', key, streamId, field, value),
  words('XGROUP', 'CREATE', key, 'g', '0', 'MKSTREAM'),
  words('XREADGROUP', 'GROUP', 'g', 'consumer', 'STREAMS', key, '>'),
  words('XDELEX', key, deletionPolicy, 'IDS', '1', streamId),
  words('XACKDEL', key, 'g', deletionPolicy, 'IDS', '1', streamId),
  words('XTRIM', key, 'MAXLEN', '1', deletionPolicy),
  words('XADD', key, deletionPolicy, 'MAXLEN', '1', '*', field, value),
  words('HSETEX', key, one('FNX', 'FXX'), 'PX', lifetime, 'FIELDS', '1', field, value),
  words('HGETEX', key, 'PX', lifetime, 'FIELDS', '1', field),
  words('HGETDEL', key, 'FIELDS', '1', field),
  words('SET', key, field, one('IFEQ', 'IFNE'), field),
  words('DELEX', key, one('IFEQ', 'IFNE'), field),
  words('DELIFEQ', key, field),
  words('MSETEX', '1', key, field, one('NX', 'XX'), 'PX', lifetime),
  words('DIGEST', key),
  words('BITOP', one('DIFF', 'DIFF1', 'ANDOR', 'ONE'), key, key, key),
  words('MOVE', key, database),
  words('COPY', key, key, 'DB', database),
  words('SWAPDB', database, database),
  words(one('SELECT', 'kv.select'), database),
  words('PXKV.ROLLBACKONERROR'),
);

const VERSION_4_ADMINISTRATION = fc.oneof(
  words('kv.check'),
  words('kv.safequota', one('2000', '100000000'), one('0', '1')),
  words('kv.scriptmemory', one('16777216', '268435456')),
  words('kv.subscribers', one('channel', 'pattern', 'shard'), key, one('0', '2')),
  words('kv.settings', one('set', 'force', 'manage'), 'db1-maxmemory', one('0', '500')),
  words('kv.config.set', 'SET', 'maxmemory-policy', one('noeviction', 'allkeys-random', 'volatile-ttl')),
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

export type LogFamily = Pick<Family, 'requests' | 'prepare'>;

const STRING_FAMILIES = {
  'strings and keys': { requests: dataRequestArbitrary },
  'expiring keys and fields': { requests: EXPIRING },
};

const LOG_FAMILIES: Readonly<Record<string, LogFamily>> = {
  ...FAMILIES,
  ...STRING_FAMILIES,
  'databases and the commands of version 4': { requests: VERSION_4_REQUESTS },
};

/** A sequence number of 0 stands for the next one: see `numbered`. */
const inSession = (command: Words): Words => once(0, command);

/** Versions 1 and 2 have only strings. */
export function familiesAt(version: number): typeof LOG_FAMILIES {
  if (version >= 6) return { ...LOG_FAMILIES, 'JSON documents and indexes': DOCUMENTS };
  return version >= 3 ? LOG_FAMILIES : STRING_FAMILIES;
}

/** Mostly requests of one family, so that they find values of their type. */
export function logCommands(family: fc.Arbitrary<Words>, version: number): fc.Arbitrary<Words> {
  const since = (first: number, arbitrary: fc.Arbitrary<Words>, weight = 1): fc.WeightedArbitrary<Words> => ({
    arbitrary,
    weight: version >= first ? weight : 0,
  });
  const request = fc.oneof(
    { arbitrary: family, weight: 20 },
    dataRequestArbitrary,
    EXPIRING,
    NOT_IN_FAMILIES,
    BLOCKING,
  );
  const command = fc.oneof(
    { arbitrary: request.filter((each) => isKnown(each, version)), weight: 4 },
    since(
      3,
      fc.tuple(SCRIPT_CALL, request).map((parts) => parts.flat()),
    ),
  );
  const commands = fc.array(command, { maxLength: 5 });
  const inDatabase0 = fc.oneof(
    { arbitrary: command, weight: 14 },
    { arbitrary: commands.map((all) => multi(...all)), weight: 4 },
    fc.tuple(key, fc.nat(1), commands).map(([watched, revision, all]) => watching(watched, revision, ...all)),
    HTTP,
    since(
      4,
      commands.map((all) => packedMulti(['PXKV.ROLLBACKONERROR'], ...all)),
    ),
  );
  const unit = fc.oneof(
    { arbitrary: inDatabase0, weight: 5 },
    since(
      4,
      inDatabase0.map((each) => inDatabase(1, each)),
    ),
  );
  return fc.oneof(
    { arbitrary: unit, weight: 12 },
    { arbitrary: unit.map(inSession), weight: 2 },
    since(
      3,
      fc.tuple(user, unit).map(([name, each]) => asUser(name, each)),
    ),
    since(
      3,
      fc.tuple(user, unit).map(([name, each]) => asUser(name, inSession(each))),
    ),
    since(3, WAITS, 2),
    ADMINISTRATION.filter((each) => isKnown(each, version)),
    since(4, VERSION_4_ADMINISTRATION),
  );
}

/** Gives the requests of the session ascending sequence numbers, some of them twice. */
export function numbered(commands: readonly Words[]): Words[] {
  return commands.map((command, index) => {
    const at = command.indexOf(SESSION) + 1;
    return at > 0 && command[at] === '0' ? command.with(at, String(1 + (index >> 1))) : command;
  });
}
