/** Closes several servers or other parts at once. */
import type { StartTimer } from '../../lib/net/pausable-timer.ts';

export interface Closable {
  close(done: () => void, startTimer?: StartTimer): void;
}

export function closeAll(parts: readonly Closable[], done: () => void, startTimer?: StartTimer): void {
  if (parts.length === 0) return done();
  let open = parts.length;
  const closed = (): void => {
    open -= 1;
    if (open === 0) done();
  };
  for (const part of parts) part.close(closed, startTimer);
}

/** Parts that are closed only once, although both a halt and the later shutdown close the group. */
export class ClosableGroup implements Closable {
  readonly #open: Closable[];

  constructor(parts: readonly Closable[]) {
    this.#open = [...parts];
  }

  /** Empty once the group has begun to close. */
  get open(): readonly Closable[] {
    return this.#open;
  }

  close(done: () => void, startTimer?: StartTimer): void {
    closeAll(this.#open.splice(0), done, startTimer);
  }
}
