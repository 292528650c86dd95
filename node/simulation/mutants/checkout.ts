/** Copies of the sources in temporary directories, to which mutants are applied. */
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Mutant, mutate } from './mutant.ts';

const NODE_FOLDER = path.join(import.meta.dirname, '..', '..');
/** The parts of `node/` that a simulation or a unit test needs. */
const COPIED = ['package.json', 'src', 'lib', 'gateway', 'ctl/offline', 'simulation'];

export class Checkout {
  /** The root of the copy. It holds `node/` and a link to the installed packages. */
  readonly #root = mkdtempSync(path.join(tmpdir(), 'paxoskv-mutant-'));

  /** Copies the sources at `from`, by default the current ones. */
  constructor(from = NODE_FOLDER) {
    for (const name of COPIED) {
      cpSync(path.join(from, name), path.join(this.folder, name), { recursive: true });
    }
    symlinkSync(path.join(NODE_FOLDER, '..', 'node_modules'), path.join(this.#root, 'node_modules'));
  }

  /** The `node/` folder of the copy. */
  get folder(): string {
    return path.join(this.#root, 'node');
  }

  /** The entry file of the worker threads that run seeds with this copy. */
  get worker(): URL {
    return pathToFileURL(path.join(this.folder, 'simulation', 'seed-worker.ts'));
  }

  /** The entry file of the worker threads that record traces with this copy. */
  get recorder(): URL {
    return pathToFileURL(path.join(this.folder, 'simulation', 'spec-trace', 'worker.ts'));
  }

  /** Throws unless the mutant's text occurs exactly once in its file. */
  apply(mutant: Mutant): void {
    const file = path.join(this.folder, mutant.file);
    writeFileSync(file, mutate(readFileSync(file, 'utf8'), mutant));
  }

  remove(): void {
    rmSync(this.#root, { recursive: true });
  }
}
