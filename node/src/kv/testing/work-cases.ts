/**
 * A request for each command that works on large values, long elements or many elements.
 * `work-bounds.test.ts` runs them. `@` stands for each of `SHAPES`, and a word that begins with `$` for its
 * entry in `WORDS`.
 */
import {
  compressed,
  group,
  list,
  listpack,
  sealed,
  stream,
  text,
} from '../../../lib/redis/testing/rdb-values.ts';
import type { Caller } from './caller.ts';

export const LONG_BYTES = 512 * 1024;
const MANY = 2000;

/** Collections with a few long elements among short ones, with many short elements, and fully packed. */
export const SHAPES = ['long', 'many', 'packed'] as const;

/** A filter with a long layer, one that has a layer for each item, and a small one. */
const FILTER_CAPACITIES = { long: '120000', many: '1', packed: '100' } as const;

export function numbered(count: number, words: (index: number) => readonly string[]): string[] {
  return Array.from({ length: count }, (_, index) => words(index)).flat();
}

const NUMBERS = Array.from({ length: MANY }, (_, index) => index + 1);

/** Values in Redis's RDB format. A compressed one is much larger than its payload. */
const REDIS_VALUES: Readonly<Record<string, string>> = {
  $RDB_STRING: `\0${text('x'.repeat(LONG_BYTES / 4))}`,
  $RDB_COMPRESSED: `\0${compressed('ab', MANY)}`,
  $RDB_LIST: `\x12${list(`\x02${listpack(NUMBERS)}`, `\x01${compressed('ab', MANY)}`)}`,
  $RDB_SET: `\x02${list(...NUMBERS.map((number) => text(`e${number}`)))}`,
  $RDB_LONG_MEMBERS: `\x02${list(...['a', 'b', 'c'].map((end) => compressed('ab', MANY, end)))}`,
  $RDB_HASH: `\x10${listpack(NUMBERS)}`,
  $RDB_ZSET: `\x11${listpack(NUMBERS)}`,
  $RDB_STREAM: stream({ times: NUMBERS, lastMs: MANY, groups: [group(NUMBERS, ['ann', ...NUMBERS])] }),
};

/** The long texts differ only at their ends, which is the worst case for comparisons. */
export const WORDS: Readonly<Record<string, readonly string[]>> = {
  $A: [`${'x'.repeat(LONG_BYTES)}a`],
  $B: [`${'x'.repeat(LONG_BYTES)}b`],
  $C: [`${'x'.repeat(LONG_BYTES)}c`],
  $FROM_B: [`[${'x'.repeat(LONG_BYTES)}b`],
  $JSON_TEXT: [JSON.stringify('x\n'.repeat(LONG_BYTES / 8))],
  $JSON_NUMBERS: [JSON.stringify(NUMBERS.map((number) => number / 7))],
  $JSON_MEMBERS: [`{${NUMBERS.map((number) => `"e${number % 1500}": {"a": null}`).join(', ')}}`],
  $KEY: ['k'.repeat(64 * 1024)],
  $NAMES: numbered(500, (index) => [`e${index}`]),
  $PAIRS: numbered(500, (index) => [String(index), `e${index}`]),
  $IDS: numbered(500, (index) => [`${index + 1}-0`]),
  $ABSENT: numbered(364, (index) => [`absent${index}`]),
  $ZEROS: numbered(364, () => ['0']),
  $GETS: numbered(20, () => ['GET', 'absent*']),
  ...Object.fromEntries(Object.entries(REDIS_VALUES).map(([word, value]) => [word, [sealed(value)]])),
};

