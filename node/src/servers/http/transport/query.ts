/** Parses query strings. Each parameter may appear only once, and must be known to the route. */
import { InvalidInput } from '../../../../lib/errors.ts';
import { DATABASES_MAX } from '../../../kv/limits.ts';
import { formDecode } from './percent-encoding.ts';

/** Splits a request target into its path, which stays percent-encoded, and its query. */
export function splitTarget(target: string): { readonly path: string; readonly query: string } {
  const mark = target.indexOf('?');
  return mark < 0
    ? { path: target, query: '' }
    : { path: target.slice(0, mark), query: target.slice(mark + 1) };
}

/**
 * Returns the values by parameter name, as bytes (latin1). Throws `InvalidInput` for a parameter that is
 * repeated, badly encoded or not in `known`, so that a misspelled parameter is not treated as absent.
 */
export function parseQuery(query: string, known: readonly string[]): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const pair of query.split('&')) {
    if (pair === '') continue;
    const equals = pair.indexOf('=');
    const name = formDecode(equals < 0 ? pair : pair.slice(0, equals));
    const value = equals < 0 ? '' : formDecode(pair.slice(equals + 1));
    if (name === undefined || value === undefined) {
      throw new InvalidInput('query', pair, 'must have two hexadecimal digits after each %');
    }
    if (!known.includes(name)) {
      throw new InvalidInput('query parameter', name, `must be one of ${known.join(', ') || '(none)'}`);
    }
    if (values.has(name)) throw new InvalidInput(`query parameter ${name}`, value, 'must be given only once');
    values.set(name, value);
  }
  return values;
}

const KEY_PAIR = /^key(?:=|$)/;

/**
 * Extracts the parameter `key` as bytes, and returns the query without it. Throws `InvalidInput` if it
 * repeats.
 */
export function splitKey(query: string): { readonly key: string | undefined; readonly query: string } {
  const pairs = query.split('&');
  const key = parseQuery(pairs.filter((pair) => KEY_PAIR.test(pair)).join('&'), ['key']).get('key');
  return { key, query: pairs.filter((pair) => !KEY_PAIR.test(pair)).join('&') };
}

/** An integer within bounds, or `fallback` where the parameter is absent. */
export function integerParameter(
  values: ReadonlyMap<string, string>,
  name: string,
  min: number,
  max: number,
  fallback: number,
): number {
  const text = values.get(name);
  if (text === undefined) return fallback;
  const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN;
  if (!(value >= min && value <= max)) {
    throw new InvalidInput(name, text, `must be an integer from ${min} to ${max}`);
  }
  return value;
}

/** Parses `true` or `false`. An absent parameter is false. */
export function booleanParameter(values: ReadonlyMap<string, string>, name: string): boolean {
  const text = values.get(name) ?? 'false';
  if (text !== 'true' && text !== 'false') throw new InvalidInput(name, text, 'must be true or false');
  return text === 'true';
}

/** Parses `consistency`. Returns true if the client accepts a stale read. */
export function staleParameter(values: ReadonlyMap<string, string>): boolean {
  const text = values.get('consistency') ?? 'linearizable';
  if (text !== 'linearizable' && text !== 'stale') {
    throw new InvalidInput('consistency', text, 'must be linearizable or stale');
  }
  return text === 'stale';
}

/** Parses `db`. The number of databases is a setting, so only the store knows whether this one exists. */
export function databaseParameter(values: ReadonlyMap<string, string>): number {
  return integerParameter(values, 'db', 0, DATABASES_MAX - 1, 0);
}

/** A TTL of more than ten years is almost certainly given in the wrong unit. */
const TTL_MS_MAX = 10 * 365 * 24 * 3600 * 1000;

/** Parses the parameter `ttl` into milliseconds. Returns undefined if it is absent. */
export function ttlParameter(values: ReadonlyMap<string, string>): number | undefined {
  const text = values.get('ttl');
  return text === undefined ? undefined : parseTtl('ttl', text);
}

/** Parses a TTL such as `30`, `30s` or `1500ms` into milliseconds. `name` is used in errors. */
export function parseTtl(name: string, text: string): number {
  const match = /^(\d{1,15})(s|ms)?$/.exec(text);
  const ttlMs = match === null ? 0 : Number(match[1]) * (match[2] === 'ms' ? 1 : 1000);
  if (ttlMs < 1 || ttlMs > TTL_MS_MAX) {
    throw new InvalidInput(
      name,
      text,
      'must be whole seconds (30 or 30s) or milliseconds (1500ms), more than 0 and at most ten years',
    );
  }
  return ttlMs;
}
