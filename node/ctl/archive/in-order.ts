/** Hides the latency of a destination, and bounds how many files are in memory. */
const AT_ONCE = 8;

/** The results of `work`, which runs for several items at once. A failure counts only when its turn comes. */
export async function* inOrder<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): AsyncGenerator<Result> {
  const started: Promise<Result>[] = [];
  for (const item of items) {
    const result = work(item);
    // Keeps Node.js from taking an early rejection for an unhandled one.
    void Promise.allSettled([result]);
    started.push(result);
    if (started.length === AT_ONCE) yield await (started.shift() as Promise<Result>);
  }
  for (const result of started) yield await result;
}
