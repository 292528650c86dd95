import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import * as fc from '../../../../lib/testing/fast-check.ts';
import * as functions from './elementary-functions.ts';

const elementary = { ...functions };
const NAMES = Object.keys(elementary) as (keyof typeof elementary)[];
const EDGES = [0, Number.MIN_VALUE, 1, Math.PI, 710, 745, Number.MAX_VALUE, Infinity, Number.NaN].flatMap(
  (x) => [x, -x],
);

for (const name of NAMES) {
  test(`${name} agrees with that of Math but for the last bits, and on zeros, infinities and NaN`, async () => {
    const argument = fc.oneof(
      fc.double(),
      fc.noBias(fc.integer()).map((whole) => whole / 1e9),
    );
    const agrees = fc.property(argument, argument, (x, y) => {
      const [ours, theirs] = [elementary[name](x, y), Math[name](x, y)];
      if (theirs === 0 || !Number.isFinite(theirs)) assert.equal(ours, theirs);
      else assert.ok(Math.abs(ours - theirs) <= 3 * Number.EPSILON * Math.abs(theirs) + Number.MIN_VALUE);
    });
    const examples = EDGES.flatMap((x) => EDGES.map((y): [number, number] => [x, y]));
    await fc.assert(agrees, { examples, numRuns: 1_500 });
  });
}

test('powers of ten have whole logarithms', () => {
  for (let tens = -300; tens <= 300; tens++) assert.equal(elementary.log10(Number(`1e${tens}`)), tens);
});

test('every bit of the results is the same on each machine and in each release', () => {
  const results = NAMES.map((name) =>
    Array.from({ length: 3_000 }, (_, n) => elementary[name]((n - 500) / 499, 0.7)),
  );
  assert.equal(hash('sha1', results.join()), '88aea5e7a43cbeea94daec2d9341572d8bd260fa');
});
