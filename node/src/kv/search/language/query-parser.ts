/**
 * Parses a query. The dialects differ in how tightly the operators bind, here from the tightest:
 *
 *     dialect 1    a run of plain words,  |,  @field:,  intersection,  -,  ~
 *     dialect 2    @field: and - and ~,  intersection,  |
 */
import { foldCase } from './case-folding.ts';
import { EDITS_MAX, QUERY_DEPTH_MAX } from './limits.ts';
import { canMatch, isStrict, NOTHING, QueryReader, type QuerySettings } from './query-reader.ts';
import type { Token } from './query-tokens.ts';
import { refuseEmpty, refuseUnsupported, requireAtMost } from './refusals.ts';
import type { Condition, Pattern, SearchRequest } from './request.ts';
import { readComparison, readMissing, readRange, readTags } from './value-clauses.ts';
import { readNearest, readRadius, withAttributes } from './vector-clauses.ts';
import { unescaped, wordsOf } from './words.ts';

export interface Query extends Pick<SearchRequest, 'condition' | 'nearest'> {
  readonly distanceNames: ReadonlySet<string>;
}

/** Undefined stands for a part that has only stop words, and that the enclosing operator leaves out. */
type Part = Condition | undefined;

/** The text fields that an enclosing `@field:` has chosen. */
type Scope = readonly number[] | undefined;

/** The tokens that end an intersection, and in dialect 1 also those that end the operand of `~` or `-`. */
const ENDS: readonly Token['kind'][] = ['end', ')', '|', '=>'];
const OPERAND_ENDS = { '~': [...ENDS, '~'], '-': [...ENDS, '~', '-', 'quoted'] } as const;

export function parseQuery(query: string, settings: QuerySettings): Query {
  const reader = new QueryReader(query, settings);
  let condition = reader.isAt('end') ? undefined : new ConditionParser(reader).expression(undefined);
  let nearest: Query['nearest'];
  if (reader.accept('=>')) {
    reader.expect('[');
    nearest = readNearest(reader);
    condition &&= withoutStemming(condition, settings);
  }
  if (!reader.isAt('end')) reader.refuse('the end of the query');
  return { condition: condition ?? NOTHING, nearest, distanceNames: reader.distanceNames };
}

/**
 * Redis does not stem the filter of `KNN`. Programs select a user's documents with it, and a stem could match
 * those of another user. An optional part only adds to the score, as in a hybrid query, so it keeps its
 * stems.
 */
function withoutStemming(condition: Condition, settings: QuerySettings): Condition {
  if (condition.kind === 'optional' && settings.isExtended) return condition;
  if ('parts' in condition)
    return { ...condition, parts: condition.parts.map((part) => withoutStemming(part, settings)) };
  if ('part' in condition) return { ...condition, part: withoutStemming(condition.part, settings) };
  return condition.kind === 'word' ? { ...condition, isStemmed: false } : condition;
}

class ConditionParser {
  readonly #reader: QueryReader;
  readonly #isDialect1: boolean;
  /** A field of an enclosing `@field:` in which the index cannot search for words. */
  #unsearchable: Token | undefined;
  #depth = 0;

  constructor(reader: QueryReader) {
    this.#reader = reader;
    this.#isDialect1 = reader.settings.dialect === 1;
  }

  expression(scope: Scope): Part {
    return this.#isDialect1 ? this.#intersection(scope, ENDS) : this.#union(scope);
  }

  #union(scope: Scope): Part {
    const parts: Part[] = [];
    do parts.push(this.#isDialect1 ? this.#operand(scope) : this.#intersection(scope, ENDS));
    while (this.#reader.accept('|'));
    return combine('or', parts);
  }

  #intersection(scope: Scope, ends: readonly Token['kind'][]): Part {
    const parts: Part[] = [];
    do parts.push(this.#factor(scope));
    while (!ends.includes(this.#reader.peek().kind));
    return combine('and', parts);
  }

  #factor(scope: Scope): Part {
    return this.#isDialect1 ? this.#union(scope) : this.#operand(scope);
  }

  #operand(scope: Scope): Part {
    const reader = this.#reader;
    requireAtMost(++this.#depth, QUERY_DEPTH_MAX, 'levels of nesting', reader.peek().offset);
    const part = reader.isAtTerm() ? this.#terms(scope) : this.#operation(reader.take(), scope);
    this.#depth -= 1;
    return reader.accept('attributes') ? withAttributes(reader, part) : part;
  }

  #operation(token: Token, scope: Scope): Part {
    const reader = this.#reader;
    const { kind } = token;
    if (kind === '(') {
      const part = this.expression(scope);
      reader.expect(')');
      return part;
    }
    reader.countConditions(1, token);
    if (kind === '-' || kind === '~') {
      const parse = (): Part =>
        this.#isDialect1 ? this.#intersection(scope, OPERAND_ENDS[kind]) : this.#operand(scope);
      const part = kind === '-' ? this.#negated(parse) : parse();
      return part && { kind: kind === '-' ? 'not' : 'optional', part };
    }
    if (kind === 'field' && (scope === undefined || this.#isDialect1)) return this.#field(token, scope);
    if (kind === '*' && scope === undefined) return { kind: 'all' };
    if (kind === '%') return this.#fuzzyWord(token, scope ?? reader.settings.textFields);
    return reader.refuse(scope === undefined ? 'a condition' : 'a word or a phrase', token);
  }

  /** As in `@field:(-word)`, a field may be named outside of its negation. */
  #negated(parse: () => Part): Part {
    const reader = this.#reader;
    return reader.negated(() => {
      if (this.#unsearchable !== undefined) reader.fieldOf(this.#unsearchable, 'TEXT');
      return parse();
    });
  }

  #field(name: Token, scope: Scope): Part {
    const reader = this.#reader;
    if (reader.isAt('comparison')) return readComparison(reader, name);
    const names = [name];
    while (reader.accept('|')) names.push(reader.expect('word', 'the name of a field'));
    reader.expect(':', "':' after the name of the field");
    if (names.length === 1 && reader.accept('{')) return readTags(reader, name);
    if (names.length === 1 && reader.accept('['))
      return reader.acceptKeyword('VECTOR_RANGE') ? readRadius(reader, name) : readRange(reader, name);
    const allowed = scope ?? reader.settings.textFields;
    const named = new Set(names.flatMap((each) => reader.fieldOf(each, 'TEXT') ?? []));
    const outer = this.#unsearchable;
    this.#unsearchable ??= names.find((each) => {
      const field = reader.settings.fields[reader.fieldOf(each, 'TEXT') ?? -1];
      return field === undefined || field.isUnindexed === true;
    });
    const part = this.#factor([...named].filter((field) => allowed.includes(field)));
    this.#unsearchable = outer;
    return part;
  }

