/** Finds the name, the destination and the first key of a request. A mistake would cost a redirection. */
import {
  BY_FIRST_ARGUMENT,
  type CommandRoute,
  type Destination,
} from '../../../lib/gateway-protocol/command-route.ts';
import { CLUSTER_MERGES, DATABASE_MERGES, ROUTES } from '../../../lib/gateway-protocol/route-table.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';

export const ENDS_TRANSACTION: ReadonlySet<string> = new Set(['discard', 'exec', 'reset']);

/** The commands whose subcommands are not all routed alike. */
const CONTAINERS: ReadonlySet<string> = new Set(
  [...ROUTES.keys(), ...DATABASE_MERGES.keys(), ...CLUSTER_MERGES.keys()]
    .filter((name) => name.includes('|'))
    .map((name) => name.slice(0, name.indexOf('|'))),
);

export interface NamedRequest {
  /** In lower case, such as `get` or `script|load`. For `PXKV.ONCE`, it is that of the inner command. */
  readonly name: string;
  /** The first key or shard channel. */
  readonly key: string | undefined;
  readonly to: Destination;
  /** Whether the command is inside `PXKV.ONCE`. */
  readonly isWrapped: boolean;
}

export function describeRequest(given: readonly string[]): NamedRequest {
  const outer = given[0]?.toLowerCase() ?? '';
  const words = outer === 'pxkv.once' ? given.slice(3) : given;
  const command = words === given ? outer : (words[0]?.toLowerCase() ?? '');
  const isContainer = CONTAINERS.has(command);
  const name = isContainer ? `${command}|${words[1]?.toLowerCase() ?? ''}` : command;
  const route = (isContainer ? ROUTES.get(name) : undefined) ?? ROUTES.get(command) ?? BY_FIRST_ARGUMENT;
  return { name, key: firstKey(route, words), to: route.to, isWrapped: words !== given };
}

export function hasSeveralSlotsAmong([first = '', ...others]: readonly string[]): boolean {
  const slot = keySlot(first);
  return others.some((key) => keySlot(key) !== slot);
}

function firstKey({ to, position }: CommandRoute, words: readonly string[]): string | undefined {
  if (to === 'key' || to === 'channel') return words[position];
  if (to === 'countedKey') return words[position] === '0' ? undefined : words[position + 1];
  if (to !== 'stream') return undefined;
  const streams = words.findIndex((word, at) => at >= position && word.toLowerCase() === 'streams');
  return streams < 0 ? undefined : words[streams + 1];
}
