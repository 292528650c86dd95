/** What the parts of the query parser share: the tokens, the parameters, the schema and the limits. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { refuse } from '../../declaration/argument-reader.ts';
import { asKeyword } from '../../declaration/keyword.ts';
import { quotable } from '../../error-replies.ts';
import { COST } from '../../work/long-work.ts';
import type { Field, IndexDefinition } from './definition.ts';
import { CONDITIONS_MAX, QUERY_BYTES_MAX, WILDCARD_BYTES_MAX } from './limits.ts';
import { numberIn } from './option-values.ts';
import { type Dialect, QueryTokens, type Token } from './query-tokens.ts';
import { refuseSyntax, requireAtMost } from './refusals.ts';
import type { Condition, Pattern } from './request.ts';
import { unescaped } from './words.ts';

export interface QuerySettings {
  readonly fields: readonly Field[];
  /** The rule `extendsSearch`. */
  readonly isExtended: boolean;
  /** See the rule of this name. */
  readonly checksNegations: boolean;
  /** Whether a negation that is checked encloses the current condition. */
  readonly isNegated: boolean;
  /** Dialects 3 and 4 have the grammar of dialect 2. */
  readonly dialect: Dialect;
  readonly parameters: ReadonlyMap<string, string>;
  readonly stopWords: ReadonlySet<string>;
  readonly isStemmed: boolean;
  /** The positions of the fields in which words are searched. */
  readonly textFields: readonly number[];
  /** Takes a cost in the units of `COST`. */
  readonly spend: (cost: number) => void;
}

export const NOTHING: Condition = { kind: 'or', parts: [] };

/** As in Redis, a shorter prefix, suffix or infix matches nothing. */
const AFFIX_BYTES_MIN = 2;

/** The cost of one byte of a query or a definition, which may be a token of its own. */
export const SYNTAX_BYTE_COST = 1 / 4;

const positionsByName = new WeakMap<IndexDefinition['fields'], ReadonlyMap<string, number>>();

export function positionOf(fields: IndexDefinition['fields'], name: string): number | undefined {
  let positions = positionsByName.get(fields);
  if (positions === undefined)
    positionsByName.set(
      fields,
      (positions = new Map(fields.map((field, position) => [field.name, position]))),
    );
  return positions.get(name);
}

/** Whether a condition that the index cannot test is an error. Otherwise it matches nothing. */
export function isStrict({ isExtended, dialect, isNegated }: QuerySettings): boolean {
  return isNegated || (isExtended && dialect === 2);
}

/**
 * Returns the position of the named field, unless the schema has no such field of this type. Programs recognize
 * the first words of the errors, which are those of Redis.
 */
export function fieldOfType(
  settings: QuerySettings,
  name: string,
  type: Field['type'] | undefined,
  place: string,
): number | undefined {
  const position = positionOf(settings.fields, name);
  const field = settings.fields[position ?? -1];
  const actual = field?.type;
  if (settings.isNegated && field?.isUnindexed === true)
    refuse(
      new ErrorReply(
        `Negated field ${place} near ${quotable(name)} has NOINDEX, so the negation would match every document: create the index without NOINDEX`,
      ),
    );
  if (actual !== undefined && actual === (type ?? actual)) return position;
  if (!isStrict(settings)) return undefined;
  const where = `${place} near ${quotable(name)}`;
  refuse(
    new ErrorReply(
      actual === undefined
        ? `Unknown field ${where}: the schema does not have it; correct the name, or add the field with FT.ALTER`
        : `Expected a ${type} field ${where}: its type is ${actual}, which needs another kind of condition`,
    ),
  );
}

export function canMatch({ text, place }: Pattern): boolean {
  const isAffix = place === 'prefix' || place === 'suffix' || place === 'infix';
  return text.length >= (isAffix ? AFFIX_BYTES_MIN : 1);
}

export class QueryReader extends QueryTokens {
  settings: QuerySettings;
  readonly distanceNames = new Set<string>();
  #bytes: number;
  #conditions = 0;

  constructor(query: string, settings: QuerySettings) {
    requireAtMost(query.length, QUERY_BYTES_MAX, 'bytes in the query');
    settings.spend(query.length * SYNTAX_BYTE_COST);
    super(query, settings);
    this.settings = settings;
    this.#bytes = query.length;
  }

  /** Runs `parse` for the operand of a negation. */
  negated<Result>(parse: () => Result): Result {
    const { settings } = this;
    this.settings = { ...settings, isNegated: settings.checksNegations };
    const result = parse();
    this.settings = settings;
    return result;
  }

  countConditions(count: number, { offset }: Token): void {
    this.#conditions += count;
    requireAtMost(this.#conditions, CONDITIONS_MAX, 'conditions', offset);
    this.settings.spend(count * COST.read);
  }

  /** See `fieldOfType`. Without a type, any field will do. */
  fieldOf({ text, offset }: Token, type?: Field['type']): number | undefined {
    return fieldOfType(this.settings, unescaped(text), type, `at offset ${offset}`);
  }

  /** Returns the pattern of a term such as `w'a?c*'`. */
  wildcardOf(token: Token): string {
    const text = this.textOf(token);
    requireAtMost(text.length, WILDCARD_BYTES_MAX, 'bytes in the wildcard pattern', token.offset);
    return text;
  }

  isAtTerm(): boolean {
    return this.isAt('word') || this.isAt('quoted') || this.isAt('parameter');
  }

  /** Whether a word or a parameter without asterisks follows. */
  isAtValue(): boolean {
    return (this.isAt('word') || this.isAt('parameter')) && this.peek().place === 'whole';
  }

  acceptKeyword(keyword: string): boolean {
    return this.isAtValue() && asKeyword(this.peek().text) === keyword && this.accept('word');
  }

  /** Returns the text of a token, or the value of the parameter that it names. */
  textOf(token: Token): string {
    const { kind, text, offset } = token;
    if (kind !== 'parameter') return text;
    this.requireDialect2('a parameter', token);
    const value =
      this.settings.parameters.get(text) ??
      refuseSyntax(offset, `PARAMS has no parameter '${quotable(text)}'`);
    this.#bytes += value.length;
    requireAtMost(this.#bytes, QUERY_BYTES_MAX, 'bytes after substituting the parameter', offset);
    this.settings.spend(value.length * COST.hashedByte);
    return value;
  }

  value(expected: string): string {
    return this.isAtValue() ? this.textOf(this.take()) : this.refuse(expected);
  }

  number(expected = 'a number', isValid: (number: number) => boolean = () => true): number {
    const sign = this.accept('-') ? -1 : 1;
    const token = this.peek();
    const number = numberIn(this.value(expected));
    return number !== undefined && isValid(sign * number) ? sign * number : this.refuse(expected, token);
  }

  requireDialect2(feature: string, { offset }: Token): void {
    if (this.settings.dialect === 1) refuseSyntax(offset, `${feature} needs the option DIALECT 2`);
  }
}
