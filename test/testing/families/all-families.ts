import type { Family } from './family.ts';
import { BITMAPS } from './bitmaps.ts';
import { PLACES } from './places.ts';
import { HASHES } from './hashes.ts';
import { HYPERLOGLOGS } from './hyperloglogs.ts';
import { KEYS } from './keys.ts';
import { LISTS } from './lists.ts';
import { SORTED_SETS } from './sorted-sets.ts';
import { SETS, SETS_OF_INTEGERS } from './sets.ts';
import { STREAM_GROUPS } from './stream-groups.ts';
import { STREAMS } from './streams.ts';

export const FAMILIES: Readonly<Record<string, Family>> = {
  hashes: HASHES,
  bitmaps: BITMAPS,
  HyperLogLogs: HYPERLOGLOGS,
  'whole values': KEYS,
  lists: LISTS,
  'sorted sets': SORTED_SETS,
  places: PLACES,
  sets: SETS,
  'sets of integers': SETS_OF_INTEGERS,
  streams: STREAMS,
  'consumer groups': STREAM_GROUPS,
};
