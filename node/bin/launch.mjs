/** Starts a program. This folder is plain JavaScript without dependencies: see `require-node.mjs`. */
// oxlint-disable-next-line import/no-unassigned-import -- the check must run before the other modules
import './require-node.mjs';
import module from 'node:module';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { bundledFile, programFile } from './program-file.mjs';

const { existsSync } = module.createRequire(import.meta.url)('node:fs');

const EXIT_USAGE = 2;

/**
 * @param {string} name of the command, for errors
 * @param {string} program its file below `node`, without the extension
 * @param {object} [options]
 * @param {() => void} [options.prepare] runs first
 * @param {boolean} [options.isBundled] whether `scripts/build-servers.ts` builds the program
 */
export async function launch(name, program, { prepare, isBundled = false } = {}) {
  if (!existsSync(programFile(program))) {
    console.error(
      `${name}: this installation was not built, because npm was not allowed to run its scripts\n` +
        '  try: install it again and allow scripts, or install a tarball of "npm pack", which needs none',
    );
    process.exit(EXIT_USAGE);
  }
  prepare?.();
  enableCompileCache();
  await import(pathToFileURL(isBundled ? bundledFile(program) : programFile(program)).href);
  // Otherwise Node.js would write the cache at exit, which never happens if the replica is killed.
  module.flushCompileCache();
}

/** Never the shared temporary directory, where another user could plant code. */
function cacheFolder() {
  const { HOME, XDG_CACHE_HOME } = process.env;
  const caches = XDG_CACHE_HOME || (HOME && path.join(HOME, '.cache'));
  return caches ? path.resolve(caches, 'paxoskv') : undefined;
}

/** A cache that can't be written stays off. */
function enableCompileCache() {
  const folder = cacheFolder();
  if (folder === undefined) return;
  // Set in the environment so that the replicas of a local cluster inherit it.
  process.env.NODE_COMPILE_CACHE ||= folder;
  module.enableCompileCache();
}
