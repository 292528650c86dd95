import type { Client } from '../client.ts';

/**
 * Jedis sends a request again after 2 s without a reply, and the request then runs twice. One that has been
 * held for longer than this has too little time left, so it gets a redirection, which restarts the timeout.
 */
export const JEDIS_RELEASE_MS_MAX = 500;

export function isJedis({ libraryName }: Pick<Client, 'libraryName'>): boolean {
  return libraryName.startsWith('jedis');
}
