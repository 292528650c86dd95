/** Copies of the sources in temporary directories, to which mutants are applied. */
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Mutant, mutate } from './mutant.ts';

const NODE_FOLDER = path.join(import.meta.dirname, '..', '..');
/** The parts of `node/` that a simulation or a unit test needs. */
const COPIED = ['package.json', 'src', 'lib', 'gateway', 'ctl/offline', 'simulation'];

export class Checkout implements Disposable {
  /** The root of the copy. It holds `node/` and a link to the installed packages. */
  readonly #root = mkdtempSync(path.join(tmpdir(), 'paxoskv-mutant-'));

  constructor() {
    for (const name of COPIED) {
      cpSync(path.join(NODE_FOLDER, name), path.join(this.folder, name), { recursive: true });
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

  /** With these variables, Node.js compiles only the files of this copy that have changed. */
  get environment(): NodeJS.ProcessEnv {
    return { ...process.env, NODE_COMPILE_CACHE: path.join(this.#root, 'compile-cache') };
  }

  /** Disposing of the result removes the mutant. Throws unless its text occurs exactly once in its file. */
  apply(mutant: Mutant): Disposable {
    const file = path.join(this.folder, mutant.file);
    const original = readFileSync(file, 'utf8');
    writeFileSync(file, mutate(original, mutant));
    return { [Symbol.dispose]: () => writeFileSync(file, original) };
  }

  [Symbol.dispose](): void {
    rmSync(this.#root, { recursive: true });
  }
}
