/**
 * Describes the JSON that another program sends. A shape validates a value, and also gives it its type:
 *
 *     const DATABASE = object({ db: number, name: optional(text) });
 *     type Database = Parsed<typeof DATABASE>;
 *     const database = parseResponse(DATABASE, json);
 *
 * The sender may run another release. Unknown fields are therefore ignored, and a field that is added to a
 * released response must be `optional`. The plugin and the gateway load no package, which rules out a
 * library.
 */

/** No release sends a response of this form. The message names the field and the rule that it breaks. */
export class MalformedResponse extends Error {
  override readonly name = 'MalformedResponse';
}

type JsonObject = Readonly<Record<string, unknown>>;

export interface Place {
  /** The path of the value in the response, such as `members.2.id`. It is empty at the top level. */
  readonly path: string;
  /** The nearest object that contains the value. */
  readonly parent: JsonObject;
}

/** Returns the parsed value, or throws `MalformedResponse`. A missing field has the value undefined. */
export type Shape<Value> = (value: unknown, place: Place) => Value;

export type Parsed<Of> = Of extends Shape<infer Value> ? Value : never;

/** A field that is left out of its object if the shape returns undefined. */
interface Optional<Value> {
  readonly optional: Shape<Value | undefined>;
}

type Fields = Readonly<Record<string, Shape<unknown> | Optional<unknown>>>;

/** Merges an intersection, so that editors and compiler messages show one object. */
type Merged<Parts> = { [Name in keyof Parts]: Parts[Name] };

export type ObjectOf<Of extends Fields> = Merged<
  { readonly [Name in keyof Of as Of[Name] extends Optional<unknown> ? never : Name]: Parsed<Of[Name]> } & {
    readonly [
      Name in keyof Of as Of[Name] extends Optional<unknown> ? Name : never
    ]?: Of[Name] extends Optional<infer Value> ? Value : never;
  }
>;

/** An error message quotes only the beginning of a long value. */
const QUOTED_CHARACTERS_MAX = 100;

/** @throws {MalformedResponse} */
export function parseResponse<Value>(shape: Shape<Value>, response: unknown): Value {
  return shape(response, { path: '', parent: {} });
}

export const text = satisfying('a string', (value) => typeof value === 'string');
export const number = satisfying('a number', (value) => typeof value === 'number');
export const boolean = satisfying('true or false', (value) => typeof value === 'boolean');
export const texts = everyElement('a list of strings', (value) => typeof value === 'string');

/** A field that is either true or absent. False counts as absent. */
export const flag: Optional<true> = optional((value, place) => boolean(value, place) || undefined);

export function textMatching(pattern: RegExp): Shape<string> {
  return satisfying(`a string that matches ${pattern}`, (value) => matches(pattern, value));
}

export function textsMatching(pattern: RegExp): Shape<readonly string[]> {
  return everyElement(`a list of strings that match ${pattern}`, (value) => matches(pattern, value));
}

export function oneOf<const Choice extends string>(choices: readonly Choice[]): Shape<Choice> {
  const isChoice = (value: unknown): value is Choice => choices.some((choice) => choice === value);
  return satisfying(`one of ${choices.join(', ')}`, isChoice);
}

export function listOf<Value>(shape: Shape<Value>): Shape<readonly Value[]> {
  return (value, place) =>
    elementsOf(value, place).map((each, index) => shape(each, placeIn(place, index, place.parent)));
}

export function object<Of extends Fields>(fields: Of): Shape<ObjectOf<Of>> {
  const entries = Object.entries(fields);
  return (value, place) => {
    if (!isJsonObject(value))
      throw new MalformedResponse(`${place.path === '' ? 'the response' : place.path} is not a JSON object`);
    const result: Record<string, unknown> = {};
    for (const [name, field] of entries) {
      const isRequired = typeof field === 'function';
      const parsed = (isRequired ? field : field.optional)(value[name], placeIn(place, name, value));
      if (isRequired || parsed !== undefined) result[name] = parsed;
    }
    return result as ObjectOf<Of>;
  };
}

/** Null means that the field does not apply. A missing field is an error. */
export function nullable<Value>(shape: Shape<Value>): Shape<Value | null> {
  return (value, place) => (value === null ? null : shape(value, place));
}

/** Like `nullable`, but the result is undefined instead of null. */
export function nullAsUndefined<Value>(shape: Shape<Value>): Shape<Value | undefined> {
  return (value, place) => (value === null ? undefined : shape(value, place));
}

/** A missing or null field gets the value `fallback`. */
export function withDefault<Value, Fallback>(
  shape: Shape<Value>,
  fallback: Fallback,
): Shape<Value | Fallback> {
  return (value, place) => (isPresent(value) ? shape(value, place) : fallback);
}

/** A missing or null field is left out. */
export function optional<Value>(shape: Shape<Value | undefined>): Optional<Value> {
  return { optional: withDefault(shape, undefined) };
}

/** The field is required if its object has the field `sibling`, and is left out otherwise. */
export function alongWith<Value>(sibling: string, shape: Shape<Value>): Optional<Value> {
  return { optional: (value, place) => (isPresent(place.parent[sibling]) ? shape(value, place) : undefined) };
}

export function isPresent(value: unknown): boolean {
  return value !== undefined && value !== null;
}

function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function matches(pattern: RegExp, value: unknown): value is string {
  return typeof value === 'string' && pattern.test(value);
}

function satisfying<Value>(rule: string, isValid: (value: unknown) => value is Value): Shape<Value> {
  return (value, place) => {
    if (isValid(value)) return value;
    throw malformed(place, rule, value);
  };
}

/** The error quotes the whole list. */
function everyElement<Value>(
  rule: string,
  isValid: (value: unknown) => value is Value,
): Shape<readonly Value[]> {
  return (value, place) => {
    const elements = elementsOf(value, place);
    if (elements.every(isValid)) return elements;
    throw malformed(place, rule, value);
  };
}

function elementsOf(value: unknown, place: Place): readonly unknown[] {
  if (Array.isArray(value)) return value;
  throw malformed(place, 'a list', value);
}

function placeIn({ path }: Place, step: string | number, parent: JsonObject): Place {
  return { path: path === '' ? String(step) : `${path}.${step}`, parent };
}

function malformed({ path }: Place, rule: string, value: unknown): MalformedResponse {
  const quoted = value === undefined ? 'missing' : JSON.stringify(value).slice(0, QUOTED_CHARACTERS_MAX);
  return new MalformedResponse(`field "${path}" must be ${rule}: it is ${quoted}`);
}
