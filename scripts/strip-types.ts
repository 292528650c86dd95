/**
 * Makes JavaScript of the sources, for the package and the images. Types become blanks and `.ts` becomes
 * `.js`, so every line and column of a stack trace is that of the source.
 *
 *     node scripts/strip-types.ts FROM TO      copies a folder that way
 */
import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import path from 'node:path';

/** The extension of a relative path in a string: of an import, or of a program that is started. */
const EXTENSION = /\.ts(?<='\.{1,2}\/[^'\n]*)(?=')/g;

export function javaScriptOf(source: string): string {
  return stripTypeScriptTypes(source).replace(EXTENSION, '.js');
}

if (import.meta.main) {
  const [from, to] = process.argv.slice(2);
  if (from === undefined || to === undefined) throw new Error('name two folders: FROM and TO');
  cpSync(from, to, { recursive: true });
  for (const file of globSync(path.join(to, '**/*.ts'))) {
    writeFileSync(file.replace(/\.ts$/, '.js'), javaScriptOf(readFileSync(file, 'utf8')));
    rmSync(file);
  }
}
