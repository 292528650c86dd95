/** Splits texts into words and tags. Indexes store the results, so they change only with the cluster version. */
import { stem } from 'porter2';
import { foldCase } from './case-folding.ts';
import type { IndexDefinition, TagField } from './definition.ts';

export function stopWordsOf({ stopWords }: IndexDefinition): ReadonlySet<string> {
  return new Set(stopWords);
}

/** Yields the case-folded words. None of them is empty, or contains the byte 0 or 1. */
export function* wordsOf(text: string, stopWords: ReadonlySet<string>): Generator<string> {
  for (const [word] of foldCase(text).matchAll(/[\w\u0080-\u00ff]+/g)) if (!stopWords.has(word)) yield word;
}

export function* tagsOf(text: string, { separator, isCaseSensitive }: TagField): Generator<string> {
  for (const tag of separator === '' ? [text] : text.split(separator))
    if (tag !== '') yield isCaseSensitive ? tag : foldCase(tag);
}

export function stemOf(word: string): string {
  return stem(word);
}
