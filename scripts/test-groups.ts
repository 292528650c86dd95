/**
 * Lets the tests of pure code share a process. Most of them take less time than loading and compiling the
 * sources, which a process for each file would repeat.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { SLOW_FILES } from './test-order.ts';

/** A test file belongs to the first of these folders that contains it. */
const FOLDERS: readonly string[] = [
  'node/src/codec/',
  'node/src/flow/',
  'node/src/kv/collections/',
  'node/src/kv/commands/',
  'node/src/kv/database/',
  'node/src/kv/pages/',
  'node/src/kv/work/',
  'node/src/kv/lua/',
  'node/src/kv/',
  'node/src/paxos/',
  'node/src/pubsub/',
  'node/lib/redis/',
  'node/src/replica/',
  'node/src/storage/snapshot/',
  'node/src/watch/',
  'operator/src/desired/',
  'operator/src/plan/',
  'operator/src/resource/',
];

/** Top-level hooks and mocks would affect other files, and other files would affect measurements. */
const NEEDS_OWN_PROCESS = /^(?:before|after)(?:Each)?\(|\bmock\.|\bprocess\.\w|node:v8|\bgc\b|[gG]arbage/m;

const GROUPS_FOLDER = path.join(import.meta.dirname, '../node_modules/.cache/test-groups');

export function isGroup(file: string): boolean {
  return path.dirname(path.resolve(file)) === GROUPS_FOLDER;
}

/** Replaces the files that can share a process with modules that import them. These come first. */
export function grouped(files: readonly string[]): string[] {
  const byFolder = Map.groupBy(files, sharedFolderOf);
  const groups = [...byFolder].flatMap(([folder, members]) =>
    folder === undefined ? [] : [writeGroup(folder, members)],
  );
  return [...groups, ...(byFolder.get(undefined) ?? [])];
}

function sharedFolderOf(file: string): string | undefined {
  if (SLOW_FILES.includes(file) || NEEDS_OWN_PROCESS.test(readFileSync(file, 'utf8'))) return undefined;
  return FOLDERS.find((folder) => file.startsWith(folder));
}

function writeGroup(folder: string, members: readonly string[]): string {
  const group = path.join(GROUPS_FOLDER, `${folder.replaceAll('/', '-')}tests.mjs`);
  mkdirSync(GROUPS_FOLDER, { recursive: true });
  writeFileSync(group, members.map((file) => `import ${JSON.stringify(pathToFileURL(file))};\n`).join(''));
  return group;
}
