/** Converts a manual page to the reply formats of `COMMAND INFO` and `COMMAND DOCS`. */
import { categoriesOf, keySpecsOf } from '../../../../kv/acl/catalog.ts';
import { type KeyPlace, type KeySpec } from '../../../../kv/declaration/key-specs.ts';
import { mapOf, MapReply, type Reply, SetReply, Status } from '../../../../../lib/redis/reply.ts';
import type { CommandPage } from './command-page.ts';
import { type Argument, parseSyntax } from '../../../../kv/declaration/syntax.ts';

/** The position of a command's last shard channel, where -1 is the last argument. */
const LAST_SHARD_CHANNEL = { first: 1, all: -1 } as const;

export function statuses(words: readonly string[]): SetReply {
  return new SetReply(words.map((word) => new Status(word)));
}

/** Name, arity, flags, first key, last key, step, ACL categories, tips, key specifications, subcommands. */
export function infoReply(page: CommandPage, isSharded: boolean): Reply {
  const { name, arity, routing, entry, subcommands } = page;
  const specs = keySpecsOf(name);
  const flags = new Set(entry.flags);
  const categories = categoriesOf(name);
  if (name !== entry.name) {
    // These flags vary between the subcommands of one command.
    for (const [flag, category] of Object.entries({ write: 'write', readonly: 'read', admin: 'admin' })) {
      if (categories.includes(category)) flags.add(flag);
      else flags.delete(flag);
    }
  }
  // A subcommand has at most one key, which follows its name.
  const keyOfSubcommand = specs.length === 0 ? [0, 0, 0] : [2, 2, 1];
  // Like Redis, this does not describe the channels of a subcommand.
  const { shardChannels } = entry.facts.routing;
  const lastChannel = shardChannels && LAST_SHARD_CHANNEL[shardChannels];
  const { first, last, step } =
    lastChannel === undefined ? entry.keys : { first: 1, last: lastChannel, step: 1 };
  return [
    name,
    arity,
    statuses([...flags]),
    ...(name === entry.name ? [first, last, step] : keyOfSubcommand),
    statuses(categories.map((category) => `@${category}`)),
    new SetReply((isSharded ? routing.shardedTips : undefined) ?? routing.tips ?? []),
    lastChannel === undefined ? specs.map(keySpecReply) : [channelSpecReply(lastChannel)],
    subcommands.map((each) => infoReply(each, isSharded)),
  ];
}

function keySpecReply({ access, accessOf, place }: KeySpec): Reply {
  const flags = [...access.split(' '), ...(accessOf === undefined ? [] : ['variable_flags'])];
  const [begin, find] = searchOf(place);
  return mapOf({ flags: statuses(flags), begin_search: begin, find_keys: find });
}

function channelSpecReply(lastChannel: number): Reply {
  const [begin, find] = searchOf({
    kind: 'range',
    first: 1,
    last: lastChannel < 0 ? -1 : lastChannel - 1,
    step: 1,
  });
  return mapOf({ flags: statuses(['not_key']), begin_search: begin, find_keys: find });
}

function searchStep(type: string, spec: Readonly<Record<string, Reply>>): Reply {
  return mapOf({ type, spec: mapOf(spec) });
}

function range(lastkey: number, keystep: number, limit: number): Reply {
  return searchStep('range', { lastkey, keystep, limit });
}

function searchOf(place: KeyPlace): [begin: Reply, find: Reply] {
  const index = searchStep('index', { index: place.first });
  const behind = (keyword: string): Reply => searchStep('keyword', { keyword, startfrom: place.first });
  switch (place.kind) {
    case 'range':
      return [index, range(place.last, place.step, 0)];
    case 'counted':
      return [index, searchStep('keynum', { keynumidx: 0, firstkey: 1, keystep: place.step })];
    case 'option':
      return [behind(place.keyword), range(0, 1, 0)];
    case 'streams':
      return [behind('STREAMS'), range(-1, 1, 2)];
  }
}

export function docsReply(pages: readonly CommandPage[]): MapReply {
  return new MapReply(pages.map((page) => [page.name, pageReply(page)]));
}

function pageReply({ name, group, syntax, summary, difference, subcommands }: CommandPage): Reply {
  const lastSpec = keySpecsOf(name).length - 1;
  let keys = 0;
  const nextSpec = (): number | undefined => {
    keys += 1;
    return lastSpec < 0 ? undefined : Math.min(keys - 1, lastSpec);
  };
  return mapOf({
    summary: difference === '' ? `${summary}.` : `${summary}. ${difference}.`,
    group,
    arguments: syntax === '' ? undefined : parseSyntax(syntax).map((each) => argumentReply(each, nextSpec)),
    subcommands: subcommands.length === 0 ? undefined : docsReply(subcommands),
  });
}

/** Key arguments appear in the same order as their key specifications. */
function argumentReply(argument: Argument, nextSpec: () => number | undefined): Reply {
  const { name, type, token, optional, multiple, multipleToken } = argument;
  const flags = Object.entries({ optional, multiple, multiple_token: multipleToken })
    .filter(([, isSet]) => isSet === true)
    .map(([flag]) => flag);
  return mapOf({
    name,
    type,
    display_text: argument.arguments === undefined ? name : undefined,
    key_spec_index: type === 'key' ? nextSpec() : undefined,
    token,
    flags: flags.length === 0 ? undefined : statuses(flags),
    arguments: argument.arguments?.map((each) => argumentReply(each, nextSpec)),
  });
}
