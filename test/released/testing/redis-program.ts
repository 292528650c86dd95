/**
 * Requests to the Redis ports that cover every command of a release, with each of its options. They run
 * against an empty single-replica cluster, and each reply is compared with the one that the release returned.
 */
import type { RespConnection, ReplyValue } from '../../testing/resp-connection.ts';
import { valueOf } from '../../testing/resp-connection.ts';

/** For an error, only the code is compared, because its text is meant for people. */
export type Answer = string | number | null | readonly Answer[] | Fields;

/** The names in a text that consists of `name:value` lines. Programs rely on these names. */
export interface Fields {
  readonly fields: readonly string[];
}

/** Far beyond any test: the year 2100, in seconds. */
const LATER = '4102444800';
const LATER_MS = `${LATER}000`;

/**
 * One connection sends them in this order; `<id>` stands for the id that the last `PXKV.SESSION OPEN` gave.
 */
export const REDIS_PROGRAM: readonly string[] = requests(`
  PING | PING hello | ECHO hello | SELECT 0 | SELECT 1 | TIME | AUTH default any | SET a 1 | GET a | SET a 2 NX
  SET a 2 XX | SET a 3 GET | SET b 1 EX 1000 | SET b 1 PX 1000000 | SET b 1 EXAT ${LATER}
  SET b 1 PXAT ${LATER_MS} | PEXPIRETIME b | SET b 2 KEEPTTL | EXPIRETIME b | SETNX a 1 | SETNX c 1
  SETEX d 1000 v | PSETEX d 1000000 v | GETSET d w | GETDEL d | GETDEL d | SET e v | GETEX e EX 1000
  GETEX e PX 1000000 | GETEX e EXAT ${LATER} | GETEX e PXAT ${LATER_MS} | GETEX e PERSIST | TTL e | GETEX e
  MGET a b none | MSET f 1 g 2 | MSETNX g 1 h 2 | MSETNX h 1 i 2 | APPEND a bc | APPEND j bc | STRLEN a
  GETRANGE a 0 -2 | SUBSTR a 1 1 | SETRANGE a 5 x | GET a | INCR n | INCRBY n 10 | DECR n | DECRBY n 3
  INCRBYFLOAT n 1.5 | INCR n | DEL f none | UNLINK g h | EXISTS a a none | TYPE a | TYPE none | RENAME a k
  RENAME none k | RENAMENX k b | RENAMENX k a | COPY a l | COPY a l | COPY a l REPLACE | COPY a m DB 0
  TOUCH a none | RANDOMKEY | KEYS * | DBSIZE | SCAN 0 | SCAN 0 MATCH b* COUNT 1000 TYPE string | OBJECT ENCODING a
  OBJECT REFCOUNT a | OBJECT IDLETIME a | OBJECT FREQ a | OBJECT HELP | EXPIRE a 1000 | EXPIRE a 1000 NX
  EXPIRE a 2000 XX | EXPIRE a 3000 GT | EXPIRE a 100 LT | PEXPIRE a 1000000 | EXPIREAT a ${LATER}
  PEXPIREAT a ${LATER_MS} | EXPIRETIME a | PEXPIRETIME a | TTL a | PTTL a | PERSIST a | PERSIST a | TTL a
  TTL none | MULTI | SET o 1 | GET o | EXEC | MULTI | SET o 2 | DISCARD | WATCH o | MULTI | INCR o | EXEC
  WATCH o | SET o 5 | MULTI | INCR o | EXEC | WATCH o | UNWATCH | EXEC | MULTI | NONSENSE | EXEC
  PXKV.SESSION OPEN | PXKV.ONCE <id> 1 INCR p | PXKV.ONCE <id> 1 INCR p | PXKV.ONCE <id> 2 SET q 1
  PXKV.ONCE <id> 1 INCR p | PXKV.ONCE <id> 2 SET q 2 | MULTI | INCR p | PXKV.ONCE <id> 3 EXEC
  PXKV.SESSION END <id> | PXKV.ONCE <id> 4 INCR p | PXKV.SESSION HELP | READONLY | GET p | READWRITE | ASKING
  WAIT 0 100 | WAITAOF 0 0 100 | ROLE | DEBUG SLEEP 0 | SLOWLOG GET | SLOWLOG LEN | SLOWLOG RESET | SLOWLOG HELP
  LATENCY LATEST | LATENCY HISTORY x | LATENCY RESET | LATENCY HELP | MEMORY DOCTOR | MEMORY HELP | CLIENT ID
  CLIENT SETNAME me | CLIENT GETNAME | CLIENT SETINFO LIB-NAME x | CLIENT INFO | CLIENT LIST
  CLIENT KILL ID 999999 | CLIENT REPLY ON | CLIENT NO-EVICT ON | CLIENT NO-TOUCH ON | CLIENT TRACKING OFF
  CLIENT TRACKING ON | CLIENT CACHING YES | CLIENT GETREDIR | CLIENT TRACKINGINFO | CLIENT HELP | COMMAND COUNT
  COMMAND INFO get | COMMAND DOCS get | COMMAND LIST | COMMAND GETKEYS mget a b | COMMAND HELP | COMMAND
  CONFIG GET maxmemory | CONFIG SET maxmemory 0 | CONFIG RESETSTAT | CONFIG HELP | INFO | INFO server clients
  CLUSTER INFO | CLUSTER SLOTS | CLUSTER SHARDS | CLUSTER NODES | CLUSTER MYID | CLUSTER KEYSLOT a
  CLUSTER COUNTKEYSINSLOT 1 | CLUSTER HELP | FLUSHDB ASYNC | FLUSHALL SYNC | DBSIZE | HELLO
  HELLO 2 AUTH default any SETNAME you | RESET | QUIT
`);

