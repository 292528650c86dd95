/** The repository as it will be once the generated files are written. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export const ROOT = path.join(import.meta.dirname, '../..');

export interface GeneratedFile {
  /** Relative to the root of the repository. */
  readonly path: string;
  readonly text: string;
}

/**
 * Some files are generated from other generated files. Generators therefore read from a draft, which holds
 * the output of earlier generators in memory. This lets `--check` find every stale file without writing any.
 */
export class Draft {
  readonly #texts = new Map<string, string>();

  get generated(): ReadonlyMap<string, string> {
    return this.#texts;
  }

  read(file: string): string {
    return this.#texts.get(file) ?? readFileSync(path.join(ROOT, file), 'utf8');
  }

  /** Returns a partly generated file with its new text. An error of `update` gets the name of the file. */
  updated(file: string, update: (text: string) => string): GeneratedFile {
    const text = this.read(file);
    try {
      return { path: file, text: update(text) };
    } catch (error) {
      throw new Error(`${file}: ${(error as Error).message}`, { cause: error });
    }
  }

  add(files: readonly GeneratedFile[]): void {
    for (const file of files) this.#texts.set(file.path, file.text);
  }

  /** Returns the generated files that are missing from the disk or have a different text there. */
  staleFiles(): string[] {
    return [...this.#texts.keys()].filter((file) => {
      const stored = path.join(ROOT, file);
      return !existsSync(stored) || readFileSync(stored, 'utf8') !== this.read(file);
    });
  }

  write(files: readonly string[], root = ROOT): void {
    for (const file of files) {
      const target = path.join(root, file);
      mkdirSync(path.dirname(target), { recursive: true });
      writeFileSync(target, this.read(file));
    }
  }
}
