/** The log messages about the memory of a replica. */
import { LogThrottle } from '../../../lib/logging/log-throttle.ts';
import type { MemoryGuardOptions } from '../../flow/guard/guard.ts';
import { mebibytesText } from '../../replica/members/memory-agreement.ts';
import type { MemoryBudget } from '../../../lib/memory/budget.ts';

/** The level can change many times a second, so this is throttled. */
export function memoryLowNotices(
  budget: MemoryBudget,
  log: (text: string) => void,
): MemoryGuardOptions['onChange'] {
  const throttle = new LogThrottle();
  return (level, residentBytes) => {
    if (level !== 'critical' || !throttle.admits()) return;
    log(
      `this replica uses ${mebibytesText(residentBytes)} of its ${mebibytesText(budget.limitBytes)} of memory, and refuses writes that add data until it uses less. ` +
        'If this recurs, give it more memory',
    );
  };
}

export function memoryResizedText({ limitBytes, dataBytes }: MemoryBudget): string {
  return `the memory limit has changed to ${mebibytesText(limitBytes)}, so this replica can safely hold ${mebibytesText(dataBytes)} of data`;
}
