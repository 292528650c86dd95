/** A logarithmic axis: its ends and ticks are 1, 2 or 5 times a power of ten. */

export interface LogScale {
  readonly ticks: readonly number[];
  /** The coordinate of a value. */
  at(value: number): number;
}

const STEPS = [1, 2, 5];

/**
 * The axis runs from the tick below the smallest value, at `start`, to the tick above the largest value, at
 * `end`. All values must be positive.
 */
export function logScale(values: readonly number[], start: number, end: number): LogScale {
  const [min, max] = [Math.min(...values), Math.max(...values)];
  if (!(min > 0 && Number.isFinite(max))) throw new RangeError('a logarithmic axis needs values above 0');
  const candidates: number[] = [];
  for (let power = Math.floor(Math.log10(min)); power <= Math.ceil(Math.log10(max)); power += 1) {
    // Parsing a string avoids the rounding errors of multiplying by a negative power of ten.
    candidates.push(...STEPS.map((step) => Number(`${step}e${power}`)));
  }
  const first = candidates.findLastIndex((tick) => tick <= min);
  const last = candidates.findIndex((tick) => tick >= max);
  // An axis has at least two ticks, even for a single value.
  const ticks = candidates.slice(first, Math.max(last, first + 1) + 1);
  const [low = min, high = max] = [ticks[0], ticks.at(-1)];
  return {
    ticks,
    at: (value) => start + ((end - start) * Math.log(value / low)) / Math.log(high / low),
  };
}
