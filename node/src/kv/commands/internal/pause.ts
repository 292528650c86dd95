/** The steps of `CLIENT PAUSE` and `CLIENT UNPAUSE` in the log. */
import { storeCommand } from '../../scope/store-scope.ts';
import { endOf, type Pause, pauseOf, type PauseMode, setPause } from '../../state/client-pause.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';

/** An announcement lapses after this time, in case its replica has failed. It outlasts an election. */
const ANNOUNCED_MS = 5_000;

/** Returns 1 if there is a pause afterwards. The step `enforce` begins none. */
export const PAUSE_COMMAND = storeCommand({
  syntax: 'kv.pause step [mode] [duration]',
  summary: 'Announce, enforce or end a pause of the clients',
  group: 'internal',
  code: INTERNAL.pause,
  flags: ['write'],
  run({ state: { definitions } }, args, { nowMs }) {
    const pause = afterStep(pauseOf(definitions), args, nowMs);
    setPause(definitions, pause);
    return pause === undefined ? 0 : 1;
  },
});

/** As in Redis, overlapping pauses have the later end and the stricter mode. */
function afterStep(
  pause: Pause | undefined,
  [step, given, duration]: readonly string[],
  nowMs: number,
): Pause | undefined {
  const mode: PauseMode = given === 'all' || pause?.mode === 'all' ? 'all' : 'write';
  if (step === 'announce')
    return { mode, announcedUntilMs: nowMs + ANNOUNCED_MS, enforcedUntilMs: pause?.enforcedUntilMs ?? 0 };
  if (pause === undefined || step === 'end') return undefined;
  if (step !== 'enforce') return endOf(pause) <= nowMs ? undefined : pause;
  const enforcedUntilMs = Math.max(pause.enforcedUntilMs, nowMs + Number(duration));
  return { mode, announcedUntilMs: 0, enforcedUntilMs };
}
