/** Explains why PaxosKV lacks some common administrative commands of Redis, and what to use instead. */

const NO_PAUSE =
  'a pause of one replica would not stop writes at the others, and a change of leader needs none; to stop the writes of a user at all replicas, use ACL SETUSER <user> -@write';

/**
 * By name in lower case. The errors still begin like those for any unknown command, which clients look for.
 */
export const MISSING_COMMANDS: ReadonlyMap<string, string> = new Map([
  ['client|pause', NO_PAUSE],
  ['client|unpause', NO_PAUSE],
  [
    'migrate',
    'PaxosKV can not move a key to another server atomically; to copy keys, use paxosctl export --format resp | redis-cli --pipe',
  ],
]);
