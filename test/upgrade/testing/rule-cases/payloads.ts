/** The payloads of `DUMP` and `RESTORE`, which changed at version 5. */
import { Checksum } from '../../../../node/lib/redis/rdb/checksum.ts';
import { configure } from '../log-commands.ts';
import type { StateMachines } from '../state-machines.ts';
import { assertChange, inEachUnit, range, type RuleCase } from './rule-case.ts';

function dumpFormat(machines: StateMachines): void {
  machines.apply(['SET', 'a', 'hello']);
  for (const command of [...inEachUnit(['DUMP', 'a']), ['kv.function.dump', 'DUMP']])
    assertChange(machines, [command], 5, /PXKV/, /^(?!.*PXKV)/s);
}

/**
 * Version 4 refuses this set only because it counts both 32 bytes per member and the search for duplicates.
 */
function restoredMemory(machines: StateMachines): void {
  const members = range(0x10000).map((member) => `\x3f${member.padEnd(63)}`);
  const content = `\x02\x80\0\x01\0\0${members.join('')}\x06\0`;
  const checksum = new Checksum();
  checksum.addText(content);
  machines.apply(configure('work-budget 4000000000'), ['kv.scriptmemory', String(16 << 20)]);
  assertChange(
    machines,
    [['RESTORE', 'a', '0', content + checksum.text, 'REPLACE']],
    5,
    /memory budget/,
    /OK/,
  );
}

export const PAYLOAD_CASES: readonly RuleCase[] = [
  { name: 'the format of payloads', since: 3, run: dumpFormat },
  { name: 'the memory of RDB payloads', since: 4, run: restoredMemory },
];
