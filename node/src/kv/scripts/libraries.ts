/**
 * The function libraries of the cluster. Each is stored as a line of JSON that lists its functions, followed
 * by its code. So a replica that starts from a snapshot compiles a library only when it is called.
 */
import { BudgetExceeded } from '../lua/budget.ts';
import { LuaError } from '../lua/call-stack.ts';
import { call } from '../lua/calls.ts';
import type { Chunk } from '../lua/compiler/compiler.ts';
import { toText } from '../lua/numbers.ts';
import type { Context } from '../declaration/command.ts';
import { ErrorReply, limitError } from '../../../lib/redis/reply.ts';
import type { StoreScope } from '../scope/store-scope.ts';
import { CompiledChunks, refuseLength, TooComplex } from './compiled-chunks.ts';
import type { ReadonlyDefinitions } from '../state/definitions.ts';
import { type FunctionInfo, runBody } from './library-body.ts';
import { COMPILED_BYTES, FUNCTIONS_MAX, LOAD_STEPS_MAX, STORED_LIBRARY_BYTES_MAX } from './limits.ts';
import { raise } from './redis-library.ts';
import { errorText, excessText, runningClient, type Script, withinBudget } from './run-script.ts';
import { LimitReached, ScriptClient } from './script-client.ts';
import { parseLibraryName } from './shebang.ts';

export interface Library {
  readonly name: string;
  readonly code: string;
  readonly functions: readonly FunctionInfo[];
}

/** Selects which existing libraries are deleted: none, those with the same names, or all. */
export type LoadPolicy = 'APPEND' | 'REPLACE' | 'FLUSH';

const NOT_FOUND = new ErrorReply('ERR Function not found');
const LONG_DESCRIPTIONS = limitError(
  `ERR the library is too large: with its descriptions it takes more than ${STORED_LIBRARY_BYTES_MAX} bytes, shorten them`,
);
const NOT_REGISTERED =
  'ERR the library no longer registers this function at the current cluster version, load it again with FUNCTION LOAD REPLACE';
/** All loads count as one script when they run away. No function can have this name. */
const LOADER = { name: 'FUNCTION LOAD', globals: 'functions', stepsMax: LOAD_STEPS_MAX } as const;

const chunks = new CompiledChunks('@user_function');

export function clearCompiledLibraries(): void {
  chunks.clear();
}

export function noRoom({ rules }: StoreScope): ErrorReply {
  return limitError(
    `ERR the libraries are too large: the limit is ${FUNCTIONS_MAX} functions and ${rules.compiledAtOnceBytesMax} bytes in all, remove some with FUNCTION DELETE`,
  );
}

export function allLibraries(store: StoreScope): readonly Library[] {
  const libraries = store.state.definitions.derived('library', decodeLibraries);
  store.work.charge(functionCount(libraries));
  return libraries;
}

export function functionCount(libraries: readonly Library[]): number {
  return libraries.reduce((count, { functions }) => count + functions.length, 0);
}

/** Counts the functions outside of a command, without charging work. */
export function countFunctions(definitions: ReadonlyDefinitions): number {
  return functionCount(definitions.derived('library', decodeLibraries));
}

/** Returns undefined if there is no such function. `name` must be in lower case. */
export function functionFlags(definitions: ReadonlyDefinitions, name: string): readonly string[] | undefined {
  return definitions.derived('library', indexFunctions).get(name)?.flags;
}

/** `name` must be in lower case. */
export function findFunction(store: StoreScope, name: string): Script | ErrorReply {
  return store.state.definitions.derived('library', indexFunctions).get(name) ?? NOT_FOUND;
}

/** Adds the libraries atomically: either all of them or none. */
export function addLibraries(
  store: StoreScope,
  context: Context,
  codes: readonly string[],
  policy: LoadPolicy,
): Library[] | ErrorReply {
  const bytes = codes.reduce((sum, code) => sum + code.length, 0);
  if (codes.length > FUNCTIONS_MAX || bytes > store.rules.compiledAtOnceBytesMax) return noRoom(store);
  store.work.charge(bytes / COMPILED_BYTES);
  const client = new ScriptClient(store, context, true, undefined);
  const added = withinBudget(client, LOADER, context, () => loadAll(store, codes));
  if (added instanceof BudgetExceeded)
    return limitError(`ERR FUNCTION LOAD timeout: the library ${excessText(added)}`);
  if (added instanceof ErrorReply) return added;
  const replaced = new Set(policy === 'REPLACE' ? added.map(({ name }) => name) : []);
  const kept = policy === 'FLUSH' ? [] : allLibraries(store).filter(({ name }) => !replaced.has(name));
  const refusal = refuseTogether(store, [...kept, ...added]);
  if (refusal !== undefined) return refusal;
  if (added.some((library) => encodeLibrary(library).length > STORED_LIBRARY_BYTES_MAX))
    return LONG_DESCRIPTIONS;
  if (policy === 'FLUSH') store.state.definitions.clear('library');
  for (const library of added) store.state.definitions.set('library', library.name, encodeLibrary(library));
  return added;
}

