/** A logarithmic axis: its ends and ticks are 1, 2 or 5 times a power of ten. */

export interface LogScale {
  readonly ticks: readonly number[];
  /** The coordinate of a value. */
  at(value: number): number;
}

const STEPS = [1, 2, 5];

/**
 * From the tick below the smallest value, at `start`, to the one above the largest, at `end`. All values are
 * above 0.
 */
export function logScale(values: readonly number[], start: number, end: number): LogScale {
  const [min, max] = [Math.min(...values), Math.max(...values)];
  if (!(min > 0 && Number.isFinite(max))) throw new RangeError('a logarithmic axis needs values above 0');
  const candidates: number[] = [];
  for (let power = Math.floor(Math.log10(min)); power <= Math.ceil(Math.log10(max)); power += 1) {
    // Read from a text, since 5 * 10 ** -1 has no exact result.
    candidates.push(...STEPS.map((step) => Number(`${step}e${power}`)));
  }
  const first = candidates.findLastIndex((tick) => tick <= min);
  const last = candidates.findIndex((tick) => tick >= max);
  // One value alone still needs an axis.
  const ticks = candidates.slice(first, Math.max(last, first + 1) + 1);
  const [low = min, high = max] = [ticks[0], ticks.at(-1)];
  return {
    ticks,
    at: (value) => start + ((end - start) * Math.log(value / low)) / Math.log(high / low),
  };
}
