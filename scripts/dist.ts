/**
 * Makes `dist`, which an installed package runs, since Node.js strips no types below `node_modules`. Types become blanks and `.ts` becomes `.js`, so
 * every line and column of a stack trace is that of the source.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import path from 'node:path';

const SOURCES = path.join(import.meta.dirname, '../node');
const DIST = path.join(import.meta.dirname, '../dist');

const FOR_TESTS = /[.-](?:test|arbitrary|contract|fixture|d)\.ts$|\/testing\//;
/** The extension of a relative path in a string: of an import, or of a program that is started. */
const EXTENSION = /\.ts(?<='\.{1,2}\/[^'\n]*)(?=')/g;

/** The text of each source that goes into the package, by its path below `node`. */
export function shippedSources(): Map<string, string> {
  const files = globSync('{src,ctl,local,client}/**/*.ts', { cwd: SOURCES }).filter(
    (file) => !FOR_TESTS.test(file),
  );
  return new Map(files.map((file) => [file, readFileSync(path.join(SOURCES, file), 'utf8')]));
}

export function writeDist(): void {
  rmSync(DIST, { recursive: true, force: true });
  for (const [file, text] of shippedSources()) {
    const target = path.join(DIST, file.replace(/\.ts$/, '.js'));
    mkdirSync(path.dirname(target), { recursive: true });
    writeFileSync(target, stripTypeScriptTypes(text).replace(EXTENSION, '.js'));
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
  cpSync(path.join(SOURCES, 'console'), path.join(DIST, 'console'), {
    recursive: true,
    filter: (file) => path.basename(file) !== 'tsconfig.json',
  });
}
