import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { encodeReply } from '../../../servers/resp/wire/encoder.ts';
import { ReplyStream } from '../../../servers/resp/wire/reply-stream.ts';
import { PausedRead } from '../../execution/paused-command.ts';
import { commandByName } from '../../execution/registry.ts';
import { RUNS } from '../../json/testing/documents.arbitrary.ts';
import { Caller } from '../../testing/caller.ts';
import { plainDistance, vectorCases, vectorText } from '../../testing/hard-vectors.ts';
import { foundKeys } from '../../testing/searches.ts';
import type { VectorShape } from '../simd/distance-bounds.ts';

const LINE: VectorShape = { componentBytes: 4, dimensions: 1, metric: 'L2' };

function fieldOf({ componentBytes, dimensions, metric }: VectorShape): string {
  return `VECTOR FLAT 6 TYPE FLOAT${8 * componentBytes} DIM ${dimensions} DISTANCE_METRIC ${metric}`;
}

test('searches among hard vectors find what measuring every vector finds', async () => {
  const cases = vectorCases([1, 3, 16, 17, 100], 16);
  const property = fc.property(cases, fc.integer({ min: 1, max: 8 }), ({ shape, query, vectors }, count) => {
    const caller = new Caller();
    caller.call(`FT.CREATE idx SCHEMA g TAG v ${fieldOf(shape)}`);
    const measured = vectors.map((vector, index) => {
      caller.words('HSET', `k${index}`, 'g', 'all', 'v', vectorText(shape, vector));
      return { key: `k${index}`, distance: plainDistance(shape, query, vector) };
    });
    const ordered = measured
      .filter(({ distance }) => !Number.isNaN(distance))
      .toSorted(
        (one, other) => Number(one.distance > other.distance) - Number(one.distance < other.distance),
      );
    const keys = [...ordered, ...measured.filter(({ distance }) => Number.isNaN(distance))].map(
      ({ key }) => key,
    );
    const found = (text: string): unknown[] =>
      foundKeys(caller, text, 'PARAMS', '2', 'q', vectorText(shape, query));
    for (const filter of ['*', '@g:{all}'])
      assert.deepEqual(found(`${filter}=>[KNN ${count} @v $q]`), keys.slice(0, count));
    const radius = ordered[count]?.distance ?? 0;
    if (radius < 0 || radius === Infinity) return;
    const within = measured.filter(({ distance }) => distance <= radius).map(({ key }) => key);
    const parameters = ['PARAMS', '4', 'q', vectorText(shape, query), 'r', String(radius)];
    assert.deepEqual(new Set(foundKeys(caller, '@v:[VECTOR_RANGE $r $q]', ...parameters)), new Set(within));
  });
  await fc.assert(property, RUNS);
});

test('a search of all vectors skips other fields, and documents or fields that have expired', () => {
  const caller = new Caller();
  caller.call(`FT.CREATE idx SCHEMA n NUMERIC other ${fieldOf(LINE)} v ${fieldOf(LINE)}`);
  const keys = ['expired', 'fieldExpired', 'deleted', 'wrong', 'repaired', 'near', 'far'];
  for (const [index, key] of keys.entries())
    caller.words('HSET', key, 'v', vectorText(LINE, [index]), 'other', vectorText(LINE, [-index]));
  caller.words('HSET', 'onlyOther', 'other', vectorText(LINE, [0]));
  for (const line of [
    'PEXPIRE expired 1',
    'HPEXPIRE fieldExpired 1 FIELDS 1 v',
    'DEL deleted',
    'HSET wrong n text',
    'HSET repaired n text',
    'HPEXPIRE repaired 1 FIELDS 1 n',
  ])
    caller.call(line);
  caller.nowMs += 1;
  assert.deepEqual(foundKeys(caller, '*=>[KNN 2 @v $q]', 'PARAMS', '2', 'q', vectorText(LINE, [0])), [
    'repaired',
    'near',
  ]);
});

test('a document with several vectors is as near as the nearest of them', () => {
  const caller = new Caller();
  caller.call(`FT.CREATE idx ON JSON SCHEMA $.v AS v ${fieldOf(LINE)}`);
  caller.call('JSON.MSET a $ {"v":[5]} b $ {"v":[[9],[4],[8]]} c $ {"v":[[7],[6]]} d $ {"v":[[3],[9]]}');
  assert.deepEqual(foundKeys(caller, '*=>[KNN 2 @v $q]', 'PARAMS', '2', 'q', vectorText(LINE, [0])), [
    'd',
    'b',
  ]);
});

test('searches of all vectors that take turns return the neighbours of their start', () => {
  const shape: VectorShape = { componentBytes: 4, dimensions: 2_000, metric: 'L2' };
  const vectorAt = (place: number): string => vectorText(shape, Array<number>(shape.dimensions).fill(place));
  const caller = new Caller();
  const { store, nowMs } = caller;
  caller.call(`FT.CREATE idx SCHEMA v ${fieldOf(shape)}`);
  for (let place = 0; place < 800; place += 1) caller.words('HSET', `k${place}`, 'v', vectorAt(place));
  const searches = [400, 790].map((place) => {
    const args = [
      'idx',
      '*=>[KNN 2 @v $q]',
      'NOCONTENT',
      'DIALECT',
      '2',
      'PARAMS',
      '2',
      'q',
      vectorAt(place + 0.25),
    ];
    const read = store.executor.beginRead(commandByName('FT.SEARCH')?.code ?? 0, args, { nowMs, random: 0 });
    assert(read instanceof PausedRead);
    return { place, stream: new ReplyStream(read, 2), text: '' };
  });
  caller.call('DEL k0 k400 k791');
  caller.words('HSET', 'k799', 'v', vectorAt(400.25));
  while (searches.some(({ stream }) => !stream.isDone))
    for (const search of searches) if (!search.stream.isDone) search.text += search.stream.take(8_192);
  for (const { place, text } of searches)
    assert.equal(text, encodeReply([2, `k${place}`, `k${place + 1}`], 2));
});
