/** Parses the conditions on tag and numeric fields. As in Redis, an unknown field matches nothing. */
import { foldCase } from './case-folding.ts';
import type { TagField } from './definition.ts';
import { canMatch, NOTHING, type QueryReader } from './query-reader.ts';
import type { Token } from './query-tokens.ts';
import { refuseUnsupported } from './refusals.ts';
import type { Condition, Pattern } from './request.ts';

export interface Bound {
  readonly value: number;
  readonly isExcluded: boolean;
}

/** The tags of a document keep their backslashes, so one before a letter or a digit stands for itself. */
const TAG_ESCAPE = /\\([^\dA-Za-z\u0080-\u00ff])/g;

const SHAPE_OPERATORS = ['WITHIN', 'CONTAINS', 'INTERSECTS', 'DISJOINT'];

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
  return field === undefined ? NOTHING : { kind: 'tag', field, patterns: patterns.filter(canMatch) };
}

function readTag(reader: QueryReader): Pattern {
  const mayContinue = reader.isAtValue();
  const first = reader.isAtTerm() ? reader.take() : reader.refuse('a tag');
  reader.countConditions(1, first);
  let text = reader.textOf(first);
  if (mayContinue) while (reader.isAtValue()) text += ` ${reader.textOf(reader.take())}`;
  return { text: text.replaceAll(TAG_ESCAPE, '$1'), place: first.place };
}

/** Parses what follows `@name:[`. */
export function readRange(reader: QueryReader, name: Token): Condition {
  if (SHAPE_OPERATORS.some((operator) => reader.acceptKeyword(operator)))
    refuseUnsupported('GEOSHAPE conditions', name.offset);
  const min = readBound(reader);
  const max = reader.isAt(']') && !min.isExcluded ? min : readBound(reader);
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
  const range = rangeOf(
    reader.fieldOf(name, 'NUMERIC'),
    operator.startsWith('<') ? { value: -Infinity, isExcluded: false } : bound,
    operator.startsWith('>') ? { value: Infinity, isExcluded: false } : bound,
  );
  return operator === '!=' ? { kind: 'not', part: range } : range;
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
