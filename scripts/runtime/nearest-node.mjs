/** Provides Node.js to a checkout in which npm has not installed the package `node`. */
import { copyFileSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { downloadedNode, NodeUnavailable } from '../../node/bin/newer-node.mjs';

const modules = fileURLToPath(new URL('../../node_modules', import.meta.url));

/**
 * Installs the pinned release, or the nearest earlier one that exists for this platform, and returns its
 * path. It ends the process if that fails.
 */
export async function installNearestNode() {
  const cache = path.join(modules, '.cache/runtime');
  const program = path.join(modules, 'node/bin/node');
  const link = path.join(modules, '.bin/node');
  try {
    const downloaded = await downloadedNode(cache, console.error);
    mkdirSync(path.dirname(program), { recursive: true });
    copyFileSync(downloaded, program);
  } catch (error) {
    if (!(error instanceof NodeUnavailable)) throw error;
    console.error(`Cannot install Node.js, because ${error.message}\nTo fix this, ${error.hint}.`);
    process.exit(1);
  }
  rmSync(cache, { recursive: true });
  mkdirSync(path.dirname(link), { recursive: true });
  rmSync(link, { force: true });
  symlinkSync('../node/bin/node', link);
  return program;
}
