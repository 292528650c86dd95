/**
 * Describes the fields of a resource: type, limits, default, documentation and rules. The TypeScript type
 * (`ValueOf`), the parser (`parse.ts`) and the structural schema with CEL rules (`structural-schema.ts`) all
 * derive from this description.
 *
 * Every field has a limit, since the API server refuses rules whose cost it cannot estimate.
 */
import assert from 'node:assert/strict';
import { parseQuantity } from '../quantity.ts';

/**
 * A rule for one value. The API server evaluates `cel`, and the parser calls `holds`. Tests check that both
 * agree.
 */
export interface Rule<Value> {
  /** An expression about `self`. Absent if it would need a field that CEL cannot read. */
  readonly cel?: string;
  /** A regular expression that is equivalent to `cel`. */
  readonly pattern?: string;
  /** Whether `cel` also reads `oldSelf`, which is an optional value then. */
  readonly optionalOldSelf?: true;
  holds(value: Value): boolean;
  /** The text that follows the field's name in an error message, such as "must be 1, 3, 5 or 7". */
  readonly must: string;
  /** The invalid field of a record; by default the record itself. */
  readonly field?: string;
}

/** A rule for a change from `oldSelf` to `self`. Only the API server knows both. */
export interface Transition {
  readonly cel: string;
  readonly must: string;
  readonly field?: string;
}

interface Described {
  /** The description for `kubectl explain`. */
  readonly meaning: string;
}

export interface BooleanNode extends Described {
  readonly kind: 'boolean';
}

export interface IntegerNode extends Described {
  readonly kind: 'integer';
  readonly min: number;
  readonly max: number;
  readonly rules: readonly Rule<number>[];
}

export interface TextNode extends Described {
  readonly kind: 'text';
  readonly charactersMin: number;
  readonly charactersMax: number;
  readonly format?: 'date-time';
  /** The parser returns the result in place of the stored text. */
  readonly normalized?: (value: string) => string;
  readonly rules: readonly Rule<string>[];
}

export interface ChoiceNode extends Described {
  readonly kind: 'choice';
  readonly choices: readonly string[];
}

/** A Kubernetes quantity: `10Gi`, `500m`, or a plain number. */
export interface QuantityNode extends Described {
  readonly kind: 'quantity';
  /**
   * Which numbers are allowed without quotes. With `any`, the field has no type, since a schema has none for
   * "number or string", and CEL cannot read it.
   *
   * With `whole`, rules must use `string(self)`. Kubernetes 1.31 ignores the length limit of such a field,
   * and charges 0.6 % of the CRD's cost budget each time a rule parses it. To parse it less often, the API
   * server checks the syntax only in the field's own rule, which must call `isQuantity`.
   */
  readonly numbers: 'none' | 'whole' | 'any';
  readonly rules: readonly Rule<string>[];
}

export interface ListNode extends Described {
  readonly kind: 'list';
  readonly items: Node;
  readonly itemsMin: number;
  readonly itemsMax: number;
  /** The fields that identify items in server-side apply. Without any, the list is replaced as a whole. */
  readonly keys: readonly string[];
  readonly rules: readonly Rule<readonly unknown[]>[];
}

/** Names chosen by the user, such as labels. */
export interface MapNode extends Described {
  readonly kind: 'map';
  readonly values: Node;
  readonly entriesMax: number;
  readonly rules: readonly Rule<Readonly<Record<string, string>>>[];
}

export interface RecordNode extends Described {
  readonly kind: 'record';
  readonly fields: Fields;
  /** Other fields are kept, unchecked. */
  readonly open?: true;
  /** See `standardRecord`. */
  readonly standard?: true;
  /** See `repeated`. */
  readonly sameAs?: string;
  // oxlint-disable-next-line typescript/no-explicit-any -- each rule has the type of its own record
  readonly rules: readonly Rule<any>[];
  readonly transitions: readonly Transition[];
}

