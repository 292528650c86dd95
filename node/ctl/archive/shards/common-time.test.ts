import assert from 'node:assert/strict';
import { test } from 'node:test';
import { timeText } from '../../../lib/cli/output.ts';
import { archivesAt, currentArchives, reachMs, type ShardArchive } from './common-time.ts';
import type { ShardRecord } from './shard-record.ts';

function archive(cluster: string, fromMs: number, toMs: number, record: Partial<ShardRecord>): ShardArchive {
  const backup = {
    name: '',
    time: timeText(fromMs),
    slot: 1,
    revision: 0,
    keys: 0,
    bytes: 0,
    durationMs: 0,
    requests: [],
  };
  return {
    cluster,
    catalog: { backups: [backup], log: [{ first: 2, last: 9, timeMs: toMs }] },
    record: { lineage: 'S', shard: 1, isOwner: true, takenAtMs: null, shards: [], givenTo: null, ...record },
  };
}

const FIRST = archive('S', 0, 900, { shard: 0, shards: [{ shard: 0 }, { shard: 1 }] });
const FAILED = archive('failed', 100, 200, { isOwner: false });
const OTHERS = [
  FAILED,
  archive('T', 300, 500, { takenAtMs: 400 }),
  archive('recovered', 600, 950, { takenAtMs: 400, shards: [{ shard: 2 }] }),
  archive('U', 650, 800, { shard: 2, takenAtMs: 700 }),
];

const commonTimeMs = (current: readonly ShardArchive[]): number => Math.min(...current.map(reachMs));

function clustersAt(timeMs: number): string {
  return archivesAt(FIRST, OTHERS, timeMs)
    .map(({ cluster }) => cluster)
    .join();
}

test('a shard is restored from the time of its take, from the archive that covers the time', () => {
  assert.deepEqual([150, 399, 400, 699, 700].map(clustersAt), [
    'S',
    'S',
    'S,T',
    'S,recovered',
    'S,recovered,U',
  ]);
  assert.throws(() => clustersAt(550), /shard 1 existed/);
  assert.throws(() => clustersAt(801), /shard 2 existed/);
});

test('the latest time ignores replaced groups, but not a target that may have taken its range', () => {
  assert.equal(commonTimeMs(currentArchives(FIRST, OTHERS)), 800);
  assert.equal(commonTimeMs(currentArchives(archive('S', 0, 900, { shard: 0 }), [FAILED])), 900);
  const giving = archive('S', 0, 900, { shard: 0, givenTo: { shard: 1, cluster: 'failed' } });
  assert.equal(commonTimeMs(currentArchives(giving, [FAILED])), 200);
});
