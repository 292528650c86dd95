/** Concurrency hides the latency of the destination, and this limit bounds the number of files in memory. */
const AT_ONCE = 8;

/**
 * Runs `work` on several items concurrently and yields the results in order. A failure is thrown only when
 * its item is reached.
 */
export async function* inOrder<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): AsyncGenerator<Result> {
  const started: Promise<Result>[] = [];
  for (const item of items) {
    const result = work(item);
    // Prevents Node.js from reporting an early rejection as unhandled.
    void Promise.allSettled([result]);
    started.push(result);
    if (started.length === AT_ONCE) yield await (started.shift() as Promise<Result>);
  }
  for (const result of started) yield await result;
}