/** The replies to these commands differ between runs, so only their type and field names are compared. */
const CHANGING = new Set(
  'TIME RANDOMKEY SCAN TTL PTTL PXKV.SESSION ROLE CLIENT COMMAND CONFIG INFO HELLO CLUSTER OBJECT SLOWLOG LATENCY MEMORY KEYS SENTINEL'.split(
    ' ',
  ),
);

/** Requests are separated by `|`, so that a program fits on a page. */
export function requests(text: string): string[] {
  return text.trim().split(/\s*[|\n]\s*/);
}

/** Sends the whole program, and returns the parts of each reply on which programs may rely. */
export async function runRedisProgram(
  connection: RespConnection,
  program = REDIS_PROGRAM,
): Promise<Record<string, Answer>> {
  const answers: Record<string, Answer> = {};
  let session = '';
  for (const [index, line] of program.entries()) {
    const words = line.split(' ').map((word) => (word === '<id>' ? session : word));
    const [name = ''] = words;
    const raw = await connection.ask(...words);
    if (raw === undefined) throw new Error(`no answer to ${line}`);
    const value = valueOf(raw);
    if (line === 'PXKV.SESSION OPEN') session = String(value);
    answers[`${index} ${line}`] = CHANGING.has(name) ? kindOf(value) : told(value);
  }
  return answers;
}

function told(value: ReplyValue): Answer {
  if (value instanceof Error) return errorCode(value);
  return Array.isArray(value) ? value.map(told) : (value as Answer);
}

function kindOf(value: ReplyValue): Answer {
  if (value instanceof Error) return errorCode(value);
  if (value === null || typeof value === 'number') return value === null ? null : 'a number';
  if (typeof value !== 'string') return 'a list';
  const fields = value.split(/\r?\n/).flatMap((line) => /^([a-z][a-z0-9_]*):/.exec(line)?.slice(1) ?? []);
  return fields.length > 1 ? { fields } : 'a text';
}

function errorCode(error: Error): string {
  return `error ${error.message.split(' ')[0]}`;
}
