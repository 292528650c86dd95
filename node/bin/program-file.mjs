/**
 * Finds the file of a program. Images and installed packages have `dist`. A checkout has the sources, and
 * builds its servers on demand, so that it runs the same code as they do.
 */
import { createRequire } from 'node:module';

// An `import` would load everything that a module of Node.js otherwise loads on demand.
const require = createRequire(import.meta.url);
const fs = require('node:fs');
const path = require('node:path');

const ROOT = require('node:url').fileURLToPath(new URL('../..', import.meta.url));
const BUILDER = 'scripts/build-servers.ts';
const BUILDS = path.join(ROOT, 'node_modules/.cache/servers');
const INPUT_FILES = [BUILDER, 'package.json', 'node_modules/.package-lock.json'];
const INPUT_FOLDERS = ['node/src', 'node/lib', 'node/gateway', 'node/console'];
/** A running process marks its build as used this often, because it may start a replica from it again. */
const MARK_INTERVAL_MS = 60_000;
/** A build is deleted after it has been unused for this long, unless it is among the last few used. */
const UNUSED_MS_MAX = 30 * 60_000;
const BUILDS_KEPT = 5;

/** @type {string | undefined} */
let build;
let hasBuildFailed = false;

/**
 * Returns the source of a program if it is present, and otherwise its file in `dist`.
 *
 * @param {string} program its path below `node`, without the extension
 */
export function programFile(program) {
  const source = path.join(ROOT, `node/${program}.ts`);
  // In the image, `node/src/main.ts` is a link into `dist`.
  const hasSource = fs.lstatSync(source, { throwIfNoEntry: false })?.isFile();
  return hasSource ? source : path.join(ROOT, `dist/${program}.js`);
}

/**
 * Returns the bundled form of a program. A checkout that cannot build it runs the sources instead.
 *
 * @param {string} program one of the entries of `scripts/build-servers.ts`
 */
export function bundledFile(program) {
  const hasBundler = [BUILDER, 'node_modules/rolldown'].every((file) => fs.existsSync(path.join(ROOT, file)));
  if (!hasBundler || hasBuildFailed) return programFile(program);
  try {
    build ??= currentBuild();
    return path.join(build, `dist/${program}.js`);
  } catch (error) {
    // A replica must also start on a disk that is full or read-only.
    hasBuildFailed = true;
    console.error(`Running the sources, which is slower, because bundling them failed: ${error.message}`);
    return programFile(program);
  }
}

/** A build is named after the state of its inputs, and never changes. */
function currentBuild() {
  const folder = path.join(BUILDS, inputsHash());
  markUsed(folder);
  if (!fs.existsSync(folder)) {
    fs.mkdirSync(BUILDS, { recursive: true });
    removeUnusedBuilds();
    buildInto(folder);
  }
  setInterval(markUsed, MARK_INTERVAL_MS, folder).unref();
  return folder;
}

/** Unlike the modification time, the change time of a file cannot be set back. */
function inputsHash() {
  const states = INPUT_FILES.map((file) => fs.readFileSync(path.join(ROOT, file), 'latin1'));
  const folders = INPUT_FOLDERS.map((folder) => path.join(ROOT, folder));
  for (const folder of folders) {
    for (const name of fs.readdirSync(folder)) {
      if (name === 'testing' || name.endsWith('.test.ts') || name.startsWith('.')) continue;
      const file = `${folder}/${name}`;
      const stats = fs.statSync(file, { throwIfNoEntry: false });
      if (stats?.isDirectory()) folders.push(file);
      else states.push(`${file} ${stats?.size} ${stats?.ctimeMs}`);
    }
  }
  return require('node:crypto').hash('sha256', states.join('\n')).slice(0, 16);
}

/**
 * Processes that start together each make a build. The first rename wins, and nobody sees a partial build.
 *
 * @param {string} folder
 */
function buildInto(folder) {
  const draft = fs.mkdtempSync(`${folder}-`);
  try {
    const args = [path.join(ROOT, BUILDER), path.join(draft, 'dist')];
    // The heap limit and the preloaded modules of a server are not meant for the bundler.
    const env = { ...process.env, NODE_OPTIONS: '' };
    require('node:child_process').execFileSync(process.execPath, args, {
      env,
      stdio: 'pipe',
      encoding: 'utf8',
    });
    if (inputsHash() !== path.basename(folder)) throw new Error('the sources changed during the build');
    fs.copyFileSync(path.join(ROOT, 'package.json'), path.join(draft, 'package.json'));
    fs.chmodSync(draft, 0o755);
    fs.renameSync(draft, folder);
  } catch (error) {
    if (error.code !== 'ENOTEMPTY' && error.code !== 'EEXIST') throw error;
  } finally {
    fs.rmSync(draft, { recursive: true, force: true });
  }
}

function removeUnusedBuilds() {
  const builds = fs
    .readdirSync(BUILDS)
    .map((name) => path.join(BUILDS, name))
    .map((folder) => ({ folder, usedMs: fs.statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .toSorted((a, b) => b.usedMs - a.usedMs);
  for (const { folder, usedMs } of builds.slice(BUILDS_KEPT)) {
    if (Date.now() - usedMs < UNUSED_MS_MAX) continue;
    // An interrupted removal must not leave part of a build under its name.
    const removed = `${folder}-${process.pid}`;
    ifPossible(() => {
      fs.renameSync(folder, removed);
      fs.rmSync(removed, { recursive: true });
    });
  }
}

/** @param {string} folder */
function markUsed(folder) {
  ifPossible(() => fs.utimesSync(folder, new Date(), new Date()));
}

/**
 * Maintaining the cache must not stop a server. A build may be missing, or belong to another user.
 *
 * @param {() => void} act
 */
function ifPossible(act) {
  try {
    act();
  } catch (error) {
    if (error.errno === undefined) throw error;
  }
}
