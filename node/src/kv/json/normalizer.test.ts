import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { RefusedCommand } from '../refused-command.ts';
import { Effort, PREPAID, withoutPauses } from '../work/effort.ts';
import { normalize } from './normalizer.ts';
import { mutated, RUNS, utf8 } from './testing/documents.arbitrary.ts';
import { elementsOf, stringOf } from './values.ts';

function canonical(input: string): string {
  return withoutPauses(normalize(input, new Effort(PREPAID))).text;
}

/** Returns undefined for invalid input, which includes the lone surrogates and infinities of `JSON.parse`. */
function parsedByRuntime(bytes: string): unknown {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(
      Buffer.from(bytes, 'latin1'),
    );
    return JSON.parse(text, (name, value: unknown) => {
      assert.ok(name.isWellFormed() && (typeof value !== 'string' || value.isWellFormed()));
      assert.ok(typeof value !== 'number' || Number.isFinite(value));
      return value;
    });
  } catch {
    return undefined;
  }
}

function withEscapes(text: string): string {
  return text.replaceAll(
    /[\u007F-\uFFFF]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

test('numbers keep their kind and 64 bits, and are spelled as Redis spells them', () => {
  const cases = `-0=-0.0 0e0=0.0 1.0=1.0 1.50=1.5 1E3=1000.0 1e15=1000000000000000.0 1e+16=1e16 1e-5=0.00001
    0.000001=1e-6 1e-400=0.0 18446744073709551615=18446744073709551615
    -9223372036854775808=-9223372036854775808
    18446744073709551616=1.8446744073709552e19 -9223372036854775809=-9.223372036854776e18`;
  for (const [input = '', expected] of cases.split(/\s+/).map((each) => each.split('=')))
    assert.equal(canonical(input), expected);
  assert.equal(canonical(`[${'1e9,'.repeat(200)}0]`), `[${'1000000000.0,'.repeat(200)}0]`);
});

test('a double has one canonical text, however it is written', async () => {
  const decimal = fc.stringMatching(/^-?(0|[1-9]\d{0,9})\.0{0,7}\d{1,9}$/);
  await fc.assert(
    fc.property(decimal, (text) => canonical(text) === canonical(`${text}e0`)),
    RUNS,
  );
});

test('members keep their order, and a repeated name keeps its last value', () => {
  assert.equal(canonical('[{"2":0, "1":{"":1,"":2}, "\\u0032":3}, {"2":4}]'), '[{"2":3,"1":{"":2}},{"2":4}]');
  const members = Array.from({ length: 40 }, (_, index) => `"${'n'.repeat(index ** 2)}":0`);
  const short = Array.from({ length: 40 }, (_, index) => `"${index}":0`);
  for (const all of [members, short])
    for (const index of [1, 20, 39])
      assert.equal(canonical(`{${all.join()},${all[index]}}`), `{${all.join()}}`);
});

test('an error names the rule and the position', () => {
  for (const [input, message] of [
    ['', 'EOF while parsing a value at line 1 column 0'],
    ['[1,\n ]', 'trailing comma at line 2 column 2'],
    ['{"a"1}', 'expected `:` at line 1 column 5'],
    ['{}x', 'trailing characters at line 1 column 3'],
    ['1e400', 'number out of range at line 1 column 5'],
    ['"\xC0\x80"', "Couldn't parse as UTF-8 string at line 1 column 2"],
    ['['.repeat(1000), 'recursion limit exceeded (127 levels) at line 1 column 128'],
    ['1'.repeat(5000), 'number longer than 4096 characters at line 1 column 4097'],
  ] as const)
    assert.throws(() => canonical(input), { message });
});

test('damaged input is accepted exactly if the runtime accepts it, with the same meaning', async () => {
  const spelled = fc
    .tuple(fc.jsonValue({ stringUnit: 'binary', maxDepth: 2 }), fc.nat(1), fc.constantFrom(utf8, withEscapes))
    .map(([value, indent, encode]) => encode(JSON.stringify(value, undefined, indent)));
  const damaged = mutated(spelled, '"\\/,:[]{}0-+.eEud \t\0\x80\xC3\xED\xF4');
  await fc.assert(
    // The padding makes a step end inside the value.
    fc.property(damaged, fc.nat(40), (input, offset) => {
      const padded = ' '.repeat(4096 - offset) + input;
      const expected = parsedByRuntime(input);
      if (expected === undefined) return assert.throws(() => canonical(padded), RefusedCommand);
      const text = canonical(padded);
      assert.deepEqual(parsedByRuntime(text), expected);
      assert.equal(canonical(text), text);
    }),
    RUNS,
  );
});

test('the elements of an array of strings decode to their bytes, also if a scan pauses inside them', () => {
  const strings = ['', 'é😀', '\\', '",\u0001', '"'.repeat(40_000), '\\'.repeat(20_000), ']'];
  const elements = elementsOf(canonical(withEscapes(JSON.stringify(strings))));
  assert.deepEqual([...elements].filter((text) => text !== undefined).map(stringOf), strings.map(utf8));
});
