/** When backups are due. The archiver and the operator both read a schedule with this parser. */
import { Cron } from 'croner';

/** The first time after the given one; undefined if there is none. */
export type Schedule = (afterMs: number) => number | undefined;

/** `rule` is the one that the text breaks, and follows the name of the setting in an error. */
export type ParsedSchedule =
  | { readonly schedule: Schedule; readonly rule?: undefined }
  | { readonly schedule?: undefined; readonly rule: string };

export function parseSchedule(text: string): ParsedSchedule {
  // The library would interpret it as a single date.
  if (text.includes(':')) return invalid('a time of day is written as minute and hour, without a colon');
  try {
    const cron = new Cron(text, { utcOffset: 0, sloppyRanges: true });
    if (cron.nextRun() === null) return invalid('no future day matches it');
    return { schedule: (afterMs) => cron.nextRun(new Date(afterMs))?.getTime() };
  } catch (error) {
    return invalid(reasonOf((error as Error).message));
  }
}

function invalid(reason: string): ParsedSchedule {
  return { rule: `must be a cron expression such as "30 2 * * *" or @hourly (${reason})` };
}

/** Rewords the library's messages for the mistakes that are easiest to make. */
function reasonOf(message: string): string {
  const [, stepMax] = /steps cannot be greater .*\((\d+)\)/.exec(message) ?? [];
  if (stepMax !== undefined) return `a step applies within its own field, so it can be at most ${stepMax}`;
  if (message.includes('From value is larger')) return 'a range must ascend: write 22-2 as 22-23,0-2';
  return message.replace(/^CronPattern: /, '');
}
