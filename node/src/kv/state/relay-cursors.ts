/**
 * How far this shard has published the messages of each other shard, and how often some were lost. Both are
 * stored as settings, so they are part of the digest and of snapshots, and a new shard inherits them.
 */
import { type Definitions, LIMIT_PREFIX, type ReadonlyDefinitions } from './definitions.ts';

/** These names are written in snapshots, so they must never change. */
const CURSOR_PREFIX = `${LIMIT_PREFIX}relay-cursor-`;
const GAPS = `${LIMIT_PREFIX}relay-gaps`;

/** The cursor before the first contact with a shard. */
export const NO_CURSOR = 'none';

export function relayCursorOf(definitions: ReadonlyDefinitions, shard: number): string {
  return definitions.get('setting', `${CURSOR_PREFIX}${shard}`) ?? NO_CURSOR;
}

export function setRelayCursor(definitions: Definitions, shard: number, cursor: string): void {
  definitions.set('setting', `${CURSOR_PREFIX}${shard}`, cursor);
}

export function relayGapsOf(definitions: ReadonlyDefinitions): number {
  return Number(definitions.get('setting', GAPS) ?? 0);
}

export function countRelayGap(definitions: Definitions): void {
  definitions.set('setting', GAPS, String(relayGapsOf(definitions) + 1));
}