function loadAll(store: StoreScope, codes: readonly string[]): Library[] | ErrorReply {
  const libraries: Library[] = [];
  for (const code of codes) {
    const name = refuseLength(store, code) ?? parseLibraryName(code);
    if (name instanceof ErrorReply) return name;
    const functions = functionsOf(code);
    if (functions instanceof ErrorReply) return functions;
    if (functions.length === 0) return new ErrorReply('ERR No functions registered');
    libraries.push({ name, code, functions });
  }
  return libraries;
}

function functionsOf(code: string): FunctionInfo[] | ErrorReply {
  let isCompiled = false;
  try {
    const { chunk } = chunks.get(runningClient().store, code);
    isCompiled = true;
    return Array.from(runBody(chunk, 'load').values(), ({ name, description, flags }) => ({
      name,
      description,
      flags,
    }));
  } catch (error) {
    if (error instanceof TooComplex) return tooLarge(error);
    if (!(error instanceof LuaError)) throw error;
    return new ErrorReply(
      isCompiled
        ? `ERR Error registering functions: ${errorText(error)}`
        : `ERR Error compiling function: ${toText(error.value)}`,
    );
  }
}

/** The budget may have been lowered since the library was loaded. */
function chunkOfLoaded(code: string): Chunk {
  try {
    return chunks.get(runningClient().store, code).chunk;
  } catch (error) {
    if (error instanceof TooComplex) throw new LimitReached(tooLarge(error));
    throw error;
  }
}

function tooLarge({ message }: TooComplex): ErrorReply {
  return limitError(`ERR the library is too large: ${message}`);
}

function refuseTogether(store: StoreScope, libraries: readonly Library[]): ErrorReply | undefined {
  if (functionCount(libraries) > FUNCTIONS_MAX) return noRoom(store);
  const libraryNames = new Set<string>();
  const functionNames = new Set<string>();
  let bytes = 0;
  for (const library of libraries) {
    if (libraryNames.has(library.name)) return new ErrorReply(`ERR Library '${library.name}' already exists`);
    libraryNames.add(library.name);
    bytes += library.code.length;
    for (const { name, description } of library.functions) {
      if (functionNames.has(name.toLowerCase())) return new ErrorReply(`ERR Function ${name} already exists`);
      functionNames.add(name.toLowerCase());
      bytes += name.length + (description?.length ?? 0);
    }
  }
  return bytes > store.rules.compiledAtOnceBytesMax ? noRoom(store) : undefined;
}

function encodeLibrary({ functions, code }: Library): string {
  return `${JSON.stringify(functions)}\n${code}`;
}

/** Returns the code in the text of a library's definition. */
export function codeOfLibrary(text: string): string {
  return text.slice(text.indexOf('\n') + 1);
}

function decodeLibraries(texts: ReadonlyMap<string, string>): Library[] {
  return Array.from(texts, ([name, text]) => {
    const end = text.indexOf('\n');
    return { name, code: codeOfLibrary(text), functions: JSON.parse(text.slice(0, end)) as FunctionInfo[] };
  });
}

function indexFunctions(texts: ReadonlyMap<string, string>): Map<string, Script> {
  const index = new Map<string, Script>();
  for (const { code, functions } of decodeLibraries(texts)) {
    for (const { name, flags } of functions) {
      const lower = name.toLowerCase();
      const run: Script['run'] = (keys, args) => {
        const registration = runBody(chunkOfLoaded(code), 'call').get(lower);
        // The body may depend on what a cluster version changes, such as `redis.REDIS_VERSION`.
        if (registration === undefined) raise(NOT_REGISTERED);
        return call(registration.callback, [keys, args]);
      };
      index.set(lower, { name, flags, globals: 'functions', run });
    }
  }
  return index;
}
