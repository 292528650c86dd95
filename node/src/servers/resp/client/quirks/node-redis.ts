import type { Client } from '../client.ts';

/**
 * Socket.IO asks only the masters in the map of node-redis for their subscribers. Publishing causes no
 * redirection, so that map can name a former leader for ever. node-redis sends `READONLY` to all other nodes.
 */
export function takesNodeForMaster({
  libraryName,
  readOnly,
}: Pick<Client, 'libraryName' | 'readOnly'>): boolean {
  return !readOnly && libraryName.startsWith('node-redis');
}
