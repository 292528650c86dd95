/**
 * npm runs this before it packs PaxosKV or installs it from git or a path. Plain JavaScript, for whatever
 * Node.js the machine has.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';

const { INIT_CWD = '', npm_command: command = '' } = process.env;
/** It also runs for `npm ci` and each `npx` in a checkout, which runs its sources and needs no `dist`. */
const isForCheckout =
  ['ci', 'exec'].includes(command) && `${INIT_CWD}${path.sep}`.startsWith(`${process.cwd()}${path.sep}`);

if (isForCheckout) process.exit(0);
if (!existsSync('node_modules/.bin/tsc')) {
  console.error(
    `Building PaxosKV needs Node.js 26 and TypeScript: run "npm ci" in ${process.cwd()} first, which installs both.`,
  );
  process.exit(1);
}
if (!process.features.typescript) {
  // npm has left the optional package `node` out, as it does on macOS.
  const { installNearestNode } = await import('./runtime/nearest-node.mjs');
  const { status } = spawnSync(await installNearestNode(), process.argv.slice(1), { stdio: 'inherit' });
  process.exit(status ?? 1);
}
// Suppress the warning that type stripping is experimental.
process.removeAllListeners('warning');
const { writeDist } = await import('./dist.ts');
writeDist();
