/**
 * Builds `dist`, which an installed package runs, because Node.js does not strip types under `node_modules`.
 */
import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { javaScriptOf } from './strip-types.ts';

const SOURCES = path.join(import.meta.dirname, '../node');
const DIST = path.join(import.meta.dirname, '../dist');

const FOR_TESTS = /[.-](?:test|arbitrary|contract|fixture|d)\.ts$|\/testing\//;

/** The text of each source that goes into the package, by its path below `node`. */
export function shippedSources(): Map<string, string> {
  const files = globSync('{src,lib,ctl,gateway,local,client}/**/*.ts', { cwd: SOURCES }).filter(
    (file) => !FOR_TESTS.test(file),
  );
  return new Map(files.map((file) => [file, readFileSync(path.join(SOURCES, file), 'utf8')]));
}

export function writeDist(): void {
  rmSync(DIST, { recursive: true, force: true });
  for (const [file, text] of shippedSources()) {
    const target = path.join(DIST, file.replace(/\.ts$/, '.js'));
    mkdirSync(path.dirname(target), { recursive: true });
    writeFileSync(target, javaScriptOf(text));
  }
  const declarations = [
    '--noEmit',
    'false',
    '--declaration',
    '--emitDeclarationOnly',
    '--outDir',
    path.join(DIST, 'client'),
  ];
  execFileSync('tsc', ['--project', path.join(SOURCES, 'client'), ...declarations], { stdio: 'inherit' });
  // The bundles replace the entry modules of the servers. The other programs still import single modules.
  execFileSync(process.execPath, [path.join(import.meta.dirname, 'build-servers.ts'), DIST], {
    stdio: 'inherit',
  });
}
