/** A precondition on the revision of a key, which internal commands check before they change the key. */
import { parseInteger } from '../../../lib/redis/integer.ts';

/** `*` matches any existing key. A list matches a key that has one of the listed revisions. */
export type Tags = '*' | readonly number[];

/**
 * A condition as two arguments of a command. `''` always holds, and `absent` and `exists` test for the key.
 * For `match`, `expected` is a revision. For `tags`, it is the result of `tagsText`.
 */
export interface Condition {
  readonly kind: '' | 'absent' | 'exists' | 'match' | 'tags';
  readonly expected: string;
}

/** `revision` is that of the key, or 0 if it is absent. Returns undefined if the kind is unknown. */
export function conditionHolds(revision: number, kind: string, expected: string): boolean | undefined {
  switch (kind) {
    case '':
      return true;
    case 'absent':
      return revision === 0;
    case 'exists':
      return revision !== 0;
    case 'match':
      return revision !== 0 && revision === parseInteger(expected);
    case 'tags':
      return tagsHold(expected, revision);
    default:
      return undefined;
  }
}

/** Encodes the condition that the key matches `ifMatch`, if given, and does not match `ifNoneMatch`. */
export function tagsText(ifMatch: Tags | undefined, ifNoneMatch: Tags | undefined): string {
  return `${textOf(ifMatch)}|${textOf(ifNoneMatch)}`;
}

/** Whether the tags match a key at `revision`. A missing key (revision 0) matches no tags. */
export function tagsName(tags: Tags, revision: number): boolean {
  return revision !== 0 && (tags === '*' || tags.includes(revision));
}

function tagsHold(expected: string, revision: number): boolean {
  const [ifMatch, ifNoneMatch] = expected.split('|').map(tagsOf);
  if (ifMatch !== undefined && !tagsName(ifMatch, revision)) return false;
  return ifNoneMatch === undefined || !tagsName(ifNoneMatch, revision);
}

/** An empty list matches nothing, so its encoding differs from that of no list. */
function textOf(tags: Tags | undefined): string {
  if (tags === undefined) return '';
  return tags === '*' ? '*' : `=${tags.join(',')}`;
}

function tagsOf(text: string): Tags | undefined {
  if (text === '') return undefined;
  if (text === '*') return '*';
  return text === '=' ? [] : text.slice(1).split(',').map(Number);
}
