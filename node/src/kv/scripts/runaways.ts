/**
 * Keeps a series of runaway scripts from blocking the log for one whole budget each. A script that is rolled
 * back after much work is *throttled* for several times as long as it ran: it may take only an eighth of the
 * steps that it has wasted, and an eighth of that after each further failure. The lowest budget is still
 * enough for ordinary calls of it. While several scripts are throttled, all others get less as well.
 *
 * The list of throttled scripts is replicated state and expires by the log's time, so a burst that is already
 * in the log is throttled alike on every replica and in every replay. Reads have a list of their own on the
 * replica that executes them.
 */
import { limitError } from '../../../lib/redis/reply.ts';
import { WORK_BUDGET_MIN } from '../limits.ts';
import type { StoreScope } from '../scope/store-scope.ts';
import { LIMIT_PREFIX, settingsReader } from '../state/definitions.ts';
import { workBudget } from '../work/budgets.ts';
import { STEPS_PER_MS } from './limits.ts';

/** This name is written in snapshots, so it must never change. */
const SETTING = `${LIMIT_PREFIX}runaway-scripts`;

/** The budget of other scripts is divided by one of these, by the number of throttled scripts. */
const DIVISORS = [1, 1, 8, 64, 512, 4096] as const;

/** A throttled script may take this share of the steps that it has last wasted. */
const THROTTLED_SHARE = 1 / 8;

/** A script that fails after less than this share of the budget does not start any throttling. */
const HARMLESS_SHARE = 1 / 256;

/** Covers the entries that were proposed together with a short runaway. */
const THROTTLE_MS_MIN = 1_000;
/**
 * Throttling begins when the script is proposed, so it includes the run. It then lasts this many times the
 * duration of the run, so that other clients get time even if the script is resent immediately.
 */
const REST_FACTOR = 3;
/**
 * Caps the throttling after a run, so that a script soon gets its full budget again once the cause of its
 * failure is fixed, however large the budget is.
 */
const REST_MS_MAX = 120_000;

/** An entry lapses when the budget changes, so that raising the budget takes effect at once. */
type Throttled = readonly [name: string, untilMs: number, budget: number, steps: number];

export const THROTTLED = limitError(
  'BUSY another script recently ran out of its budget, so too little work budget is left for this script: it has changed nothing, try again later',
);

/** Returns the part of the work budget that the script may take now. */
export function allowedSteps(store: StoreScope, name: string, budget: number, nowMs: number): number {
  const throttled = throttledScripts(store, budget, nowMs);
  if (throttled.length === 0) return budget;
  const own = throttled.find(([other]) => other === name)?.[3] ?? budget;
  const shared = budget / (DIVISORS[throttled.length] as number);
  return Math.max(WORK_BUDGET_MIN, Math.floor(Math.min(own, shared)));
}

/** Notes a script that was rolled back after `steps`. It is throttled by the next `recordRunaway`. */
export function noteRunaway(store: StoreScope, name: string, steps: number): void {
  if (steps > WORK_BUDGET_MIN) store.scripts.unrecordedRunaway = { name, steps };
}

/** Must be called outside of a transaction, whose rollback would erase the record. */
export function recordRunaway(store: StoreScope, nowMs: number): void {
  const { scripts, state } = store;
  if (scripts.unrecordedRunaway === undefined) return;
  const { name, steps } = scripts.unrecordedRunaway;
  const budget = workBudget(store.keyspace);
  scripts.unrecordedRunaway = undefined;
  const throttled = throttledScripts(store, budget, nowMs);
  const others = throttled.filter(([other]) => other !== name);
  const own = throttled.find(([other]) => other === name);
  if (others.length === DIVISORS.length - 1) return;
  if (throttled.length === 0 && steps < budget * HARMLESS_SHARE) return;
  const runMs = Math.ceil(steps / STEPS_PER_MS);
  const spanMs = Math.max(THROTTLE_MS_MIN, runMs + Math.min(REST_MS_MAX, REST_FACTOR * runMs));
  // A script that was cut short because of the others is throttled as long as they are. Otherwise its entry
  // would lapse at once, and a series of different scripts would keep a large share of the budget.
  const wasCutShort = others.length > 1 && steps >= allowedSteps(store, name, budget, nowMs);
  const othersUntilMs = wasCutShort ? others.map(([, itsUntilMs]) => itsUntilMs) : [];
  // Further failures do not extend the span, so that no series of them locks the script out for ever.
  const untilMs = own?.[1] ?? Math.max(nowMs + spanMs, ...othersUntilMs);
  const entry: Throttled = [name, untilMs, budget, Math.floor(steps * THROTTLED_SHARE)];
  const text = JSON.stringify([...others, entry]);
  if (scripts.isReading) scripts.throttledReads = text;
  else state.definitions.set('setting', SETTING, text);
}

/** Caches the last parsed list, because the list stays in the state even after it has expired. */
let parsed: { readonly text: string; readonly list: readonly Throttled[] } | undefined;
const readThrottled = settingsReader((texts): string | undefined => texts.get(SETTING));
const NONE: readonly Throttled[] = [];

function throttledScripts(
  { scripts, state }: StoreScope,
  budget: number,
  nowMs: number,
): readonly Throttled[] {
  const text = scripts.isReading ? scripts.throttledReads : readThrottled(state.definitions);
  if (text === undefined) return NONE;
  if (parsed?.text !== text) parsed = { text, list: JSON.parse(text) as Throttled[] };
  return parsed.list.filter(([, untilMs, itsBudget]) => nowMs < untilMs && itsBudget === budget);
}