/** Creates the keys that the requests use. */
export function fill(caller: Caller): void {
  const [[a = ''], [b = ''], [key = '']] = [WORDS['$A'] ?? [], WORDS['$B'] ?? [], WORDS['$KEY'] ?? []];
  caller.words('MSET', 'string', a, 'other', b, key, 'value', 'number', '1', 'word', 'x'.repeat(1000));
  caller.words('MSET', ...numbered(MANY, (index) => [`key${index}`, 'value']));
  caller.words('PFADD', 'counter', ...numbered(MANY, (index) => [`e${index}`]));
  const short = numbered(20, (index) => [`e${index}`]);
  const elements = {
    long: [a, ...short, b],
    many: numbered(MANY, (index) => [`e${index}`]),
    packed: numbered(127, (index) => [index < 20 ? `e${index}` : `e${index}`.padEnd(64, 'x')]),
  };
  for (const shape of SHAPES) {
    const names = elements[shape];
    const value = shape === 'long' ? a : 'v'.repeat(64);
    const fields = shape === 'long' ? short : names;
    caller.words('HSET', `hash:${shape}`, ...fields.flatMap((name) => [name, value]));
    caller.words('HEXPIRE', `hash:${shape}`, '1000', 'FIELDS', '2', 'e1', 'e2');
    const items = names.slice(0, shape === 'packed' ? 20 : MANY).map((name) => ({ name, n: 1, on: true }));
    caller.words('JSON.SET', `json:${shape}`, '$', JSON.stringify({ items }));
    caller.words('BF.RESERVE', `bloom:${shape}`, '1e-7', FILTER_CAPACITIES[shape], 'EXPANSION', '1');
    caller.words('BF.MADD', `bloom:${shape}`, ...short);
    caller.words('RPUSH', `list:${shape}`, ...names);
    caller.words('SADD', `set:${shape}`, ...names);
    caller.words('ZADD', `zset:${shape}`, ...names.flatMap((name) => ['1', name]));
    caller.words('GEOADD', `geo:${shape}`, ...names.flatMap((name, index) => [`${index / 1e4}`, '0', name]));
    for (const index of fields.keys()) caller.words('XADD', `stream:${shape}`, `${index + 1}-0`, 'f', value);
    caller.call(`XGROUP CREATE stream:${shape} group 0`);
    caller.call(`XREADGROUP GROUP group reader COUNT ${fields.length >>> 1} STREAMS stream:${shape} >`);
  }
  caller.words('HSET', 'hash:names', a, 'value', b, 'value', 'e1', 'value');
  caller.words('HEXPIRE', 'hash:names', '1000', 'FIELDS', '1', a);
  caller.words('XADD', 'stream:wide', '1-0', ...numbered(MANY * 4, () => ['', '']));
  for (let index = 1; index <= 10; index += 1) caller.call(`XADD stream:groups ${index}-0 f v`);
  for (const name of numbered(50, (index) => [`g${index}`])) {
    caller.call(`XGROUP CREATE stream:groups ${name} 0`);
    caller.call(`XREADGROUP GROUP ${name} reader STREAMS stream:groups >`);
  }
}

export function requests(lines: string): string[] {
  return lines.trim().split(/\s*[;\n]\s*/);
}

const COLLECTIONS = ['hash', 'list', 'set', 'zset', 'stream', 'json', 'bloom'];

function forEachType(...forms: string[]): string[] {
  return forms.flatMap((form) =>
    ['string', ...COLLECTIONS.map((type) => `${type}:@`)].map((key) => form.replace('%', key)),
  );
}

