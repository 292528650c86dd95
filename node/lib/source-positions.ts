/**
 * Translates the positions in a stack trace of a bundled server to positions in its sources. The source map
 * is read only when a trace is logged, and is scanned without being decoded into memory. The `SourceMap` of
 * Node.js would take tens of megabytes, which a failing replica may not have.
 */
import { readFileSync } from 'node:fs';

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
/**
 * Each digit of a number in a source map has five bits of the value, and one that announces another digit.
 */
const DIGIT_BITS = 5;
const CONTINUES = 1 << DIGIT_BITS;
/** A client can repeat a read that fails, so this many translated positions are remembered. */
const REMEMBERED_MAX = 256;

interface SourceMap {
  readonly sources: readonly string[];
  readonly mappings: string;
}

const remembered = new Map<string, string>();

/** `bundleUrl` is by default the file into which this module was bundled. */
export function withSourcePositions(stack: string, bundleUrl = import.meta.url): string {
  const pattern = new RegExp(`${RegExp.escape(bundleUrl)}:(\\d+):(\\d+)`, 'g');
  if (remembered.size > REMEMBERED_MAX) remembered.clear();
  const unknown = [...stack.matchAll(pattern)].filter(([position]) => !remembered.has(position));
  const map = unknown.length === 0 ? undefined : readMap(bundleUrl);
  if (map !== undefined) {
    const byLine = Map.groupBy(unknown, ([, line]) => Number(line));
    for (const [position] of unknown) remembered.set(position, position);
    scan(map.mappings, byLine, (line, [column = 0, source = 0, sourceLine = 0, sourceColumn = 0]) => {
      const file = map.sources[source]?.replace(/^(?:\.\.\/)+/, '');
      for (const [position, , wantedColumn] of byLine.get(line) ?? []) {
        if (column < Number(wantedColumn))
          remembered.set(position, `${file}:${sourceLine + 1}:${sourceColumn + 1}`);
      }
    });
  }
  return stack.replace(pattern, (position) => remembered.get(position) ?? position);
}

function readMap(bundleUrl: string): SourceMap | undefined {
  try {
    return JSON.parse(readFileSync(new URL(`${bundleUrl}.map`), 'utf8')) as SourceMap;
  } catch {
    // The failure that is being logged matters more, and its trace still names the functions.
    return undefined;
  }
}

/**
 * Visits the segments of the wanted lines in order. Lines count from 1, and the fields of a segment from 0.
 */
function scan(
  mappings: string,
  wanted: ReadonlyMap<number, unknown>,
  visit: (line: number, fields: readonly number[]) => void,
): void {
  const fields = [0, 0, 0, 0, 0];
  let [line, field, value, shift] = [1, 0, 0, 0];
  for (const character of `${mappings};`) {
    if (character === ',' || character === ';') {
      if (field > 1 && wanted.has(line)) visit(line, fields);
      field = 0;
      if (character === ',') continue;
      line += 1;
      fields[0] = 0;
      continue;
    }
    const digit = BASE64.indexOf(character);
    value |= (digit % CONTINUES) << shift;
    shift += DIGIT_BITS;
    if (digit >= CONTINUES) continue;
    // A field is the difference from the previous segment, with the sign in its lowest bit.
    fields[field] = (fields[field] ?? 0) + (value % 2 === 0 ? value >> 1 : -(value >> 1));
    field += 1;
    value = 0;
    shift = 0;
  }
}
