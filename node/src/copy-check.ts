/** Checks at a start whether the data directory is a copy, and keeps its marks up to date. */
import type { NoticeName } from './events/replica-events.ts';
import type { CopiedDirectory } from './replica/quarantine-monitor.ts';
import { copyEvidence, markAsCopy, markAsOriginal } from './storage/directory-mark.ts';

export interface CopyCheckOptions {
  readonly directory: string;
  /** False with `--no-copy-check`. */
  readonly checksMarks: boolean;
  readonly notice: (name: NoticeName, text: string) => void;
}

export class CopyCheck {
  readonly #options: CopyCheckOptions;
  readonly #evidence: string | undefined;

  /** Only reads the directory, which must be locked. Throws the system's error if that fails. */
  constructor(options: CopyCheckOptions) {
    this.#options = options;
    this.#evidence = copyEvidence(options.directory, options.checksMarks);
  }

  /** Undefined for the original. */
  get copied(): CopiedDirectory | undefined {
    return this.#evidence === undefined ? undefined : { trust: () => this.#tryTo(markAsOriginal) };
  }

  /** To be called when the replica has accepted the directory, and before it contacts a peer. */
  record(): void {
    if (this.#evidence === undefined) return this.#tryTo(markAsOriginal);
    const { directory, notice } = this.#options;
    this.#tryTo(markAsCopy);
    notice(
      'quarantined',
      `the data directory ${directory} is a copy (${this.#evidence}) and may lack acknowledged writes. ` +
        'This replica is quarantined until it has heard from every voter and has caught up. Start all voters; ' +
        'if one is lost for good, see "paxosctl member trust --help"',
    );
  }

  /** A replica must start on a full disk, too. The old marks stay valid if they cannot be replaced. */
  #tryTo(mark: (directory: string) => void): void {
    const { directory, notice } = this.#options;
    try {
      mark(directory);
    } catch (error) {
      if (!(error instanceof Error && 'syscall' in error)) throw error;
      const text = `cannot update the marks that detect copies of ${directory}: ${error.message}. The next start tries again`;
      notice('mark-failed', text);
    }
  }
}
