/**
 * Converts the sources to JavaScript, for the package and the images. Types are replaced with spaces and
 * `.ts` becomes `.js`, so the lines and columns in a stack trace match the sources.
 *
 *     node scripts/strip-types.ts FROM TO      copies and converts a directory
 */
import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import path from 'node:path';

/** Matches the extension of a relative path in a string, such as an import or a program to spawn. */
const EXTENSION = /\.ts(?<='\.{1,2}\/[^'\n]*)(?=')/g;

export function javaScriptOf(source: string): string {
  return stripTypeScriptTypes(source).replace(EXTENSION, '.js');
}

if (import.meta.main) {
  const [from, to] = process.argv.slice(2);
  if (from === undefined || to === undefined) throw new Error('expected two directories: FROM and TO');
  cpSync(from, to, { recursive: true });
  for (const file of globSync(path.join(to, '**/*.ts'))) {
    writeFileSync(file.replace(/\.ts$/, '.js'), javaScriptOf(readFileSync(file, 'utf8')));
    rmSync(file);
  }
}
