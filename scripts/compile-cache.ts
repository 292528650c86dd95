import path from 'node:path';

/**
 * Lets child processes share compiled code. Each test file and each replica runs in its own process and loads
 * mostly the same sources, so the cache saves half a second per process.
 */
export function shareCompileCache(): void {
  process.env['NODE_COMPILE_CACHE'] ??= path.join(import.meta.dirname, '../node_modules/.cache/compiled');
}
