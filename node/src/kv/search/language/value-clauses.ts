/** Parses the conditions on tag and numeric fields, and `ismissing`. */
import { quotable } from '../../error-replies.ts';
import { foldCase } from './case-folding.ts';
import type { TagField } from './definition.ts';
import { readCircle, readShape } from './geo-clauses.ts';
import { canMatch, isStrict, NOTHING, type QueryReader } from './query-reader.ts';
import type { Token } from './query-tokens.ts';
import { refuseEmpty, refuseSyntax, refuseUnsupported } from './refusals.ts';
import type { Condition, Pattern } from './request.ts';
import { RELATIONS } from '../shapes/relations.ts';

export interface Bound {
  readonly value: number;
  readonly isExcluded: boolean;
}

/** The tags of a document keep their backslashes, so one before a letter or a digit stands for itself. */
const TAG_ESCAPE = /\\([^\dA-Za-z\u0080-\u00ff])/g;

/** Parses what follows `@name:{`. */
export function readTags(reader: QueryReader, name: Token): Condition {
  const field = reader.fieldOf(name, 'TAG');
  const isExact = field === undefined || (reader.settings.fields[field] as TagField).isCaseSensitive;
  const patterns: Pattern[] = [];
  do {
    const { text, place } = readTag(reader);
    patterns.push({ text: isExact ? text : foldCase(text), place });
  } while (reader.accept('|'));
  reader.expect('}', "'|' or '}' (punctuation in a tag needs a backslash)");
  if (field === undefined) return NOTHING;
  const { indexesEmpty = false } = reader.settings.fields[field] as TagField;
  if (!indexesEmpty && isStrict(reader.settings) && patterns.some(isEmpty)) refuseEmpty(name.offset);
  const possible = patterns.filter((pattern) => canMatch(pattern) || (indexesEmpty && isEmpty(pattern)));
  return { kind: 'tag', field, patterns: possible };
}

function isEmpty({ text, place }: Pattern): boolean {
  return text === '' && place === 'whole';
}

function readTag(reader: QueryReader): Pattern {
  const mayContinue = reader.isAtValue();
  const first = reader.isAtTerm() ? reader.take() : reader.refuse('a tag');
  reader.countConditions(1, first);
  if (first.place === 'wildcard') return { text: reader.wildcardOf(first), place: 'wildcard' };
  let text = reader.textOf(first);
  if (mayContinue) while (reader.isAtValue()) text += ` ${reader.textOf(reader.take())}`;
  return { text: text.replaceAll(TAG_ESCAPE, '$1'), place: first.place };
}

/** Parses what follows `@name:[`. */
export function readRange(reader: QueryReader, name: Token): Condition {
  const { isExtended } = reader.settings;
  const relation = RELATIONS.find((keyword) => reader.acceptKeyword(keyword));
  if (relation !== undefined)
    return isExtended
      ? readShape(reader, name, relation)
      : refuseUnsupported('GEOSHAPE conditions', name.offset);
  const min = readBound(reader);
  const max = reader.isAt(']') && !min.isExcluded ? min : readBound(reader);
  if (isExtended && reader.isAtValue() && !min.isExcluded && !max.isExcluded)
    return readCircle(reader, name, { longitude: min.value, latitude: max.value });
  const closing = reader.take();
  if (closing.kind !== ']') {
    if (['M', 'KM', 'MI', 'FT'].some((unit) => reader.acceptKeyword(unit)))
      refuseUnsupported('GEO conditions', name.offset);
    reader.refuse("']'", closing);
  }
  return rangeOf(reader.fieldOf(name, 'NUMERIC'), min, max);
}

/** Parses an operator such as `>=`, and its number. */
export function readComparison(reader: QueryReader, name: Token): Condition {
  reader.requireDialect2('a comparison', reader.peek());
  const { text: operator } = reader.take();
  const bound = { value: reader.number(), isExcluded: !operator.endsWith('=') };
  const field = (): number | undefined => reader.fieldOf(name, 'NUMERIC');
  const range = rangeOf(
    operator === '!=' ? reader.negated(field) : field(),
    operator.startsWith('<') ? { value: -Infinity, isExcluded: false } : bound,
    operator.startsWith('>') ? { value: Infinity, isExcluded: false } : bound,
  );
  return operator === '!=' ? { kind: 'not', part: range } : range;
}

/** Parses what follows `ismissing`. */
export function readMissing(reader: QueryReader, keyword: Token): Condition {
  if (!reader.settings.isExtended) refuseUnsupported('ismissing() and INDEXMISSING', keyword.offset);
  reader.requireDialect2('ismissing()', keyword);
  reader.countConditions(1, keyword);
  reader.expect('(');
  const name = reader.expect('field', 'a field such as @name');
  reader.expect(')');
  const field = reader.fieldOf(name) as number;
  if (reader.settings.fields[field]?.indexesMissing !== true)
    refuseSyntax(name.offset, `'ismissing' requires the field '${quotable(name.text)}' to have INDEXMISSING`);
  return { kind: 'missing', field };
}

export function rangeOf(field: number | undefined, min: Bound, max: Bound): Condition {
  if (field === undefined || min.value > max.value) return NOTHING;
  return {
    kind: 'range',
    field,
    min: min.value,
    max: max.value,
    excludesMin: min.isExcluded,
    excludesMax: max.isExcluded,
  };
}

function readBound(reader: QueryReader): Bound {
  const isExcluded = reader.accept('(');
  return { value: reader.number(), isExcluded };
}
