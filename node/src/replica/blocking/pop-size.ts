/** Predicts how much a pop will take, from the data that this replica has applied. */
import { keysOfCommand } from '../../kv/acl/catalog.ts';
import { commandByCode, knownCommand } from '../../kv/execution/registry.ts';
import type { Store } from '../../kv/store.ts';
import { leadingNumber } from '../../kv/wrappers/wrapped-arguments.ts';
import { clientArgumentsStart, clientCommand } from '../../kv/wrappers/wrapped-commands.ts';

/** What a pop asks for. */
export interface PopRequest {
  readonly database?: number;
  readonly keys: readonly string[];
  readonly count: number;
}

/** Whether a client's request is a pop that never blocks. */
export function isPlainPop(code: number, args: readonly string[]): boolean {
  const start = clientArgumentsStart(code, args);
  return commandByCode(start === 0 ? code : leadingNumber(args[start - 1]))?.popCount !== undefined;
}

/** `isPlainPop` must hold. The arguments of the pop need not be valid. */
export function plainPopRequest(sentCode: number, sentArgs: readonly string[]): PopRequest {
  const { code, args, database } = clientCommand(sentCode, sentArgs);
  const { name, countKeys, popCount } = knownCommand(code);
  const keys = countKeys === undefined ? args.slice(0, 1) : keysOfCommand(name, args).map(({ key }) => key);
  return { database, keys, count: popCount?.(args) ?? 0 };
}

/** It assumes elements of the average size. A packed collection is small, and counts as nothing. */
export function expectedPopBytes(store: Store, { database = 0, keys, count }: PopRequest): number {
  const records = store.isReleased ? undefined : store.databases.find(database)?.storage.records;
  if (records === undefined || !(count > 0)) return 0;
  let bytes = 0;
  for (const key of keys) {
    const id = records.idOf(key);
    const type = id < 0 ? undefined : records.heap.typeOf(id);
    if (type !== 'list' && type !== 'set' && type !== 'zset') continue;
    const contents = records.contentsOf(id);
    if (typeof contents === 'string') continue;
    bytes = Math.max(bytes, contents.bytes * Math.min(1, count / (contents.roots[0]?.length ?? 1)));
  }
  return Math.ceil(bytes);
}
