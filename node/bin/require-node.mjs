/**
 * Importing this module ends a process whose Node.js is too old, before it fails on syntax or functions that
 * it lacks. Modules are parsed before any of them runs, so the static imports of a file that imports this
 * one must be plain JavaScript that Node.js 16 can parse.
 */

/** As `engines` in package.json says. */
const [MAJOR, MINOR] = [26, 10];
const EXIT_USAGE = 2;

const [major, minor] = process.versions.node.split('.').map(Number);
if (major < MAJOR || (major === MAJOR && minor < MINOR)) {
  console.error(
    `PaxosKV needs Node.js ${MAJOR}.${MINOR} or newer, but ${process.execPath} is ${process.versions.node}\n` +
      '  try: install a newer Node.js from https://nodejs.org, and put it first on the PATH',
  );
  process.exit(EXIT_USAGE);
}
