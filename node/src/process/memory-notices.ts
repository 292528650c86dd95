/** Logs that a replica is low on memory. The level can change many times a second, so this is throttled. */
import { LogThrottle } from '../../lib/logging/log-throttle.ts';
import type { MemoryGuardOptions } from '../memory/guard.ts';
import { mebibytesText } from '../replica/writes/memory-agreement.ts';

export function memoryLowNotices(
  limitBytes: number,
  log: (text: string) => void,
): MemoryGuardOptions['onChange'] {
  const throttle = new LogThrottle();
  return (level, residentBytes) => {
    if (level !== 'critical' || !throttle.admits()) return;
    log(
      `this replica uses ${mebibytesText(residentBytes)} of its ${mebibytesText(limitBytes)} of memory, and refuses writes that add data until it uses less. ` +
        'If this recurs, give it more memory',
    );
  };
}
