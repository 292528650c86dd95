/**
 * Starts a program with a Node.js that can run it: this one if it is new enough, else the one that the npm
 * package `node` has put beside PaxosKV, as in a checkout. Plain JavaScript without dependencies, for
 * whatever Node.js the machine has.
 */
import { spawn } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import module from 'node:module';
import path from 'node:path';
import { isatty } from 'node:tty';

/** As `engines` in package.json says. */
const [MAJOR, MINOR] = [24, 12];

/**
 * @param {string} name of the command, for errors
 * @param {string} program its file below `node`, without the extension
 * @param {() => void} [prepare] runs first, once the version of Node.js is known to be new enough
 */
export async function launch(name, program, prepare) {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  const args = [...process.execArgv, ...process.argv.slice(1)];
  if (major < MAJOR || (major === MAJOR && minor < MINOR)) {
    runWithOtherNode(name, args);
    return;
  }
  prepare?.();
  enableCompileCache();
  // Checkouts have the sources, images and installed packages have `dist`.
  const source = new URL(`../${program}.ts`, import.meta.url);
  await import(existsSync(source) ? source.href : `../../dist/${program}.js`);
  // Node.js would wait until the exit, which a killed replica never reaches.
  module.flushCompileCache();
}

/**
 * Not in Node.js's default place, the shared temporary directory, where another user could plant code. A
 * cache that can't be written stays off.
 */
function enableCompileCache() {
  const { HOME, XDG_CACHE_HOME } = process.env;
  const caches = XDG_CACHE_HOME || (HOME && path.join(HOME, '.cache'));
  if (!caches) return;
  // In the environment, so that the replicas of a local cluster have it, too.
  process.env.NODE_COMPILE_CACHE ||= path.join(caches, 'paxoskv');
  module.enableCompileCache();
}

/** @param {string} name @param {readonly string[]} args */
function runWithOtherNode(name, args) {
  const node = (module.createRequire(import.meta.url).resolve.paths('node') ?? [])
    .map((folder) => path.join(folder, 'node/bin/node'))
    .find((file) => existsSync(file));
  if (node === undefined || realpathSync(node) === process.execPath) {
    console.error(
      `${name}: Node.js ${MAJOR}.${MINOR} or newer is needed, this is ${process.versions.node}\n` +
        `  try: install a newer Node.js, or run "npm install node@${MAJOR}" where PaxosKV is installed ("npm ci" in a checkout)`,
    );
    process.exitCode = 2;
    return;
  }
  const child = spawn(node, args, { stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, () => {
      // A terminal sends Ctrl-C to both processes.
      if (signal !== 'SIGINT' || ![0, 1, 2].some(isatty)) child.kill(signal);
    });
  }
  child.on('error', (error) => {
    console.error(`${name}: ${node} can't be started: ${error.message}`);
    process.exitCode = 2;
  });
  child.on('exit', (code, signal) => {
    process.exitCode = code ?? 1;
    if (signal !== null) process.removeAllListeners(signal).kill(process.pid, signal);
  });
}
