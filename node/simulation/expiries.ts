/**
 * Checks at the end of a run that every key and field with a TTL expires without further writes, regardless
 * of what happened to the clocks.
 */
import { commandByName } from '../src/kv/execution/registry.ts';
import type { Outcome } from '../src/replica/replica-api.ts';
import { FIELDS } from './clients/collection-calls.ts';
import type { Machine } from './machine/machine.ts';

/** Describes the first remaining key that has a TTL. Undefined if there is none. */
export function endlessKey(machines: readonly Machine[]): string | undefined {
  for (const machine of machines) {
    const keys = ask(machine, 'KEYS', '*');
    if (!Array.isArray(keys)) return `Liveness: replica ${machine.place} does not list its keys`;
    const key = (keys as string[]).find((each) => Number(ask(machine, 'PEXPIRETIME', each)) > 0);
    if (key !== undefined) {
      const leftMs = Number(ask(machine, 'PTTL', key));
      return `Liveness: key ${key} has not expired on replica ${machine.place}: it has ${leftMs} ms left`;
    }
    const hash = (keys as string[]).find((each) => hasFieldExpiry(machine, each));
    if (hash !== undefined) return `Liveness: a field of ${hash} has not expired on replica ${machine.place}`;
  }
  return undefined;
}

function hasFieldExpiry(machine: Machine, key: string): boolean {
  const expiries = ask(machine, 'HPEXPIRETIME', key, 'FIELDS', String(FIELDS.length), ...FIELDS);
  return Array.isArray(expiries) && expiries.some((expiry) => Number(expiry) > 0);
}

function ask({ replica }: Machine, name: string, ...args: string[]): Outcome | undefined {
  const command = commandByName(name);
  return command === undefined ? undefined : replica?.clients.readStale(command.code, args);
}
