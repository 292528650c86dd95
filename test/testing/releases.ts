/** The earlier releases, as the table in docs/operate/upgrades.md lists them, and their sources. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { writeSources } from './commit-sources.ts';

const ROOT = path.join(import.meta.dirname, '..', '..');
/** This is outside of `node_modules`, where Node.js does not run TypeScript. */
const UNPACKED = path.join(ROOT, '.check/releases');

export interface Release {
  /** Such as `0.2.0`. */
  readonly name: string;
  readonly commit: string;
  /** The newest cluster version that it supports. */
  readonly version: number;
}

const TABLE_ROW = /^\| (\d+\.\d+\.\d+) \| `([0-9a-f]{7,40})` \| (?:\d+, )*(\d+) \|/gm;

/** Oldest first. The release in development has no commit yet, and is not among them. */
export const RELEASES: readonly Release[] = [
  ...readFileSync(path.join(ROOT, 'docs/operate/upgrades.md'), 'utf8').matchAll(TABLE_ROW),
].map(([, name = '', commit = '', version]) => ({ name, commit, version: Number(version) }));

/** The release from which rolling upgrades start. */
export const PREVIOUS_RELEASE: Release = RELEASES.at(-1) ?? assert.fail('there is no release');

/** The cluster versions that a release supports, in ascending order. Their rules can no longer change. */
export const RELEASED_VERSIONS: readonly number[] = Array.from(
  { length: Math.max(...RELEASES.map(({ version }) => version)) },
  (_, index) => index + 1,
);

/** Returns the releases that support a cluster version, oldest first. */
export function releasesSupporting(version: number): Release[] {
  return RELEASES.filter((release) => release.version >= version);
}

/**
 * Returns the releases that hold a cluster at this version, because it is the newest one that they support.
 */
export function releasesAt(version: number): Release[] {
  return RELEASES.filter((release) => release.version === version);
}

export function releaseNamed(name: string): Release {
  const release = RELEASES.find((each) => each.name === name);
  assert.ok(release !== undefined, `docs/operate/upgrades.md lists no commit for the release "${name}"`);
  return release;
}

/** The reason to skip a test in a checkout without history, or false if the sources are available. */
export function sourcesMissing(...releases: readonly Release[]): string | false {
  const missing = releases.find(
    ({ commit }) => spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT }).status !== 0,
  );
  return missing !== undefined && `the git history does not contain release ${missing.name}`;
}

export interface ReleasePrograms {
  readonly replica: string;
  readonly paxosctl: string;
  /** The file exists from 0.4.0 on. */
  readonly gateway: string;
}

/**
 * Returns a folder with the `node` folder of a release. All tests share it and must not change it, because
 * Node.js caches compiled code by path, and a replica takes several seconds to start without that cache.
 *
 * The release runs with the current packages, so those that only releases need must remain as development
 * dependencies: sorted-btree for 0.1.0.
 */
export function sourcesOf({ commit }: Release): string {
  const folder = path.join(UNPACKED, commit);
  if (existsSync(folder)) return folder;
  mkdirSync(UNPACKED, { recursive: true });
  const draft = mkdtempSync(`${folder}-`);
  try {
    writeSources(commit, draft, ['package.json', 'node']);
    symlinkSync(path.relative(folder, path.join(ROOT, 'node_modules')), path.join(draft, 'node_modules'));
    renameSync(draft, folder);
  } catch (error) {
    // Another test file may have unpacked the release in the meantime.
    if (!existsSync(folder)) throw error;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return folder;
}

export function programsOf(release: Release): ReleasePrograms {
  return programsIn(sourcesOf(release));
}

export function programsIn(directory: string): ReleasePrograms {
  return {
    replica: path.join(directory, 'node/src/main.ts'),
    paxosctl: path.join(directory, 'node/ctl/main.ts'),
    gateway: path.join(directory, 'node/gateway/main.ts'),
  };
}
