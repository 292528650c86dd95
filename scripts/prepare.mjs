/** npm runs this before it packs PaxosKV or installs it from git or a path. */
// oxlint-disable-next-line import/no-unassigned-import -- the check must run before the other modules
import '../node/bin/require-node.mjs';
import { existsSync } from 'node:fs';
import path from 'node:path';

const { INIT_CWD = '', npm_command: command = '' } = process.env;
/** It also runs for `npm ci` and each `npx` in a checkout, which runs its sources and needs no `dist`. */
const isForCheckout =
  ['ci', 'exec'].includes(command) && `${INIT_CWD}${path.sep}`.startsWith(`${process.cwd()}${path.sep}`);

if (isForCheckout) process.exit(0);
if (!existsSync('node_modules/.bin/tsc')) {
  console.error(`Building PaxosKV needs TypeScript: run "npm ci" in ${process.cwd()} first.`);
  process.exit(1);
}
// Suppress the warning that type stripping is experimental.
process.removeAllListeners('warning');
const { writeDist } = await import('./dist.ts');
writeDist();
