/**
 * How far this shard has published the messages of each other shard, and how often some were lost. Both are
 * stored as settings, so they are part of the digest and of snapshots, and a new shard inherits them.
 */
import { type Definitions, LIMIT_PREFIX, type ReadonlyDefinitions } from './definitions.ts';

/** These names are written in snapshots, so they must never change. */
const CURSOR_PREFIX = `${LIMIT_PREFIX}relay-cursor-`;
const GAPS_PREFIX = `${LIMIT_PREFIX}relay-gaps-`;

/** What may have been lost: any messages, or only keyspace notifications. The log stores these names. */
const RELAY_GAPS = ['messages', 'events'] as const;
export type RelayGap = (typeof RELAY_GAPS)[number];

/** The cursor before the first contact with a shard. */
export const NO_CURSOR = 'none';

export function relayCursorOf(definitions: ReadonlyDefinitions, shard: number): string {
  return definitions.get('setting', `${CURSOR_PREFIX}${shard}`) ?? NO_CURSOR;
}

export function setRelayCursor(definitions: Definitions, shard: number, cursor: string): void {
  definitions.set('setting', `${CURSOR_PREFIX}${shard}`, cursor);
}

export function relayGapsOf(definitions: ReadonlyDefinitions): Record<RelayGap, number> {
  const count = (gap: RelayGap): number => Number(definitions.get('setting', GAPS_PREFIX + gap) ?? 0);
  return { messages: count('messages'), events: count('events') };
}

export function countRelayGap(definitions: Definitions, gap: RelayGap): void {
  definitions.set('setting', GAPS_PREFIX + gap, String(relayGapsOf(definitions)[gap] + 1));
}

export function parseRelayGap(text: string): RelayGap | undefined {
  return RELAY_GAPS.find((gap) => gap === text);
}
