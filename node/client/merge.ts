/**
 * Yields the items of several iterators as they arrive, until one of them ends or throws. An iterator is
 * advanced only when its last item has been consumed. The caller must stop the remaining ones.
 */
export async function* merge<Item>(sources: readonly AsyncIterator<Item>[]): AsyncGenerator<Item> {
  // `Promise.race` would add a callback to the promise of an idle source for each item of the others.
  const ready: { readonly source: AsyncIterator<Item>; readonly next: Promise<IteratorResult<Item>> }[] = [];
  let wake: (() => void) | undefined;
  const advance = (source: AsyncIterator<Item>): void => {
    const next = source.next();
    const settled = (): void => {
      ready.push({ source, next });
      wake?.();
    };
    next.then(settled, settled);
  };
  const wait = (resolve: () => void): void => {
    wake = resolve;
  };
  for (const source of sources) advance(source);
  for (;;) {
    if (ready.length === 0) await new Promise<void>(wait);
    for (const { source, next } of ready.splice(0)) {
      const result = await next;
      if (result.done === true) return;
      yield result.value;
      advance(source);
    }
  }
}