  #terms(scope: Scope): Part {
    const reader = this.#reader;
    const isPlain = reader.isAtValue();
    const first = this.#term(scope);
    if (!this.#isDialect1 || !isPlain || first === undefined) return first;
    const parts: Part[] = [first];
    while (this.#continuesRun(parts.length)) parts.push(this.#term(scope));
    return combine('and', parts);
  }

  /** As in Redis, a run has no stop word, and only its first two words can be numbers. */
  #continuesRun(length: number): boolean {
    const reader = this.#reader;
    if (!reader.isAtValue() || reader.settings.stopWords.has(foldCase(reader.peek().text))) return false;
    return length < 2 || !reader.isAtNumber();
  }

  #term(scope: Scope): Part {
    const reader = this.#reader;
    const fields = scope ?? reader.settings.textFields;
    const token = reader.take();
    const { kind, place } = token;
    if (kind === 'quoted' && place === 'whole' && token.text !== '') return this.#phrase(token, fields);
    const text = foldCase(place === 'wildcard' ? reader.wildcardOf(token) : unescaped(reader.textOf(token)));
    if (kind === 'word' && place === 'whole') {
      if (text === 'ismissing' && reader.isAt('(')) return readMissing(reader, token);
      if (reader.settings.stopWords.has(text)) return undefined;
    }
    if (kind !== 'quoted' || place !== 'whole') reader.countConditions(Math.max(1, fields.length), token);
    return text === '' && place === 'whole'
      ? this.#emptyText(token, scope)
      : this.#word({ text, place }, fields);
  }

  #word(pattern: Pattern, fields: readonly number[]): Condition {
    // The byte 0 ends a word in the index, so a parameter with it could select the entries of another word.
    const isPossible = canMatch(pattern) && !pattern.text.includes('\0');
    return isPossible
      ? { kind: 'word', fields, pattern, isStemmed: this.#reader.settings.isStemmed }
      : NOTHING;
  }

  #emptyText(token: Token, scope: Scope): Condition {
    const reader = this.#reader;
    const { settings } = reader;
    const fields = (scope ?? settings.textFields).filter((field) => settings.fields[field]?.indexesEmpty);
    if (fields.length === 0 && scope !== undefined && isStrict(settings)) refuseEmpty(token.offset);
    if (fields.length === 0) return NOTHING;
    reader.countConditions(fields.length, token);
    return { kind: 'word', fields, pattern: { text: '', place: 'whole' }, isStemmed: false };
  }

  /** Parses what follows the first percent sign. */
  #fuzzyWord(start: Token, fields: readonly number[]): Condition {
    const reader = this.#reader;
    if (!reader.settings.isExtended) refuseUnsupported('fuzzy words (%word%)', start.offset);
    let edits = 1;
    while (edits < EDITS_MAX && reader.accept('%')) edits += 1;
    const text = foldCase(unescaped(reader.value(`a word between at most ${EDITS_MAX} pairs of '%'`)));
    for (let closed = 0; closed < edits; closed += 1) reader.expect('%');
    reader.countConditions(fields.length, start);
    return this.#word({ text, place: 'fuzzy', edits }, fields);
  }

  /** A phrase without words is not left out, because that would widen a query for an exact value. */
  #phrase(token: Token, fields: readonly number[]): Condition {
    const words: string[] = [];
    for (const word of wordsOf(token.text, this.#reader.settings.stopWords)) {
      this.#reader.countConditions(Math.max(1, fields.length), token);
      words.push(word);
    }
    return words.length === 0 ? NOTHING : { kind: 'phrase', fields, words };
  }
}

function combine(kind: 'and' | 'or', given: readonly Part[]): Part {
  const parts = given.filter((part) => part !== undefined);
  return parts.length > 1 ? { kind, parts } : parts[0];
}
