/** Classifies the commands that a connection answers itself by what happens if a resumption repeats them. */

/**
 * The replies and effects of these commands depend only on their connection, so later writes need not wait
 * for their confirmation. Releases that share a cluster must agree on this list.
 */
export const HARMLESS_COMMANDS: ReadonlySet<string> = new Set([
  'multi',
  'discard',
  'unwatch',
  'select',
  'ping',
  'echo',
  'client|setname',
  'client|setinfo',
  'client|reply',
  'client|caching',
]);

/** These commands affect a replica or its other clients outside the log, so they must not run twice. */
export const UNREPEATABLE_COMMANDS: ReadonlySet<string> = new Set([
  'client|kill',
  'client|unblock',
  'client|pause',
  'client|unpause',
  'config|resetstat',
  'slowlog|reset',
  'latency|reset',
  'monitor',
  'sync',
]);
