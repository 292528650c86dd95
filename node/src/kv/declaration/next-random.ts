/** The log supplies one random number for a command, `Context.random`. Further ones are derived from it. */

/** The multiples of this number are spread evenly over [0, 1). */
const GOLDEN_RATIO = 0.618_033_988_749_895;

/** Derives another number in [0, 1), for a further attempt or for the next command of a script. */
export function nextRandom(random: number): number {
  const sum = random + GOLDEN_RATIO;
  return sum - Math.floor(sum);
}