/** Requests that need no long value or element, and must not read or copy one. */
export const SPARING_REQUESTS: readonly string[] = [
  ...requests(`
    HEXISTS hash:@ e1; HSTRLEN hash:@ e1; HDEL hash:@ e1 e3; HSETNX hash:@ e1 v; HSETNX hash:@ new v
    HSET hash:@ e1 v e3 v; HMSET hash:@ new v; HLEN hash:@; HKEYS hash:@; HINCRBY hash:@ e1 1
    HINCRBYFLOAT hash:@ e1 1; HRANDFIELD hash:@; HRANDFIELD hash:@ -50; HSCAN hash:@ 0 NOVALUES
    HSCAN hash:@ 0 MATCH none; HEXPIRE hash:@ 10 FIELDS 1 e3; HPEXPIRE hash:@ 0 FIELDS 1 e3
    HEXPIREAT hash:@ 1900000000 FIELDS 1 e1; HPEXPIREAT hash:@ 1900000000000 FIELDS 500 $NAMES
    HTTL hash:@ FIELDS 500 $NAMES; HPTTL hash:@ FIELDS 1 e1; HEXPIRETIME hash:@ FIELDS 1 e1
    HPEXPIRETIME hash:@ FIELDS 1 e1; HPERSIST hash:@ FIELDS 2 e1 e2; HDEL hash:@ $NAMES; HSET hash:@ $PAIRS
    HSET hash:names e1 v; HEXPIRE hash:names 5 FIELDS 1 e1; HGET hash:names e1
    HSETEX hash:@ FXX EX 10 FIELDS 2 e1 v e3 v; HSETEX hash:@ EX 10 FIELDS 500 $PAIRS
    HSETEX hash:@ PXAT 1 FIELDS 1 e1 v; HSETEX hash:@ FNX FIELDS 1 e1 v; HGETDEL hash:@ FIELDS 364 $ABSENT

    LLEN list:@; LPUSH list:@ v; RPUSH list:@ $NAMES; LPUSHX list:@ v; RPUSHX list:@ v; LSET list:@ 0 v
    LTRIM list:@ 1 -2; LTRIM list:@ 0 10; LPOS list:@ none; LPOS list:@ e3 RANK -1; LREM list:@ 0 e0
    LINSERT list:@ BEFORE e0 v; LINSERT list:@ AFTER e19 v; LINDEX list:@ 1; LRANGE list:@ 1 20

    SISMEMBER set:@ e1; SMISMEMBER set:@ $NAMES; SCARD set:@; SADD set:@ $NAMES; SREM set:@ $NAMES
    SMOVE set:@ set:long e1

    ZSCORE zset:@ e1; ZMSCORE zset:@ $NAMES; ZRANK zset:@ e1; ZREVRANK zset:@ e1; ZCARD zset:@
    ZADD zset:@ $PAIRS; ZINCRBY zset:@ 1 e1; ZREM zset:@ $NAMES; ZCOUNT zset:@ 0 1; ZLEXCOUNT zset:@ [e [xy
    ZPOPMIN zset:@ 20; BZPOPMIN zset:@ 0; ZMPOP 1 zset:@ MIN; ZREMRANGEBYRANK zset:@ 0 19
    ZREMRANGEBYLEX zset:@ [e (f; ZREMRANGEBYSCORE zset:@ 0 1; ZRANGEBYLEX zset:@ [e (f
    GEOADD geo:@ 0 0 new; GEOPOS geo:@ $NAMES; GEOHASH geo:@ $NAMES; GEODIST geo:@ e1 e2

    XLEN stream:@; XADD stream:@ MAXLEN 5 * f v; XTRIM stream:@ MINID 15; XDEL stream:@ $IDS
    XDELEX stream:@ IDS 500 $IDS; XDELEX stream:@ DELREF IDS 500 $IDS; XDELEX stream:groups ACKED IDS 500 $IDS
    XACKDEL stream:@ group ACKED IDS 500 $IDS; XNACK stream:@ group FAIL IDS 500 $IDS FORCE
    XADD stream:@ IDMP p m * f v; XCFGSET stream:@ IDMP-MAXSIZE 5; XIDMPRECORD stream:@ p m 1-0
    XTRIM stream:@ MAXLEN 5 DELREF; XADD stream:@ ACKED MAXLEN 5 * f v; XTRIM stream:groups MAXLEN 0 ACKED
    XADD stream:groups DELREF MAXLEN 5 * f v
    XSETID stream:@ 99999-0; XACK stream:@ group $IDS; XPENDING stream:@ group
    XPENDING stream:@ group - + 1000; XCLAIM stream:@ group other 0 $IDS JUSTID
    XAUTOCLAIM stream:@ group other 0 - JUSTID; XINFO GROUPS stream:@; XINFO CONSUMERS stream:@ group
    XGROUP CREATE stream:@ new $; XGROUP SETID stream:@ group 0; XGROUP DESTROY stream:@ group
    XGROUP CREATECONSUMER stream:@ group new; XGROUP DELCONSUMER stream:@ group reader

    STRLEN string; SETNX string v; MSETNX string v; GETRANGE string 5 10; SUBSTR string 5 10; GETBIT string 5
    SETRANGE string 5 v; SETBIT string 0 1; APPEND string v; BITFIELD string INCRBY u8 0 1
    INCR string; INCRBY string 1; DECR string
    BITFIELD_RO string GET u8 0; BITCOUNT string 0 10; BITPOS string 1
    RANDOMKEY; DBSIZE; TIME; FLUSHALL; FLUSHDB; SWAPDB 0 0; MOVE string 0; PFCOUNT counter
    PFADD counter $NAMES; PFMERGE counter counter; PFDEBUG GETREG counter; PFSELFTEST
    PXKV.STOPONERROR; PXKV.ROLLBACKONERROR`),
  ...forEachType('EXISTS %', 'TYPE %', 'TOUCH %', 'TTL %', 'PTTL %', 'EXPIRETIME %', 'PEXPIRETIME %'),
  ...forEachType('OBJECT ENCODING %', 'kv.memory.usage %', 'kv.watch %', 'PERSIST %'),
];

