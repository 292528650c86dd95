/** Starts the liveness thread, and sets the flags of V8 once that thread has loaded its code. */
import { LivenessThread } from '../../link/liveness/liveness-thread.ts';
import { EXIT_TRY_AGAIN } from '../exit-codes.ts';
import { setV8Flags } from '../v8-flags.ts';
import type { Exit } from './exit.ts';

export function startLiveness(exit: Exit): LivenessThread {
  const liveness = new LivenessThread(({ message }) =>
    exit.end(
      EXIT_TRY_AGAIN,
      'liveness-failed',
      `the liveness thread failed, so this replica is stopping: ${message}`,
    ),
  );
  void liveness.started.then(setV8Flags);
  return liveness;
}
