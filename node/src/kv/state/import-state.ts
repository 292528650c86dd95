/** How `paxosctl import` records an unfinished copy of a Redis server in the cluster. */

/** While a database holds this hash, the copy is unfinished, and only paxosctl may write to its databases. */
export const IMPORT_STATE_KEY = 'paxosctl-import:state';

/** The field that says whether the copy covers `all` databases, or only the `one` that holds the hash. */
export const SCOPE_FIELD = 'databases';
export type ImportScope = 'all' | 'one';

/** The field that announces a command which is too large for a transaction, and so cannot name the hash. */
export const ANNOUNCED_FIELD = 'announced';

/** This much of a command identifies it, without reading a long value. */
const ANNOUNCED_ARGUMENTS = 4;
const ANNOUNCED_BYTES = 256;

export function announcement(name: string, args: readonly string[]): string {
  const first = args.slice(0, ANNOUNCED_ARGUMENTS);
  return JSON.stringify([
    name,
    args.length,
    ...first.map((arg) => [arg.length, arg.slice(0, ANNOUNCED_BYTES)]),
  ]);
}
