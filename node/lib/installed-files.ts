/**
 * The files that a replica needs besides its code. This module lies at the same depth as the bundled
 * `src/main.js`, so these paths are right both in the sources and in a build.
 */
import path from 'node:path';

const { dirname, filename } = import.meta;

export const CONSOLE_FOLDER = path.join(dirname, '../console');
export const PACKAGE_MANIFEST = path.join(dirname, '../../package.json');
export const LIVENESS_PROGRAM = path.join(
  dirname,
  `../src/link/liveness/thread-main${path.extname(filename)}`,
);
