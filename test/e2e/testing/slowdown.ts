/** Fits the load of the endurance story to a machine whose cores it would saturate. */

/** With a higher factor, a single job would be larger than is usual for a queue. */
const SLOWDOWN_MAX = 10;

const text = process.env['E2E_ENDURANCE_SLOWDOWN'] ?? '1';

/** The clients pause this many times as long, and their jobs are this many times as large. */
export const SLOWDOWN = Number(text);

if (!Number.isInteger(SLOWDOWN) || SLOWDOWN < 1 || SLOWDOWN > SLOWDOWN_MAX)
  throw new Error(`E2E_ENDURANCE_SLOWDOWN must be an integer from 1 to ${SLOWDOWN_MAX}, but is "${text}".`);
