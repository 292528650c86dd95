/** The subcommands of `FUNCTION`. Their arguments begin with the name of the subcommand. */
import { withLength } from '../../pages/entry-text.ts';
import type { Context } from '../../declaration/command.ts';
import { checkedTexts, openPayload, sealPayload } from '../../dump/payload.ts';
import { quotable } from '../../error-replies.ts';
import { Glob } from '../../../../lib/redis/glob.ts';
import { COPIED_BYTES, MATCH_STEPS, MATCH_STEPS_MAX } from '../../limits.ts';
import {
  ErrorReply,
  limitError,
  mapOf,
  OK,
  type Reply,
  SetReply,
  Status,
} from '../../../../lib/redis/reply.ts';
import { addLibraries, allLibraries, functionCount, type Library } from '../../scripts/libraries.ts';
import { FUNCTIONS_MAX } from '../../scripts/limits.ts';
import { isFlushMode } from './scripts.ts';
import { ArgumentReader, keywordArgument } from '../../declaration/argument-reader.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { asKeyword } from '../../declaration/keyword.ts';
import { dumpRedisLibraries } from './redis-libraries.ts';

export const FUNCTION_SUBCOMMANDS = {
  load: storeCommand({
    syntax: 'kv.function.load LOAD [REPLACE] code',
    summary: 'Load a library',
    group: 'internal',
    code: 585,
    flags: ['write', 'denyoom'],
    merge: 'last',
    tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
    run: load,
  }),
  delete: storeCommand({
    syntax: 'kv.function.delete DELETE library',
    summary: 'Delete a library',
    group: 'internal',
    code: 586,
    flags: ['write'],
    merge: 'last',
    tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
    run: remove,
  }),
  flush: storeCommand({
    syntax: 'kv.function.flush FLUSH [ASYNC|SYNC]',
    summary: 'Delete all libraries',
    group: 'internal',
    code: 587,
    flags: ['write'],
    merge: 'last',
    tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
    run: flush,
  }),
  list: storeCommand({
    syntax: 'kv.function.list LIST [LIBRARYNAME pattern] [WITHCODE]',
    summary: 'List libraries',
    group: 'internal',
    code: 588,
    flags: ['readonly'],
    tips: ['nondeterministic_output_order'],
    run: list,
  }),
  stats: storeCommand({
    syntax: 'kv.function.stats STATS',
    summary: 'Count libraries and functions',
    difference: 'Never shows a running function',
    group: 'internal',
    code: 589,
    flags: ['readonly'],
    tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
    run: stats,
  }),
  dump: storeCommand({
    syntax: 'kv.function.dump DUMP',
    summary: 'Serialize all libraries',
    difference: 'The setting `dump-format` selects the format',
    group: 'internal',
    code: 590,
    flags: ['readonly'],
    run: dump,
  }),
  restore: storeCommand({
    syntax: 'kv.function.restore RESTORE payload [FLUSH|APPEND|REPLACE]',
    summary: 'Load libraries from a dump',
    difference: 'Accepts PaxosKV, Redis and Valkey dumps',
    group: 'internal',
    code: 591,
    flags: ['write', 'denyoom'],
    merge: 'last',
    tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
    run: restore,
  }),
} as const;

const COSTLY_PATTERN = limitError(
  'ERR the pattern of LIBRARYNAME takes too long to match: use a simpler one',
);
const NO_LIBRARY_NAME = new ErrorReply('ERR library name argument was not given');
const WRONG_POLICY = new ErrorReply(
  'ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.',
);

function load(store: StoreScope, args: readonly string[], context: Context): Reply {
  const options = args.slice(1, -1);
  const unknown = options.find((option) => asKeyword(option) !== 'REPLACE');
  if (unknown !== undefined) return new ErrorReply(`ERR Unknown option given: ${quotable(unknown)}`);
  const added = addLibraries(store, context, args.slice(-1), options.length > 0 ? 'REPLACE' : 'APPEND');
  return added instanceof ErrorReply ? added : (added[0] as Library).name;
}

