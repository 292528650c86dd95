/**
 * Ensures that `node_modules` matches `package-lock.json`, so that `npm start` and `npm test` work in a fresh
 * checkout. This is plain JavaScript without dependencies, because it runs before anything is installed.
 *
 * As its last step, npm writes the installed tree to `node_modules/.package-lock.json`. Comparing that file
 * with the lockfile takes a few milliseconds, and also detects the effects of a manual `npm install`.
 */
// oxlint-disable-next-line import/no-unassigned-import -- the check must run before the other modules
import '../node/bin/require-node.mjs';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const root = path.join(path.dirname(fileURLToPath(import.meta.url)), '..');
/** An installation takes less than a minute, but npm waits very long for a registry that stalls. */
const INSTALL_SECONDS = '300';

if (!isInstalled()) {
  console.error('Installing dependencies (npm ci), once ...');
  await install();
}
linkPrograms('node');

async function install() {
  const seconds = process.env.PAXOSKV_INSTALL_SECONDS || INSTALL_SECONDS;
  if (!/^[1-9]\d{0,4}$/.test(seconds))
    fail(`PAXOSKV_INSTALL_SECONDS must be a whole number from 1 to 99999, but is ${seconds}`);
  // npm gets its own process group, so that its install scripts can be terminated with it.
  const npm = spawn('npm', ['ci', '--include=dev', '--include=optional', '--no-audit', '--no-fund'], {
    cwd: root,
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  npm.on('error', (error) => fail(`cannot start npm: ${error.message}`));
  let output = '';
  for (const stream of [npm.stdout, npm.stderr])
    stream.setEncoding('utf8').on('data', (text) => (output += text));
  const giveUp = (/** @type {string} */ reason) => {
    process.kill(-Number(npm.pid), 'SIGKILL');
    fail(`${output}npm ci ${reason}`);
  };
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  const interrupt = () => giveUp('was interrupted.');
  for (const signal of signals) process.on(signal, interrupt);
  const timer = setTimeout(
    giveUp,
    Number(seconds) * 1000,
    `did not finish within ${seconds} s, and was terminated. Check the connection with "npm ping", and try again. ` +
      'On a slow network, set PAXOSKV_INSTALL_SECONDS to a higher value.',
  );
  const [code] = await once(npm, 'close');
  clearTimeout(timer);
  for (const signal of signals) process.off(signal, interrupt);
  if (code !== 0) fail(output);
}

/**
 * `npx paxosctl` must find this project's program, never a registry package with that name. npm creates the
 * link only during an installation, so this function adds it to checkouts that are older or were moved.
 * @param {string} workspace
 */
function linkPrograms(workspace) {
  const { name, bin = {} } = readJson(path.join(workspace, 'package.json'));
  for (const [program, file] of Object.entries(bin)) {
    const link = path.join(root, 'node_modules/.bin', program);
    if (existsSync(link)) continue;
    rmSync(link, { force: true });
    symlinkSync(path.join('..', name, file), link);
  }
}

function isInstalled() {
  const installed = readJson('node_modules/.package-lock.json')?.packages;
  const wanted = readJson('package-lock.json')?.packages;
  if (installed === undefined || wanted === undefined) return false;
  return Object.entries(wanted).every(([place, entry]) => {
    if (isWorkspace(place)) return declaresTheSame(readJson(path.join(place, 'package.json')), entry);
    // An optional package is typically meant for another platform.
    return place in installed ? installed[place].version === entry.version : entry.optional === true;
  });
}

/** The root is '' in a lockfile, a workspace is its folder; everything else is below node_modules. */
function isWorkspace(place) {
  return !place.startsWith('node_modules');
}

/** Returns false if a package.json was edited without `npm install`. `npm ci` then reports the mismatch. */
function declaresTheSame(manifest, locked) {
  return ['dependencies', 'devDependencies', 'optionalDependencies'].every((group) => {
    const [ours, theirs] = [manifest?.[group] ?? {}, locked[group] ?? {}];
    const names = new Set([...Object.keys(ours), ...Object.keys(theirs)]);
    return [...names].every((name) => ours[name] === theirs[name]);
  });
}

/** Returns undefined if the file is missing or only partly written. */
function readJson(file) {
  try {
    return JSON.parse(readFileSync(path.join(root, file), 'utf8'));
  } catch {
    return undefined;
  }
}

function fail(message) {
  console.error(message);
  process.exit(1);
}
