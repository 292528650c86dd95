/** `cjson.encode`. */
import { overLimit } from '../budget.ts';
import { hostError, type LuaError } from '../call-stack.ts';
import { floatText, numberText } from '../numbers.ts';
import { LuaTable, type LuaValue, typeName } from '../values.ts';
import { JSON_DEPTH_MAX, JSON_NULL, type JsonSettings } from './json-settings.ts';
import { shapeOf } from './table-shape.ts';
import { addQuoted, type Escapes, escapeTable, TextBuilder } from './text-builder.ts';

const ESCAPES: Escapes = escapeTable({ '"': '\\"', '\\': '\\\\', '/': '\\/', '\x7f': '\\u007f' }).map(
  (escape, code) => (code < 32 ? JSON.stringify(String.fromCharCode(code)).slice(1, -1) : escape),
);

export function encodeJson(value: LuaValue, settings: JsonSettings): string {
  const output = new TextBuilder();
  addValue(output, value, settings, 1);
  return output.text();
}

/** One function for both kinds of tables, so that a level takes one frame of the native stack. */
function addValue(output: TextBuilder, value: LuaValue, settings: JsonSettings, depth: number): void {
  if (typeof value === 'string') return addQuoted(output, value, ESCAPES);
  if (!(value instanceof LuaTable)) return output.add(scalarText(value, settings));
  if (depth > Math.min(settings.encodeDepthMax, JSON_DEPTH_MAX)) {
    const error = hostError(`Cannot serialise, excessive nesting (${depth})`);
    throw depth > settings.encodeDepthMax ? error : overLimit(error);
  }
  const length = arrayLength(value, settings);
  if (length > 0) {
    for (let key = 1; key <= length; key++) {
      output.add(key === 1 ? '[' : ',');
      addValue(output, value.get(key), settings, depth + 1);
    }
    return output.add(']');
  }
  output.add('{');
  for (let at = value.seek(0); at >= 0;) {
    addQuoted(output, keyText(value.keyAt(at), settings), ESCAPES);
    output.add(':');
    addValue(output, value.valueAt(at), settings, depth + 1);
    at = value.seek(at + 1);
    if (at >= 0) output.add(',');
  }
  output.add('}');
}

function keyText(key: LuaValue, settings: JsonSettings): string {
  if (typeof key === 'string') return key;
  if (typeof key === 'number') return scalarText(key, settings);
  throw refusal(key, 'table key must be a number or string');
}

function scalarText(value: LuaValue, { encodeInvalidNumbers, precision }: JsonSettings): string {
  if (value === undefined || value === JSON_NULL) return 'null';
  if (typeof value === 'boolean') return String(value);
  if (typeof value !== 'number') throw refusal(value, 'type not supported');
  if (!Number.isFinite(value)) {
    if (encodeInvalidNumbers === 0) throw refusal(value, 'must not be NaN or Inf');
    if (encodeInvalidNumbers === 2) return 'null';
  }
  return precision === 14 ? numberText(value) : floatText(value, 'g', precision);
}

/** Returns 0 for a table that is encoded as an object. */
function arrayLength(table: LuaTable, { sparseConvert, sparseRatio, sparseSafe }: JsonSettings): number {
  const { count, highest } = shapeOf(table);
  if (highest === undefined) return 0;
  if (sparseRatio === 0 || highest <= count * sparseRatio || highest <= sparseSafe) return highest;
  if (sparseConvert === 0) throw refusal(table, 'excessively sparse array');
  return 0;
}

function refusal(value: LuaValue, reason: string): LuaError {
  return hostError(`Cannot serialise ${typeName(value)}: ${reason}`);
}
