/**
 * Finds the name and the first key of a request. The command table would cost the gateway megabytes, so this
 * lists only the exceptions, and a test compares them with the table. A mistake would cost a redirection.
 */

function names(list: string): ReadonlySet<string> {
  return new Set(list.split(/\s+/));
}

export const ENDS_TRANSACTION = names('discard exec reset');

const CONTAINERS = names('acl client config function pubsub pxkv.session script');

/** Any shard gives the same reply to these. */
const ANYWHERE = names(`asking auth client|caching client|reply discard echo exec hello multi ping pxkv.once
  pxkv.rollbackonerror pxkv.stoponerror quit readonly readwrite reset select unwatch wait waitaof`);

/** These concern a server, and go to shard 0 while it is available, so that their replies are consistent. */
const ABOUT_SERVER = names(`bgrewriteaof bgsave cluster command dbsize debug flushall flushdb info keys
  lastsave latency lolwut module monitor pfselftest psubscribe publish punsubscribe randomkey replconf
  replicaof role save scan slaveof slowlog subscribe swapdb sync time unsubscribe`);

const KEY_IS_SECOND = names('bitop memory object pfdebug pubsub|shardnumsub xgroup xinfo');
const COUNT_IS_FIRST = names('lmpop msetex sintercard zdiff zinter zintercard zmpop zunion');
const COUNT_IS_SECOND = names('blmpop bzmpop eval eval_ro evalsha evalsha_ro fcall fcall_ro');

export interface NamedRequest {
  /** In lower case, such as `get` or `script|load`. For `PXKV.ONCE`, it is that of the inner command. */
  readonly name: string;
  /** The first key or shard channel. */
  readonly key: string | undefined;
  readonly isAboutServer: boolean;
}

export function describeRequest(given: readonly string[]): NamedRequest {
  const outer = given[0]?.toLowerCase() ?? '';
  const words = outer === 'pxkv.once' ? given.slice(3) : given;
  const command = words === given ? outer : (words[0]?.toLowerCase() ?? '');
  const isContainer = CONTAINERS.has(command);
  const name = isContainer ? `${command}|${words[1]?.toLowerCase() ?? ''}` : command;
  if (ANYWHERE.has(name)) return { name, key: undefined, isAboutServer: false };
  const isAboutServer = isContainer ? !KEY_IS_SECOND.has(name) : ABOUT_SERVER.has(name);
  return { name, key: isAboutServer ? undefined : firstKey(name, words), isAboutServer };
}

function firstKey(name: string, words: readonly string[]): string | undefined {
  if (COUNT_IS_SECOND.has(name)) return words[2] === '0' ? undefined : words[3];
  if (COUNT_IS_FIRST.has(name) || KEY_IS_SECOND.has(name)) return words[2];
  if (name !== 'xread' && name !== 'xreadgroup') return words[1];
  const firstOption = name === 'xread' ? 1 : 4;
  const streams = words.findIndex((word, at) => at >= firstOption && word.toLowerCase() === 'streams');
  return streams < 0 ? undefined : words[streams + 1];
}
