/** A stable merge sort that yields between steps. */
import { STEP_COST } from '../limits.ts';
import { COST, type Steps } from './long-work.ts';

/** The number of items that are sorted in one step. */
const RUN_LENGTH = STEP_COST / COST.lookup;

export function* sortInSteps<Item>(
  items: readonly Item[],
  compare: (left: Item, right: Item) => number,
): Steps<Item[]> {
  yield;
  if (items.length <= RUN_LENGTH) return items.toSorted(compare);
  const left = yield* sortInSteps(items.slice(0, items.length >>> 1), compare);
  const right = yield* sortInSteps(items.slice(items.length >>> 1), compare);
  const merged: Item[] = [];
  let next = 0;
  while (merged.length < items.length) {
    const other = merged.length - next;
    const isLeft =
      other === right.length ||
      (next < left.length && compare(left[next] as Item, right[other] as Item) <= 0);
    merged.push((isLeft ? left[next] : right[other]) as Item);
    if (isLeft) next += 1;
    if (merged.length % STEP_COST === 0) yield;
  }
  return merged;
}
