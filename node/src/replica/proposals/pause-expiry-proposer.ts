/** Ends `CLIENT PAUSE` in the log when its time is over, so that no replica releases a write too early. */
import { endOf, pauseOf } from '../../kv/state/client-pause.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import type { Applier } from '../apply/applier.ts';
import { StepwiseProposer } from '../bundles/stepwise-proposer.ts';
import type { TimeKeeper } from '../time/time-keeper.ts';

export class PauseExpiryProposer extends StepwiseProposer<Applier> {
  readonly #time: Pick<TimeKeeper, 'nowMs'>;

  constructor(applier: Applier, time: Pick<TimeKeeper, 'nowMs'>) {
    super(applier);
    this.#time = time;
  }

  protected hasWork(): boolean {
    const pause = pauseOf(this.applier.store.state.definitions);
    return pause !== undefined && endOf(pause) <= this.#time.nowMs;
  }

  protected nextSteps(): QueuedCommand[] {
    return [{ code: INTERNAL.pause, args: ['expire'] }];
  }
}
