/** Stand-ins for releases that do not exist yet: the current sources with a few edits. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { VERSION } from '../../../node/src/paxos/cluster-version.ts';
import { temporaryDirectory } from '../../../node/src/storage/testing/temporary-directory.ts';
import { programsIn, type ReleasePrograms } from '../../testing/releases.ts';

const ROOT = path.join(import.meta.dirname, '../../..');

/** A file below `node/src`, and what is replaced in it. */
export type Edit = readonly [file: string, pattern: RegExp, replacement: string];

/** The next cluster version, in which `GETDEL` has a code that the current release does not know. */
export const NEXT_VERSION: readonly Edit[] = [
  ['paxos/cluster-version.ts', /(?<=const VERSION = )\d+/, String(VERSION + 1)],
  ['kv/rules/selection.ts', /(?<=const DIFFERENCES = \[)/, '{}, '],
  ['kv/commands/string/strings.ts', /code: 7,/, 'code: 1023,'],
];

/** The leader raises the version with a quorum, as if the other members were rolled back unnoticed. */
export const RAISES_WITHOUT_ABSENT_MEMBERS: readonly Edit[] = [
  ['replica/members/cluster-version-upgrade.ts', /configurations\.isServed/, 'latest?.version === VERSION'],
];

/** A snapshot trims the log after a few megabytes. */
export const SHORT_LOG: readonly Edit[] = [
  ['process/recovery/log-files.ts', /(?<=const SEGMENT_BYTES = ).*;/, '1024 * 1024;'],
  ['storage/snapshot/limits.ts', /(?<=const LOG_RETAINED_BYTES = ).*;/, '0;'],
];

export const NEW_RECORD_KIND: Edit = ['codec/wal-record.ts', /(?<=const KIND_START = )\d+/, '88'];
export const NEW_SECTION_KIND: Edit = [
  'storage/snapshot/format/texts-sections.ts',
  /(?<=const KIND_DEFINITIONS = )\d+/,
  '77',
];

export function futureRelease(t: TestContext, edits: readonly Edit[]): ReleasePrograms {
  const folder = temporaryDirectory(t, 'paxoskv-upgrade');
  for (const name of ['package.json', 'node']) {
    cpSync(path.join(ROOT, name), path.join(folder, name), {
      recursive: true,
      filter: (file) => !/\.test\.ts$|node.simulation$/.test(file),
    });
  }
  symlinkSync(path.join(ROOT, 'node_modules'), path.join(folder, 'node_modules'));
  for (const [name, pattern, replacement] of edits) {
    const file = path.join(folder, 'node/src', name);
    const text = readFileSync(file, 'utf8');
    assert.match(text, pattern, `${name} has changed: adapt the edit`);
    writeFileSync(file, text.replace(pattern, replacement));
  }
  return programsIn(folder);
}
