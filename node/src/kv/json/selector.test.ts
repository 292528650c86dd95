import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { RefusedCommand } from '../refused-command.ts';
import { withoutPauses } from '../work/effort.ts';
import { parsePath } from './path.ts';
import { JsonSelector } from './selector.ts';
import { document, mutated, path, RUNS, utf8 } from './testing/documents.arbitrary.ts';

function select(text: string, pathText: string): string[] {
  return withoutPauses(new JsonSelector(text, () => undefined).select(parsePath(pathText)));
}

function costOf(text: string, ...paths: string[]): number {
  let total = 0;
  const selector = new JsonSelector(text, (cost) => {
    total += cost;
  });
  for (const each of paths) withoutPauses(selector.select(parsePath(each)));
  return total;
}

test('random paths select what they select in the values of JavaScript', async () => {
  await fc.assert(
    fc.property(document, fc.array(path, { minLength: 3, maxLength: 3 }), (value, paths) => {
      const selector = new JsonSelector(JSON.stringify(value), () => undefined);
      for (const each of paths)
        assert.equal(
          `[${withoutPauses(selector.select(parsePath(each.text))).join()}]`,
          JSON.stringify(each.select(value)),
        );
    }),
    RUNS,
  );
});

test('a damaged path selects whole values, or is refused with its position', async () => {
  await fc.assert(
    fc.property(
      document,
      mutated(
        path.map(({ text }) => text),
        '$@.*[]()?:,\'"\\=!<&|-09e \n\xFF',
      ),
      (value, text) => {
        try {
          for (const match of select(JSON.stringify(value), text)) JSON.parse(match);
        } catch (error) {
          if (!(error instanceof RefusedCommand)) throw error;
          assert.match(error.message, /^Error occurred on position \d+, .*$/);
        }
      },
    ),
    RUNS,
  );
});

test('names may be legacy, quoted or escaped', () => {
  const text = utf8('{"$id":1,"é":1,"a\'\\"":1,"\\n":1,"b":{"c-d":1}}');
  for (const each of String.raw`$id é $["\u00e9"] ['a\'"'] .["\n"] b.c-d $.b.['c-d']`.split(' '))
    assert.deepEqual(select(text, utf8(each)), ['1'], each);
});

test('filters compare numbers exactly, and objects in any order', () => {
  assert.deepEqual(select('[1,1.0,"1"]', '$[?@==1]'), ['1', '1.0']);
  assert.deepEqual(select('[9007199254740993]', '$[?@>9007199254740992]'), ['9007199254740993']);
  const objects = ['[{"a":1,"b":2}]', '[{"b":2,"a":1}]', '[{"b":1,"a":2}]'];
  assert.deepEqual(select(`[${objects.join()}]`, '$[?@==$[0]]'), objects.slice(0, 2));
});

test('nine paths scan a document once', () => {
  const names = Array.from({ length: 5000 }, (_, index) => `field${index}`);
  const text = `{${names.map((name) => `"${name}":[1,2,3]`).join()}}`;
  assert.ok(costOf(text, ...names.slice(-9).toReversed()) < 1.1 * costOf(text, 'absent'));
});

test('members beyond those that a selector remembers are found', () => {
  const text = `{${Array.from({ length: 17_000 }, (_, index) => `"${index}":{"a":${index}}`).join()}}`;
  assert.deepEqual(select(text, '$["16999","3","x","16383"].a'), ['16999', '3', '16383']);
});

test('paths, their matches and regular expressions have limits', () => {
  assert.throws(() => parsePath('.a'.repeat(10_000)), /the limit is 16384 bytes/);
  assert.throws(() => parsePath(`$${'[?@'.repeat(1000)}`), /at most 32 levels/);
  assert.throws(() => select(`[["${'x'.repeat(100_000)}"]]`, `$[${'0,'.repeat(200)}0]`), /too many values/);
  assert.throws(() => select('[""]', '$[?@=~"((a{99}){99}){99}"]'), /at most 4096/);
  assert.throws(() => select('[""]', '$[?@=~"a(?=b)"]'), /at position 3, only/);
  assert.throws(() => select('[""]', '$[?@=~"a{0000000012}"]'), /at position 2, expected/);
});

test('regular expressions match what those of the runtime match', async () => {
  const count = fc.constantFrom('', '', '*', '+', '?', '*?', '{2}', '{1,}', '{0,2}');
  const sequenceOf = (atom: fc.Arbitrary<string>): fc.Arbitrary<string> =>
    fc
      .array(
        fc.oneof(
          { weight: 3, arbitrary: fc.tuple(atom, count) },
          fc.constantFrom('^', '$', '|', '\\b', '\\B'),
        ),
        { maxLength: 4 },
      )
      .map((parts) => parts.flat().join(''));
  const atom = fc.constantFrom(...String.raw`a B é . \. \d \W \s \n [a-c] [^a] [\d-] [^\Wb]`.split(' '));
  const pattern = sequenceOf(
    fc.oneof(
      atom,
      sequenceOf(atom).map((group) => `(${group})`),
    ),
  );
  const subjects = fc.array(fc.string({ unit: fc.constantFrom(...'aAbBé1.- \n'.split('')), maxLength: 5 }));
  await fc.assert(
    fc.property(pattern, fc.boolean(), subjects, (source, ignoresCase, texts) => {
      const filter = `$[?@=~${JSON.stringify((ignoresCase ? '(?i)' : '') + source)}]`;
      const expected = texts.filter((text) => new RegExp(source, ignoresCase ? 'i' : '').test(text));
      assert.equal(
        `[${select(utf8(JSON.stringify(texts)), utf8(filter)).join()}]`,
        utf8(JSON.stringify(expected)),
      );
    }),
    RUNS,
  );
});

test('the work of a regular expression is linear in the string', () => {
  const [short = 0, long = 0] = [500, 1000].map((length) =>
    costOf(`["${'a'.repeat(length)}"]`, '$[?@=~"(a+)+b"]'),
  );
  assert.ok(long > 1.5 * short && long < 2.1 * short);
});
