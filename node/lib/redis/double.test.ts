import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from '../testing/fast-check.ts';
import { doubleText, parseAnyDouble, parseDouble } from './double.ts';

describe('floating-point numbers', () => {
  it('are printed as Redis 7.2 prints them', () => {
    const cases: readonly (readonly [number, string])[] = [
      [0, '0'],
      [-0, '-0'],
      [17, '17'],
      [0.1, '0.1'],
      [0.1 + 0.2, '0.30000000000000004'],
      [-2.5, '-2.5'],
      [12345.6789, '12345.6789'],
      [12345.123456789, '1.2345123456789e+4'],
      [1234567.123456789, '1.234567123456789e+6'],
      [0.00001234, '1.234e-5'],
      [0.000001, '0.000001'],
      [1e-7, '1e-7'],
      [2 ** 60, '1152921504606846976'],
      [1e19, '1e+19'],
      [1.5e300, '1.5e+300'],
      [Number.POSITIVE_INFINITY, 'inf'],
      [Number.NEGATIVE_INFINITY, '-inf'],
    ];
    for (const [value, text] of cases) assert.equal(doubleText(value), text);
  });

  it('read back from what is printed', async () => {
    await fc.assert(
      fc.property(fc.double({ noNaN: true }), (value) => {
        assert.equal(parseDouble(doubleText(value)), value);
      }),
    );
  });

  it('are read as C reads them, and refused as Redis refuses them', () => {
    for (const [text, value] of [
      ['+5', 5],
      ['.5', 0.5],
      ['5.', 5],
      ['1E3', 1000],
      ['0x1.8p1', 3],
      ['-Infinity', Number.NEGATIVE_INFINITY],
      ['0e-999', 0],
    ] as const)
      assert.equal(parseDouble(text), value, text);
    for (const text of ['', ' 1', '1 ', 'nan', '1e999', '1e-999', '1e', '.', '0x', '1_0', '--1'])
      assert.equal(parseDouble(text), undefined, text);
    assert.equal(parseAnyDouble('-1e999'), Number.NEGATIVE_INFINITY);
    assert.equal(parseAnyDouble('1e-999'), 0);
  });
});

it('a plain decimal is read as the nearest double, whatever its length and its leading zeros', async () => {
  await fc.assert(
    fc.property(fc.stringMatching(/^-?\d{1,12}(?:\.\d{0,9})?$/), (text) => {
      assert.equal(parseDouble(text), Number(text));
    }),
    { numRuns: 2_000, examples: [['-0'], ['007']] },
  );
  for (const text of ['', '-', '.', '-.', '1..', '1.2.3', '1-']) assert.equal(parseDouble(text), undefined);
});
