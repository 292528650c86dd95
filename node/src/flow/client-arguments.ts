/** Finds a client's arguments inside the wrappers for its user, session and database, without copying them. */
import { namesDatabase } from '../kv/wrappers/in-database.ts';
import { INTERNAL } from '../kv/wrappers/internal-codes.ts';

/** Returns the index of the first one. If that is not 0, the code of the client's command precedes it. */
export function clientArgumentsStart(code: number, args: readonly string[]): number {
  let start = 0;
  for (let head = headOf(code); head > 0; head = headOf(Number(args[start - 1]))) start += head;
  return start;
}

function headOf(code: number): number {
  if (namesDatabase(code)) return 2;
  if (code === INTERNAL.asUser || code === INTERNAL.readAsUser) return 3;
  return code === INTERNAL.once ? 4 : 0;
}
