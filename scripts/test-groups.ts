/**
 * Lets the quick tests of a folder share a process. Most of them take less time than loading and compiling the
 * sources, which a process for each file would repeat.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { startsClusters } from './test-files.ts';
import { SLOW_FILES } from './test-order.ts';

/** A group has the files below one folder of at most this depth, such as `node/src/paxos`. */
const DEPTH_MAX = 3;
/** These folders have so many tests that each of their subfolders is a group. */
const LARGE_FOLDERS = /^node\/src\/(?:kv|servers)\//;

/** Top-level hooks and mocks would affect other files, and those would affect measurements and globals. */
const NEEDS_OWN_PROCESS =
  /^(?:before|after)(?:Each)?\(|\bmock\.|\bprocess\.\w|node:v8|\bgc\b|[gG]arbage|\bReflect\b/m;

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
  if (startsClusters(file) || SLOW_FILES.includes(file) || NEEDS_OWN_PROCESS.test(readFileSync(file, 'utf8')))
    return undefined;
  const folders = file.split('/').slice(0, -1);
  return folders.slice(0, LARGE_FOLDERS.test(file) ? DEPTH_MAX + 1 : DEPTH_MAX).join('/');
}

function writeGroup(folder: string, members: readonly string[]): string {
  const group = path.join(GROUPS_FOLDER, `${folder.replaceAll('/', '-')}-tests.mjs`);
  mkdirSync(GROUPS_FOLDER, { recursive: true });
  writeFileSync(group, members.map((file) => `import ${JSON.stringify(pathToFileURL(file))};\n`).join(''));
  return group;
}