export type Node =
  | BooleanNode
  | IntegerNode
  | TextNode
  | ChoiceNode
  | QuantityNode
  | ListNode
  | MapNode
  | RecordNode;

/** Only for types: the parsed value. */
declare const VALUE: unique symbol;
export type Description<Value, Kind extends Node = Node> = Kind & { readonly [VALUE]?: Value };

export type Presence = 'required' | 'optional' | 'defaulted';

export interface Field<Value = unknown, Present extends Presence = Presence> {
  readonly node: Description<Value>;
  readonly presence: Present;
  /** The default, for `defaulted`. */
  readonly fallback: unknown;
}

export type Fields = Readonly<Record<string, Field>>;

type Simplify<T> = { [Key in keyof T]: T[Key] };
type FieldValue<F> = F extends Field<infer Value> ? Value : never;
type OptionalNames<F extends Fields> = {
  [Name in keyof F]: F[Name] extends { readonly presence: 'optional' } ? Name : never;
}[keyof F];

export type RecordValue<F extends Fields> = Simplify<
  { readonly [Name in Exclude<keyof F, OptionalNames<F>>]: FieldValue<F[Name]> } & {
    readonly [Name in OptionalNames<F>]?: FieldValue<F[Name]>;
  }
>;

export type ValueOf<D> = D extends { readonly [VALUE]?: infer Value } ? Exclude<Value, undefined> : never;

// --- Presence ---------------------------------------------------------------------------------

export function required<Value>(node: Description<Value>): Field<Value, 'required'> {
  return { node, presence: 'required', fallback: undefined };
}

export function optional<Value>(node: Description<Value>): Field<Value, 'optional'> {
  return { node, presence: 'optional', fallback: undefined };
}

/**
 * The API server stores the default with the object, so a new default in a later release does not affect
 * existing clusters.
 */
export function defaulted<Value>(node: Description<Value>, fallback: Value): Field<Value, 'defaulted'> {
  return { node, presence: 'defaulted', fallback };
}

/** A record whose fields are all optional or have defaults. If it is absent, it gets these defaults. */
export function section<Value>(node: Description<Value, RecordNode>): Field<Value, 'defaulted'> {
  return { node, presence: 'defaulted', fallback: defaultsOf(node) };
}

/** Includes the defaults of its fields, because the API server validates a default before it adds those. */
function defaultsOf(node: RecordNode): Readonly<Record<string, unknown>> {
  const defaults: Record<string, unknown> = {};
  for (const [name, { presence, fallback }] of Object.entries(node.fields)) {
    assert.ok(presence !== 'required', `a section has no required field such as ${name}`);
    if (presence === 'defaulted') defaults[name] = fallback;
  }
  return defaults;
}

// --- Kinds ------------------------------------------------------------------------------------

export function boolean(meaning: string): Description<boolean> {
  return { kind: 'boolean', meaning };
}

export function integer(
  meaning: string,
  { min, max, rules = [] }: { min: number; max: number; rules?: readonly Rule<number>[] },
): Description<number> {
  return { kind: 'integer', meaning, min, max, rules };
}

export function text(
  meaning: string,
  {
    charactersMin = 0,
    rules = [],
    ...others
  }: Pick<TextNode, 'charactersMax'> & Partial<Pick<TextNode, 'charactersMin' | 'rules' | 'normalized'>>,
): Description<string> {
  return { kind: 'text', meaning, charactersMin, rules, ...others };
}

/** Of the form 2026-11-21T16:53:00Z. */
export function time(meaning: string): Description<string> {
  return { kind: 'text', meaning, charactersMin: 0, charactersMax: 40, format: 'date-time', rules: [] };
}

export function choice<const Choice extends string>(
  meaning: string,
  choices: readonly Choice[],
): Description<Choice> {
  return { kind: 'choice', meaning, choices };
}

