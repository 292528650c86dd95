/** Runs the seeds of an exploration on several threads until its time is up. */
import { SeedThread } from '../seed-thread.ts';
import type { Subject } from '../subjects.ts';
import type { Exploration, Trial } from './exploration.ts';

export interface ExploreOptions {
  readonly threads: number;
  readonly worker: URL;
  readonly isOver: () => boolean;
  /** Called after each seed. */
  readonly onResult: (trial: Trial, failure: string | undefined) => void;
}

export async function explore(exploration: Exploration, options: ExploreOptions): Promise<void> {
  await Promise.all(Array.from({ length: options.threads }, () => work(exploration, options)));
}

/** Each simulation keeps its thread, because V8 needs many runs to optimize it. */
async function work(exploration: Exploration, { worker, isOver, onResult }: ExploreOptions): Promise<void> {
  await using opened = new AsyncDisposableStack();
  const threads = new Map<Subject, SeedThread<Subject>>();
  while (!isOver()) {
    const subject = exploration.dueSubject;
    const trial = exploration.begin(subject);
    const thread = threads.get(subject) ?? opened.use(await SeedThread.start({ subject, worker }));
    threads.set(subject, thread);
    const startMs = performance.now();
    const { failure } = await thread.run(trial.seed);
    exploration.end(trial, performance.now() - startMs, failure);
    onResult(trial, failure);
    if (failure === undefined) continue;
    threads.delete(subject);
    await thread[Symbol.asyncDispose]();
  }
}
