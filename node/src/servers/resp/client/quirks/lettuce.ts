import type { Client } from '../client.ts';

/**
 * With `ReadFrom.REPLICA`, Lettuce fails unless `INFO` lists replicas, and it never asks them for their role.
 * Its older releases send no library name, but unlike other clients of their time, they default to RESP3.
 */
export function mayBeLettuce({ libraryName, protocol }: Pick<Client, 'libraryName' | 'protocol'>): boolean {
  return libraryName === '' ? protocol === 3 : /lettuce/i.test(libraryName);
}
