import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { foldCase } from './case-folding.ts';
import { CASE_RUNS } from './case-table.ts';
import { sectionsOf, stemOf, tagsOf, wordsOf } from './words.ts';

const utf8 = (text: string): string => Buffer.from(text).toString('latin1');
const words = (text: string): string[] => [...wordsOf(text, new Set(['the']))];

function tags(text: string, separator: string, isCaseSensitive = false): string[] {
  return [
    ...tagsOf(text, {
      type: 'TAG',
      source: 'g',
      name: 'g',
      sorting: 'undeclared',
      separator,
      isCaseSensitive,
    }),
  ];
}

test('punctuation and control characters separate words, and stop words are dropped', () => {
  assert.deepEqual(words("The user_1's\nE-mail:\0x"), ['user_1', 's', 'e', 'mail', 'x']);
});

test('a backslash joins the next character to a word', () => {
  assert.deepEqual(words('users\\.u1 a\\ b c\\\\.d e\\f g\\'), ['users.u1', 'a b', 'c\\', 'd', 'ef', 'g']);
});

test('no word is empty, and no word or stem contains a byte that the index reserves', async () => {
  const unit = fc.constantFrom('\0', '\u0001', '\\', "\\'", 's', 'ing', 'Y', ' ', '\u00c3');
  await fc.assert(
    fc.property(fc.string({ unit }), (text) =>
      words(text).every((word) => word !== '' && Buffer.from(word + stemOf(word)).every((byte) => byte > 1)),
    ),
  );
});

test('case is folded in all scripts, and invalid UTF-8 is kept', () => {
  assert.equal(
    foldCase(utf8('ÉCOLE Москва ΟΔΟΣ οδος ẞ 𐐀 東京 ı')),
    utf8('école москва οδοσ οδοσ ß 𐐨 東京 ı'),
  );
  assert.equal(foldCase(utf8('ȺȺȺ')), utf8('ⱥⱥⱥ'));
  assert.equal(foldCase('\u00c3A\u00ff\u00e1\u00ba'), '\u00c3a\u00ff\u00e1\u00ba');
});

test('the case table stays as stored indexes need it', () => {
  assert.equal(
    createHash('sha1').update(CASE_RUNS.join(',')).digest('hex'),
    '5b5f7a2dbd70f03df5acb4e92f32c661a491acbd',
  );
});

test('tags are split and trimmed only if the field has a separator', () => {
  assert.deepEqual(tags(utf8(' Dark Red ,, \t,voilà'), ','), ['dark red', utf8('voilà')]);
  assert.deepEqual(tags('a,B; c', ';', true), ['a,B', 'c']);
  assert.deepEqual(tags(' A,b ', ''), [' a,b ']);
  assert.deepEqual(tags('', ''), []);
});

test('short, long and foreign words are their own stems', () => {
  assert.deepEqual(['running', 'ponies'].map(stemOf), ['run', 'poni']);
  for (const word of ['ads', `${'ab'.repeat(40)}ing`, utf8('cafés')]) assert.equal(stemOf(word), word);
});

test('a long text is never divided within a word, an escape or a tag', () => {
  const unit = 'one\\ two\\\\ three, ';
  for (let shift = 0; shift < unit.length; shift += 1) {
    const text = ' '.repeat(shift) + unit.repeat(500);
    const sections = [...sectionsOf(text)];
    assert.equal(sections.length, 2);
    assert.equal(`${sections.flatMap(words).join('|')}|`, 'one two\\|three|'.repeat(500));
    assert.match([...sectionsOf(text, ',')][1] ?? '', /^, one/);
    assert.deepEqual([...sectionsOf(text, '')], [text]);
  }
});
