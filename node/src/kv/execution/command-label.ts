/**
 * Names a command for logs and status pages. A label never contains an argument, which may be a value or a
 * password.
 */
import { commandByCode } from './registry.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { wrappedCommands } from '../wrappers/wrapped-commands.ts';

/** Keeps a label short enough for one line of a log or status table. */
const INNER_LABELS_MAX = 8;

/** Internal commands that clients know by another name. */
const PUBLIC_NAMES: ReadonlyMap<number, string> = new Map([
  [INTERNAL.exec, 'EXEC'],
  [INTERNAL.readExec, 'EXEC'],
  [INTERNAL.select, 'SELECT'],
  [INTERNAL.once, 'PXKV.ONCE'],
]);

/**
 * For example `SET`, or `PXKV.ONCE(EXEC(SET, INCR))`. Each distinct command of a transaction is listed once.
 */
export function commandLabel(code: number, args: readonly string[]): string {
  const name = PUBLIC_NAMES.get(code) ?? commandByCode(code)?.name ?? `unknown command ${code}`;
  let inner: string[];
  try {
    inner = [
      ...new Set(
        Iterator.from(wrappedCommands(code, args)).map((each) => commandLabel(each.code, each.args)),
      ),
    ];
  } catch {
    // Malformed arguments may be the very failure that is being reported.
    inner = ['unreadable'];
  }
  if (inner.length > INNER_LABELS_MAX) inner = [...inner.slice(0, INNER_LABELS_MAX), '...'];
  return inner.length === 0 ? name : `${name}(${inner.join(', ')})`;
}