/** The parsed value is always a string. */
export function quantity(
  meaning: string,
  { numbers = 'none', rules = [] }: Partial<Pick<QuantityNode, 'numbers' | 'rules'>> = {},
): Description<string> {
  return { kind: 'quantity', meaning, numbers, rules: [isQuantity(numbers !== 'none'), ...rules] };
}

function isQuantity(allowsNumbers: boolean): Rule<string> {
  return {
    ...(allowsNumbers ? {} : { cel: "isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0" }),
    holds: (value) => (parseQuantity(value) ?? -1n) >= 0n,
    must: allowsNumbers ? 'must be a quantity, such as 2, 500m or 1Gi' : 'must be a quantity, such as 10Gi',
  };
}

/**
 * A rule that earlier releases did not have. The API server applies it only to a value that changes, and the
 * parser ignores it, so that stored resources stay valid. Ratcheting alone would not do: before Kubernetes
 * 1.33, a stored value that breaks a rule also blocks every update of the status.
 */
export function forNewValues(cel: string, must: string): Rule<string> {
  const isUnchanged = '(oldSelf.hasValue() && oldSelf.value() == self)';
  return { cel: `${isUnchanged} || ${cel}`, optionalOldSelf: true, holds: () => true, must };
}

/** Passes if `self` is not a quantity, which another rule reports. */
export function atLeast(least: string, must: string): Rule<string> {
  const min = parseQuantity(least) ?? 0n;
  return {
    cel: `!isQuantity(self) || quantity(self).compareTo(quantity('${least}')) >= 0`,
    holds: (value) => (parseQuantity(value) ?? min) >= min,
    must,
  };
}

export function list<Value>(
  meaning: string,
  items: Description<Value>,
  {
    itemsMin = 0,
    itemsMax,
    keys = [],
    rules = [],
  }: Pick<ListNode, 'itemsMax'> & Partial<Pick<ListNode, 'itemsMin' | 'keys' | 'rules'>>,
): Description<readonly Value[]> {
  return { kind: 'list', meaning, items, itemsMin, itemsMax, keys, rules };
}

export function map(
  meaning: string,
  values: Description<string>,
  {
    entriesMax,
    rules = [],
  }: { entriesMax: number; rules?: readonly Rule<Readonly<Record<string, string>>>[] },
): Description<Readonly<Record<string, string>>> {
  return { kind: 'map', meaning, values, entriesMax, rules };
}

export function record<const F extends Fields>(
  meaning: string,
  fields: F,
  { rules = [], transitions = [] }: RecordRules<RecordValue<NoInfer<F>>> = {},
): Description<RecordValue<F>, RecordNode> {
  return { kind: 'record', meaning, fields, rules, transitions };
}

/** A type of Kubernetes, of which only some fields are described. */
export const openRecord: typeof record = (meaning, fields, rules) => ({
  ...record(meaning, fields, rules),
  open: true,
});

/**
 * A type that Kubernetes defines and documents, such as a label selector. These types are large and occur
 * many times, so the schema of their fields is brief. It has no descriptions, which count against the size
 * limit of the CRD. Where it can, it has patterns instead of CEL rules, whose cost the API server multiplies
 * by the limits of all enclosing lists.
 */
export const standardRecord: typeof record = (meaning, fields, rules) => ({
  ...record(meaning, fields, rules),
  standard: true,
});

/** A large record that also occurs at `path`. To keep the CRD small, its fields are described only there. */
export function repeated<Value>(description: Description<Value>, path: string): Description<Value> {
  return description.kind === 'record' ? { ...description, sameAs: path } : description;
}

interface RecordRules<Value> {
  readonly rules?: readonly Rule<Value>[];
  readonly transitions?: readonly Transition[];
}

/** The expression must have the same meaning in RE2 and JavaScript. */
export function matching(expression: RegExp, must: string): Rule<string> {
  const pattern = expression.source;
  return { cel: `self.matches(r'${pattern}')`, pattern, holds: (value) => expression.test(value), must };
}
