/** The ways in which a disk or a repair of its file system can damage a file. */
import { readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { flipBit } from './flip-bit.ts';

/** Returns the length of the file without the zeros at its end. */
export function usedBytes(file: string): number {
  const bytes = readFileSync(file);
  const zeros = Buffer.alloc(4_096);
  let end = bytes.length;
  while (end >= zeros.length && bytes.subarray(end - zeros.length, end).equals(zeros)) end -= zeros.length;
  return bytes.subarray(0, end).findLastIndex(Boolean) + 1;
}

export function zeroFrom(file: string, offset: number): void {
  const { size } = statSync(file);
  truncateSync(file, offset);
  truncateSync(file, size);
}

export const DAMAGES = {
  emptied: (file) => truncateSync(file, 0),
  'cut in the middle of its data': (file) => truncateSync(file, usedBytes(file) >> 1),
  'cut after its data': (file) => truncateSync(file, usedBytes(file)),
  zeroed: (file) => zeroFrom(file, 0),
  'zeroed from its last sector on': (file) => zeroFrom(file, Math.max(0, usedBytes(file) - 1) & ~511),
  'changed in one bit': (file) => flipBit(file, usedBytes(file) >> 1),
  'replaced by other bytes': (file) => writeFileSync(file, Buffer.alloc(statSync(file).size, 'other')),
  deleted: (file) => rmSync(file),
} as const satisfies Readonly<Record<string, (file: string) => void>>;

/** Returns the paths of the files whose names match, in the order of their names. */
export function filesIn(directory: string, pattern: RegExp): string[] {
  const names = readdirSync(directory).filter((name) => pattern.test(name));
  return names.toSorted().map((name) => path.join(directory, name));
}

export const SEGMENT = /^log-\d+$/;
export const SNAPSHOT = /^snapshot-\d+$/;

/** Returns the segment that holds the end of the log. */
export function currentSegment(directory: string): string {
  return filesIn(directory, SEGMENT).findLast((file) => usedBytes(file) > 0) ?? '';
}