/** Requests that may read or write long values and elements. */
export const OTHER_REQUESTS: readonly string[] = [
  ...requests(`
    HGET hash:@ e1; HGET hash:@ $A; HMGET hash:@ $NAMES; HVALS hash:@; HGETALL hash:@; HSET hash:@ e1 $A
    HSET hash:@ e1 $B; HSET hash:names $B v; HRANDFIELD hash:@ 50 WITHVALUES; HSCAN hash:@ 0 COUNT 1000
    HKEYS hash:names; HEXISTS hash:names $C; HEXPIRE hash:names 5 FIELDS 1 $B; HSCAN hash:names 0 MATCH *a
    HSETEX hash:@ KEEPTTL FIELDS 1 e1 $B; HSETEX hash:names EX 5 FIELDS 1 $B v
    HGETEX hash:@ EX 5 FIELDS 500 $NAMES; HGETEX hash:@ PERSIST FIELDS 500 $NAMES
    HGETEX hash:names EX 5 FIELDS 1 $B; HGETDEL hash:@ FIELDS 500 $NAMES

    LPOP list:@; RPOP list:@ 500; LINDEX list:@ 0; LRANGE list:@ 0 -1; LSET list:@ 5 $C; LPUSH list:@ $C
    LPOS list:@ $C; LREM list:@ 0 $B; LINSERT list:@ BEFORE $B $C; LMOVE list:@ new LEFT LEFT
    RPOPLPUSH list:@ list:@; LMPOP 365 $ABSENT list:@ LEFT; BLPOP $ABSENT list:@ 0; BRPOP list:@ 0
    BLMOVE list:@ new LEFT LEFT 0; BRPOPLPUSH list:@ new 0; BLMPOP 0 1 list:@ LEFT COUNT 500
    SORT list:@ ALPHA; SORT set:@ ALPHA STORE new; SORT_RO zset:@ BY absent* $GETS
    SORT list:@ BY hash:*->e1 ALPHA LIMIT 0 1; SORT list:@ BY nosort LIMIT 2 1

    SMEMBERS set:@; SISMEMBER set:@ $C; SADD set:@ $C; SREM set:@ $A; SPOP set:@ 500; SRANDMEMBER set:@ -100
    SMOVE set:@ new $A; SINTER set:@ set:@; SINTERSTORE new set:@ set:@; SINTERCARD 2 set:@ set:@
    SUNION set:@ set:long; SUNIONSTORE new set:@ $ABSENT; SDIFF set:@ set:many; SDIFFSTORE new set:@ set:packed
    SSCAN set:@ 0 COUNT 1000; SINTER $ABSENT

    ZADD zset:@ 1 $C; ZADD zset:@ 2 $A; ZSCORE zset:@ $A; ZRANK zset:@ $B; ZREM zset:@ $A; ZPOPMAX zset:@ 500
    ZMPOP 365 $ABSENT zset:@ MAX; BZPOPMAX $ABSENT zset:@ 0; BZMPOP 0 1 zset:@ MAX; ZRANDMEMBER zset:@ -100
    ZSCAN zset:@ 0 COUNT 1000; ZRANGE zset:@ 0 -1 WITHSCORES; ZRANGESTORE new zset:@ 0 -1
    ZREVRANGE zset:@ 0 -1; ZRANGEBYSCORE zset:@ 0 1; ZREVRANGEBYSCORE zset:@ 1 0; ZREVRANGEBYLEX zset:@ + -
    ZLEXCOUNT zset:@ $FROM_B +; ZREMRANGEBYRANK zset:@ -1 -1; ZREMRANGEBYRANK zset:@ 0 900
    ZUNION 2 zset:@ set:@; ZINTER 2 zset:@ zset:@; ZDIFF 2 zset:@ zset:many; ZUNIONSTORE new 364 $ABSENT
    ZINTERSTORE new 2 zset:@ set:@; ZDIFFSTORE new 1 zset:@; ZINTERCARD 2 zset:@ zset:@
    GEOSEARCH geo:@ FROMLONLAT 0 0 BYRADIUS 100 KM ASC; GEOSEARCHSTORE new geo:@ FROMMEMBER e1 BYBOX 99 99 KM
    GEORADIUS geo:@ 0 0 100 KM STORE new; GEORADIUSBYMEMBER geo:@ e1 1 M; GEORADIUS_RO geo:@ 0 0 100 KM COUNT 1
    GEORADIUSBYMEMBER_RO geo:@ e1 100 KM WITHCOORD WITHDIST

    XACKDEL stream:groups g0 DELREF IDS 500 $IDS
    XADD stream:@ * f $A; XADD stream:@ * $PAIRS; XRANGE stream:@ - +; XREVRANGE stream:@ + - COUNT 1
    XRANGE stream:wide - +; XREAD STREAMS stream:@ 0; XREAD STREAMS $ABSENT $ZEROS; XINFO STREAM stream:@
    XINFO STREAM stream:@ FULL; XREADGROUP GROUP group reader STREAMS stream:@ >
    XREADGROUP GROUP group reader STREAMS stream:@ 0; XREADGROUP GROUP group $A COUNT 100 STREAMS stream:@ >
    XREADGROUP GROUP group other CLAIM 0 STREAMS stream:@ >; XADD stream:@ IDMPAUTO p * f $A
    XADD stream:@ IDMPAUTO p * $PAIRS; XREADGROUP GROUP group other COUNT 1 CLAIM 9999999 STREAMS stream:@ >
    XCLAIM stream:@ group other 0 $IDS; XAUTOCLAIM stream:@ group other 0 -; XGROUP CREATE stream:@ $A 0

    JSON.SET json:@ $ $JSON_TEXT; JSON.SET new $ $JSON_NUMBERS; JSON.SET json:@ $..n 2; JSON.SET json:@ a 1
    JSON.MSET json:@ a 1 new $ $JSON_MEMBERS; JSON.MERGE json:@ $ $JSON_MEMBERS; JSON.MERGE json:@ $..* {}
    JSON.GET json:@; JSON.GET json:@ INDENT x $..*; JSON.GET json:packed $..[?$..*==1||"aaab"=~"(a+)+c"]
    JSON.MGET json:@ $ABSENT $; JSON.DEL json:@ $..*; JSON.FORGET json:@; JSON.CLEAR json:@ $..n
    JSON.NUMINCRBY json:@ $..n 1; JSON.NUMMULTBY json:@ $..n 0.1; JSON.NUMPOWBY json:@ $..n 0.3
    JSON.TOGGLE json:@ $..on; JSON.STRAPPEND json:@ $..name "x"; JSON.STRLEN json:@ $..name
    JSON.ARRAPPEND json:@ items $ZEROS; JSON.ARRINSERT json:@ items -1 0; JSON.ARRPOP json:@ items
    JSON.ARRTRIM json:@ items 1 -2; JSON.ARRLEN json:@ items; JSON.OBJLEN json:@ $..*; JSON.RESP json:@
    JSON.ARRINDEX json:@ items {"n":1,"on":true,"name":"e1999"}; JSON.OBJKEYS json:@ $..*
    JSON.TYPE json:@ $..*; JSON.DEBUG MEMORY json:@

    BF.RESERVE new 0.001 300000; BF.ADD bloom:@ $A; BF.ADD bloom:@ new; BF.MADD bloom:@ $NAMES; BF.CARD bloom:@
    BF.INSERT new CAPACITY 2 ITEMS $NAMES; BF.EXISTS bloom:@ $A; BF.MEXISTS bloom:@ $NAMES; BF.INFO bloom:@
    BF.SCANDUMP bloom:@ 0; BF.SCANDUMP bloom:@ 1; BF.LOADCHUNK bloom:@ 2 x; BF.LOADCHUNK bloom:long 524290 $A

    GET string; GET $KEY; GET $A; SET $KEY $A; SET string v GET; SETEX string 10 $B; PSETEX string 10 v
    GETSET string v; GETDEL string; GETEX string EX 10; MGET string other $ABSENT; MSET string v $PAIRS
    APPEND string $B; GETRANGE string 0 -1; SETRANGE new 500000 v
    SETBIT new 4000000 1; DECRBY number 1
    INCRBYFLOAT string 1; PFADD string v; PFCOUNT string
    INCRBYFLOAT number $A; DELIFEQ string $B; LCS word word IDX; LCS string number
    BITCOUNT string; BITPOS string 0 0 -1 BIT; BITOP XOR new string other; BITOP OR new string $ABSENT
    SET string v IFNE $B; DELEX string IFNE $B; MSETEX 2 string v $KEY $A KEEPTTL
    DIGEST string; SET string v IFDEQ 0123456789abcdef; DELEX string IFDNE 0123456789abcdef
    BITOP DIFF1 new string other $ABSENT; BITOP ONE new string other string $ABSENT
    BITOP NOT new string; BITOP AND new string $ABSENT; PFADD counter $A
    PFCOUNT counter $ABSENT; PFMERGE new counter $ABSENT
    KEYS *; KEYS none*; SCAN 0 COUNT 1000 MATCH *x; EXISTS $ABSENT; DEL $ABSENT; RENAME $KEY new
    PXKV.REVISION 0 $ABSENT
    RESTORE new 0 $A; PUBLISH channel $A; SPUBLISH $A v; kv.get string; kv.list key '' 1000 values`),
  ...forEachType('DEL %', 'UNLINK %', 'RENAME % new', 'RENAMENX % new', 'COPY % new', 'DUMP %', 'SET % v'),
  ...forEachType('EXPIRE % 10', 'PEXPIRE % 0', 'EXPIREAT % 1900000000', 'PEXPIREAT % 1900000000000'),
  ...requests('DUMP stream:wide; DUMP stream:groups; DUMP hash:names'),
  ...forEachType('RESTORE new 0 DUMP(%)', 'kv.elements % 0 100'),
  ...Object.keys(REDIS_VALUES).map((word) => `RESTORE new 0 ${word}`),
];
