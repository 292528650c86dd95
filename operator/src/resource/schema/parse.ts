/** Parses and validates a value from the API server, and adds defaults. */
import { QUANTITY_CHARACTERS_MAX } from '../quantity.ts';
import type { Description, Field, Node, RecordNode, Rule } from './description.ts';

/** A validation error. */
export interface Fault {
  /** `spec.storage.size`, `spec.pod.env[0].name` */
  readonly path: string;
  readonly value: unknown;
  /** "must be …" */
  readonly must: string;
}

export type Parsed<Value> =
  | { readonly kind: 'parsed'; readonly value: Value }
  | { readonly kind: 'faulty'; readonly faults: readonly Fault[] };

/** Longer values are cut in messages. */
const QUOTED_CHARACTERS_MAX = 100;

/** In the form of the API server's own validation errors. */
export function faultText({ path, value, must }: Fault): string {
  if (value === undefined) return `${path}: Required value: ${must}`;
  const quoted = JSON.stringify(value);
  const beginning = quoted.slice(0, QUOTED_CHARACTERS_MAX).toWellFormed();
  const short = quoted.length > QUOTED_CHARACTERS_MAX ? `${beginning}…` : quoted;
  return `${path}: Invalid value: ${short}: ${must}`;
}

/** Drops unknown fields, as the API server does. A newer release may have written them. */
export function parse<Value>(description: Description<Value>, raw: unknown, path: string): Parsed<Value> {
  const faults: Fault[] = [];
  const value = parseNode(description, raw, path, faults);
  // Without faults, the value has the described type.
  return faults.length === 0 ? { kind: 'parsed', value: value as Value } : { kind: 'faulty', faults };
}

function parseNode(node: Node, raw: unknown, path: string, faults: Fault[]): unknown {
  const before = faults.length;
  const refuse = (must: string): void => {
    faults.push({ path, value: raw, must });
  };
  const value = parseKind(node, raw, path, faults, refuse);
  // As in the API server, rules are evaluated only for values of the right type.
  if (faults.length === before && 'rules' in node) {
    checkRules(node.rules as readonly Rule<unknown>[], value, path, faults);
  }
  return value;
}

function checkRules(rules: readonly Rule<unknown>[], value: unknown, path: string, faults: Fault[]): void {
  for (const rule of rules) {
    if (rule.holds(value)) continue;
    const { must, field } = rule;
    const invalidPath = field === undefined ? path : `${path}.${field}`;
    faults.push({ path: invalidPath, value: field === undefined ? value : valueAt(value, field), must });
  }
}

function valueAt(value: unknown, field: string): unknown {
  let found = value;
  for (const name of field.split('.')) found = isRecord(found) ? found[name] : undefined;
  return found;
}

function parseKind(
  node: Node,
  raw: unknown,
  path: string,
  faults: Fault[],
  refuse: (must: string) => void,
): unknown {
  switch (node.kind) {
    case 'boolean':
      if (typeof raw !== 'boolean') refuse('must be true or false');
      return raw;
    case 'integer':
      if (!Number.isSafeInteger(raw) || Number(raw) < node.min || Number(raw) > node.max) {
        refuse(`must be a whole number from ${node.min} to ${node.max}`);
      }
      return raw;
    case 'text':
      // The API server counts Unicode characters.
      if (typeof raw !== 'string') refuse('must be a string');
      else if (!isWithin(Array.from(raw).length, node.charactersMin, node.charactersMax)) {
        refuse(`must have ${node.charactersMin} to ${node.charactersMax} characters`);
      } else return node.normalized?.(raw) ?? raw;
      return raw;
    case 'choice':
      if (!node.choices.includes(raw as string)) refuse(`must be ${node.choices.join(' or ')}`);
      return raw;
    case 'quantity': {
      const isNumber = node.numbers === 'any' ? Number.isFinite(raw) : Number.isSafeInteger(raw);
      const text = node.numbers !== 'none' && isNumber ? String(raw) : raw;
      if (typeof text !== 'string' || text.length > QUANTITY_CHARACTERS_MAX) {
        refuse(`must be a string of at most ${QUANTITY_CHARACTERS_MAX} characters`);
      }
      return text;
    }
    case 'list':
      if (!Array.isArray(raw) || !isWithin(raw.length, node.itemsMin, node.itemsMax)) {
        refuse(`must be a list of ${node.itemsMin} to ${node.itemsMax} items`);
        return raw;
      }
      refuseDoubles(node.keys, raw, refuse);
      return raw.map((each, index) => parseNode(node.items, each, `${path}[${index}]`, faults));
    case 'map':
      if (!isRecord(raw) || Object.keys(raw).length > node.entriesMax) {
        refuse(`must be a map of at most ${node.entriesMax} entries`);
        return raw;
      }
      return mapEntries(raw, (each, key) => parseNode(node.values, each, `${path}[${key}]`, faults));
    case 'record':
      if (!isRecord(raw)) {
        refuse('must be an object');
        return raw;
      }
      return parseRecord(node, raw, path, faults);
  }
}

function parseRecord(
  node: RecordNode,
  raw: Readonly<Record<string, unknown>>,
  path: string,
  faults: Fault[],
): Readonly<Record<string, unknown>> {
  const kept = node.open === true ? Object.entries(raw).filter(([, each]) => each !== null) : [];
  const value: Record<string, unknown> = Object.fromEntries(kept);
  for (const [name, field] of Object.entries(node.fields)) {
    const given = givenOr(field, raw[name]);
    const fieldPath = path === '' ? name : `${path}.${name}`;
    if (given !== undefined) value[name] = parseNode(field.node, given, fieldPath, faults);
    else if (field.presence === 'required')
      faults.push({ path: fieldPath, value: undefined, must: 'must be set' });
  }
  return value;
}

/** Null means absent. */
function givenOr(field: Field, raw: unknown): unknown {
  return raw === undefined || raw === null ? field.fallback : raw;
}

function refuseDoubles(keys: readonly string[], items: readonly unknown[], refuse: (must: string) => void) {
  if (keys.length === 0) return;
  const names = items.map((item) => keys.map((key) => JSON.stringify(valueAt(item, key))).join());
  if (new Set(names).size < names.length) refuse(`must list each ${keys.join(' and ')} only once`);
}

function mapEntries(
  entries: Readonly<Record<string, unknown>>,
  change: (value: unknown, key: string) => unknown,
): Record<string, unknown> {
  return Object.fromEntries(Object.entries(entries).map(([key, value]) => [key, change(value, key)]));
}

function isWithin(count: number, min: number, max: number): boolean {
  return count >= min && count <= max;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
