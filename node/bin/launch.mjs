/**
 * Starts a program with this Node.js if it is new enough, and otherwise with a newer one. This folder is
 * plain JavaScript without dependencies, for whatever Node.js the machine has.
 */
import module from 'node:module';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { bundledFile, programFile } from './program-file.mjs';

const { existsSync } = module.createRequire(import.meta.url)('node:fs');

/** As `config.oldestNode` in package.json says. */
const [MAJOR, MINOR] = [26, 10];
const EXIT_USAGE = 2;

/**
 * @param {string} name of the command, for errors
 * @param {string} program its file below `node`, without the extension
 * @param {object} [options]
 * @param {() => void} [options.prepare] runs first, once the version of Node.js is known to be new enough
 * @param {boolean} [options.isBundled] whether `scripts/build-servers.ts` builds the program
 * @param {boolean} [options.endsWithNpm] whether the program ends when the npm that started it is gone
 */
export async function launch(name, program, { prepare, isBundled = false, endsWithNpm = false } = {}) {
  if (!existsSync(programFile(program))) {
    fail(
      name,
      'this installation was not built, because npm was not allowed to run its scripts',
      'install it again and allow scripts, or install a tarball of "npm pack", which needs none',
    );
  }
  if (!isNewEnough(process.versions.node)) {
    await runWithNewerNode(name, endsWithNpm);
    return;
  }
  prepare?.();
  if (process.env.PAXOSKV_LAUNCHER_PID !== undefined) (await import('./relay.mjs')).endWithLauncher();
  enableCompileCache();
  await import(pathToFileURL(isBundled ? bundledFile(program) : programFile(program)).href);
  // Otherwise Node.js would write the cache at exit, which never happens if the replica is killed.
  module.flushCompileCache();
}

/** @param {string} version */
function isNewEnough(version) {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major > MAJOR || (major === MAJOR && minor >= MINOR);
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

/** @param {string} name @param {boolean} endsWithNpm */
async function runWithNewerNode(name, endsWithNpm) {
  const { downloadedNode, installedNode, NodeUnavailable } = await import('./newer-node.mjs');
  const { relayTo } = await import('./relay.mjs');
  const need = `Node.js ${MAJOR}.${MINOR} or newer is needed, this is ${process.versions.node}`;
  try {
    const node =
      installedNode(isNewEnough) ??
      (await downloadedNode(cacheFolder(), (text) => console.error(`${name}: ${need}. ${text}`)));
    relayTo(node, endsWithNpm);
  } catch (error) {
    if (!(error instanceof NodeUnavailable)) throw error;
    fail(name, `${need}, and ${error.message}`, `${error.hint}, or install Node.js ${MAJOR}`);
  }
}

/** @param {string} name @param {string} message @param {string} hint @returns {never} */
function fail(name, message, hint) {
  console.error(`${name}: ${message}\n  try: ${hint}`);
  process.exit(EXIT_USAGE);
}
