/** Distinguishes arrays from maps when a table is encoded. */
import type { LuaTable } from '../values.ts';

/** The number of keys, and the highest one if all are positive integers of 32 bits. */
export function shapeOf(table: LuaTable): { count: number; highest: number | undefined } {
  let count = 0;
  let highest = 0;
  for (let at = table.seek(0); at >= 0; at = table.seek(at + 1)) {
    const key = table.keyAt(at);
    highest = Math.max(highest, typeof key === 'number' && key > 0 && key === (key | 0) ? key : Infinity);
    count++;
  }
  return { count, highest: highest === Infinity ? undefined : highest };
}