function remove(store: StoreScope, [, name]: Arguments<2>): Reply {
  return store.state.definitions.delete('library', name) ? OK : new ErrorReply('ERR Library not found');
}

function flush(store: StoreScope, args: readonly string[]): Reply {
  if (args.length > 2) return tooManyArguments(args);
  if (!isFlushMode(args[1])) return new ErrorReply('ERR FUNCTION FLUSH only supports SYNC|ASYNC option');
  store.state.definitions.clear('library');
  return OK;
}

function list(store: StoreScope, args: readonly string[]): Reply {
  let withCode = false;
  let pattern: string | undefined;
  const reader = new ArgumentReader(args, 1);
  // Redis rejects an option that is repeated.
  while (reader.remaining > 0) {
    if (!withCode && reader.accept('WITHCODE')) withCode = true;
    else if (pattern === undefined && reader.accept('LIBRARYNAME')) pattern = reader.next(NO_LIBRARY_NAME);
    else return new ErrorReply(`ERR Unknown argument ${quotable(reader.next())}`);
  }
  const libraries = matching(store, pattern ?? '*');
  return libraries instanceof ErrorReply
    ? libraries
    : libraries.map((library) => describe(library, withCode));
}

function matching(store: StoreScope, pattern: string): Library[] | ErrorReply {
  if (pattern.length > store.rules.patternBytesMax) return COSTLY_PATTERN;
  const glob = new Glob(pattern.toLowerCase());
  glob.stepsMax = MATCH_STEPS_MAX;
  const libraries = allLibraries(store).filter(({ name }) => glob.matches(name.toLowerCase()));
  store.work.charge(glob.steps / MATCH_STEPS);
  return glob.isSpent ? COSTLY_PATTERN : libraries;
}

function describe(library: Library, withCode: boolean): Reply {
  const functions = library.functions.map(({ name, description, flags }) =>
    mapOf({ name, description, flags: new SetReply(flags.map((flag) => new Status(flag))) }),
  );
  const fields = { library_name: library.name, engine: 'LUA', functions };
  return mapOf(withCode ? { ...fields, library_code: library.code } : fields);
}

/** A script can never be running while this command executes. */
function stats(store: StoreScope): Reply {
  const libraries = allLibraries(store);
  const counts = mapOf({ libraries_count: libraries.length, functions_count: functionCount(libraries) });
  return mapOf({ running_script: null, engines: mapOf({ LUA: counts }) });
}

function dump(store: StoreScope): Reply {
  const codes = allLibraries(store).map(({ code }) => code);
  if (store.rules.dumpTarget(store.keyspace) !== undefined) return dumpRedisLibraries(store, codes);
  const payload = sealPayload(codes.map(withLength).join(''));
  store.work.charge(payload.length / COPIED_BYTES);
  return payload;
}

function restore(store: StoreScope, args: Arguments<2>, context: Context): Reply {
  if (args.length > 3) return tooManyArguments(args);
  const policy = keywordArgument(args[2] ?? 'APPEND', ['APPEND', 'REPLACE', 'FLUSH'], WRONG_POLICY);
  const codes = codesIn(store, args[1]);
  if (codes === undefined) return new ErrorReply('ERR DUMP payload version or checksum are wrong');
  const added = addLibraries(store, context, codes, policy);
  // Here Redis names a library without quotes.
  if (!(added instanceof ErrorReply)) return OK;
  return added.isLimit ? added : new ErrorReply(added.message.replace(/^(ERR Library) '(\w+)'/, '$1 $2'));
}

function codesIn(store: StoreScope, payload: string): string[] | undefined {
  const content = openPayload(payload);
  if (content !== undefined) return [...checkedTexts(content).take(FUNCTIONS_MAX + 1)];
  return store.rules.openRedisLibraries(store, payload);
}

function tooManyArguments([subcommand]: readonly string[]): ErrorReply {
  return new ErrorReply(
    `ERR unknown subcommand or wrong number of arguments for '${subcommand}'. Try FUNCTION HELP.`,
  );
}
