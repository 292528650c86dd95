/**
 * The work of a command that wraps others. A wrapped command is charged when it is executed, so this covers
 * only the wrapper's own work, which is done even if no command is executed.
 */
import type { ChargingState } from './element-meter.ts';
import type { WorkMeter } from './work-meter.ts';

/** Decoding a command, and checking it against the limits of a transaction. */
export const DECODED_COMMAND_WORK = 1 / 16;

export function chargeWrapper(
  { state, work }: { readonly state: ChargingState; readonly work: WorkMeter },
  units: number,
): void {
  if (state.rules.chargesBytes) work.charge(units);
}
