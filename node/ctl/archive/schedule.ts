/** When backups are due. */
import { Cron } from 'croner';
import { InvalidInput } from '../../src/errors.ts';

/** The first time after the given one; undefined if there is none. */
export type Schedule = (afterMs: number) => number | undefined;

/** Throws `InvalidInput`. */
export function parseSchedule(text: string): Schedule {
  const rule = 'must be a cron expression that matches some day, such as "30 2 * * *" or @hourly';
  // The library would take it for a single date.
  if (text.includes(':')) throw new InvalidInput('--schedule', text, rule);
  try {
    const cron = new Cron(text, { utcOffset: 0, sloppyRanges: true });
    if (cron.nextRun() !== null) return (afterMs) => cron.nextRun(new Date(afterMs))?.getTime();
  } catch (cause) {
    throw new InvalidInput('--schedule', text, rule, { cause });
  }
  throw new InvalidInput('--schedule', text, rule);
}
