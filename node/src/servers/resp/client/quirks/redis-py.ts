import type { Client } from '../client.ts';

/**
 * Every cluster client repeats a request after `MOVED`, but only some do after `CLUSTERDOWN`. redis-py is one
 * of these, and its older releases take a master that redirects to itself for a replica.
 */
export function mistakesSelfRedirection({ libraryName }: Pick<Client, 'libraryName'>): boolean {
  return /^(?:redis|valkey)-py/.test(libraryName);
}
