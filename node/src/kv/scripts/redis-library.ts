/** The fields of the table `redis`. */
import { spendHeld, spendOverhead, spendSteps } from '../lua/budget.ts';
import { LuaError } from '../lua/call-stack.ts';
import { toNumber, toText } from '../lua/numbers.ts';
import { cut } from '../lua/shared-strings.ts';
import { type LuaValue, NO_RESULTS, type Results } from '../lua/values.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { sha1 } from './compiled-chunks.ts';
import { luaOfReply, tagged } from './conversions.ts';
import { runningClient } from './run-script.ts';

const WRONG_ARGUMENTS = 'ERR wrong number or type of arguments';
const LOG_NOTICE = 2;
const LOG_WARNING = 3;
/** A log message is a single human-readable line, so it is truncated to this length. */
const LOG_BYTES_MAX = 1024;
const LOG_STEPS = 2000;
/** A line may wait in memory until the script has finished. */
const LOG_LINE_BYTES = 256;
const SHA1_STEPS = 400;
const SHA1_BYTES = 64;
const REPL_ALL = 3;

/** The Redis version that scripts see. They can read it, so it may change only with the cluster version. */
export const VERSION_FIELDS = { REDIS_VERSION: '7.4.0', REDIS_VERSION_NUM: 0x07_04_00 };

/** The fields that are also available while a library is being loaded. */
export const BASIC_FIELDS = {
  log,
  LOG_DEBUG: 0,
  LOG_VERBOSE: 1,
  LOG_NOTICE,
  LOG_WARNING,
  ...VERSION_FIELDS,
};

export const FUNCTION_FIELDS = {
  ...BASIC_FIELDS,
  call,
  pcall: protectedCall,
  error_reply: errorReply,
  status_reply: statusReply,
  sha1hex,
  setresp: setProtocol,
  acl_check_cmd: checkCommand,
  set_repl: setReplication,
  REPL_NONE: 0,
  REPL_AOF: 1,
  REPL_SLAVE: 2,
  REPL_REPLICA: 2,
  REPL_ALL,
};

/** The last three functions behave as they do in Redis outside its debugger. */
export const SCRIPT_FIELDS = {
  ...FUNCTION_FIELDS,
  replicate_commands: (): Results => true,
  breakpoint: (): Results => false,
  debug: (): Results => NO_RESULTS,
};

/** `message` must begin with its error code. */
export function raise(message: string): never {
  throw new LuaError(tagged('err', message));
}

function call(args: LuaValue[]): Results {
  const client = runningClient();
  const reply = client.call(args);
  return reply instanceof ErrorReply ? raise(reply.message) : luaOfReply(reply, client.protocol);
}

function protectedCall(args: LuaValue[]): Results {
  const client = runningClient();
  return luaOfReply(client.call(args), client.protocol);
}

function errorReply(args: LuaValue[]): Results {
  if (args.length !== 1 || typeof args[0] !== 'string') return tagged('err', WRONG_ARGUMENTS);
  const [given] = args;
  spendSteps(given.length);
  let end = given.length;
  while (given[end - 1] === '\n' || given[end - 1] === '\r') end -= 1;
  const message = cut(given, given.startsWith('-') ? 1 : 0, end);
  return tagged('err', message.includes(' ') ? message : `ERR ${message}`);
}

function statusReply(args: LuaValue[]): Results {
  return args.length === 1 && typeof args[0] === 'string'
    ? tagged('ok', args[0])
    : tagged('err', WRONG_ARGUMENTS);
}

function sha1hex(args: LuaValue[]): Results {
  if (args.length !== 1) raise('ERR wrong number of arguments');
  const text = toText(args[0]) ?? '';
  spendSteps(SHA1_STEPS + (text.length >>> 1));
  spendOverhead(SHA1_BYTES);
  return sha1(text);
}

function setProtocol(args: LuaValue[]): Results {
  if (args.length !== 1) raise('ERR redis.setresp() requires one argument.');
  const protocol = toNumber(args[0]);
  if (protocol !== 2 && protocol !== 3) raise('ERR RESP version must be 2 or 3.');
  runningClient().protocol = protocol;
  return NO_RESULTS;
}

function checkCommand(args: LuaValue[]): Results {
  const verdict = runningClient().mayCall(args);
  return verdict instanceof ErrorReply ? raise(verdict.message) : verdict;
}

/** This has no effect, because every replica executes every write. */
function setReplication(args: LuaValue[]): Results {
  if (args.length !== 1) raise('ERR redis.set_repl() requires one argument.');
  if (((toNumber(args[0]) ?? 0) & ~REPL_ALL) !== 0) {
    raise('ERR Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.');
  }
  return NO_RESULTS;
}

/** Drops the two lower levels, as Redis does by default. */
function log([first, ...parts]: LuaValue[]): Results {
  if (parts.length === 0) raise('ERR redis.log() requires two arguments or more.');
  const level = toNumber(first) ?? raise('ERR First argument must be a number (log level).');
  if (!(level >= 0 && level <= LOG_WARNING)) raise('ERR Invalid debug level.');
  if (level < LOG_NOTICE) return NO_RESULTS;
  spendSteps(LOG_STEPS * parts.length);
  const text = parts.flatMap((part) => toText(part)?.slice(0, LOG_BYTES_MAX) ?? []).join(' ');
  spendHeld(LOG_LINE_BYTES + text.length);
  runningClient().store.scripts.onLog?.(text.slice(0, LOG_BYTES_MAX));
  return NO_RESULTS;
}
