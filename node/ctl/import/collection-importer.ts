/**
 * Builds each collection under a temporary key, and renames that in a later transaction, when all of its
 * commands are known to have succeeded. So clients never see half a collection, and an import that fails
 * leaves none.
 */
import { randomBytes } from 'node:crypto';
import { ErrorReply, type Reply } from '../../src/redis/reply.ts';
import { executeAll } from '../redis/batch-execution.ts';
import { type CollectionPart, CollectionSteps, digitsOf, type Step, VARIADIC } from './collection-line.ts';
import { EXIT } from '../../src/cli/exit-code.ts';
import { CommandFailure } from '../../src/cli/failure.ts';
import { type ImportedKey, originOf } from './import-lines.ts';
import { bytesOf } from './key-commands.ts';
import type { RedisSession } from '../redis/redis-session.ts';

/**
 * With these limits, a transaction delays other clients by only milliseconds, and a session can keep its
 * reply.
 */
const STEPS_MAX = 1_000;
const BYTES_MAX = 1024 * 1024;

/** The TTL of a temporary key, renewed with every write. It removes the keys of an import that was killed. */
const TEMPORARY_TTL_MS = 3_600_000;

export type ImportCounts = Record<'created' | 'replaced' | 'skipped' | 'expired', number>;

/** A collection under its temporary key. */
interface Draft {
  readonly key: string;
  readonly steps: CollectionSteps;
  /** The most recent line of the collection. */
  imported: ImportedKey;
  writtenAtMs?: number;
}

export class CollectionImporter {
  readonly #session: RedisSession;
  readonly #replaces: boolean;
  readonly #counts: ImportCounts;
  /** The collection that the next line continues. */
  #open: Draft | undefined;
  /** The collections whose commands are all queued or executed, by their final key. */
  readonly #complete = new Map<string, Draft>();
  #batch: { readonly draft: Draft; readonly imported: ImportedKey; readonly words: string[] }[] = [];
  #steps = 0;
  #bytes = 0;

  constructor(session: RedisSession, replaces: boolean, counts: ImportCounts) {
    this.#session = session;
    this.#replaces = replaces;
    this.#counts = counts;
  }

  /** Whether the next `flush` sets this key. */
  holds(key: string): boolean {
    return this.#complete.has(key);
  }

  async add(imported: ImportedKey, part: CollectionPart): Promise<void> {
    this.#open ??= {
      key: `paxosctl-import:${randomBytes(8).toString('hex')}`,
      steps: new CollectionSteps(),
      imported,
    };
    const draft = this.#open;
    draft.imported = imported;
    for (const step of draft.steps.of(part)) await this.#queue(draft, step);
    if (part.more) return;
    this.#complete.set(imported.key, draft);
    this.#open = undefined;
    // This reserves room for the collection's commands in `#publish`.
    this.#steps += 4;
    this.#bytes += 2 * imported.key.length;
  }

  /** Throws `CommandFailure`. */
  async flush(): Promise<void> {
    if (this.#drafts.some(({ writtenAtMs = Infinity }) => Date.now() - writtenAtMs > TEMPORARY_TTL_MS / 2)) {
      throw new CommandFailure(EXIT.no, 'the input paused for half an hour within a collection');
    }
    if (this.#batch.length > 0) await this.#write();
    if (this.#complete.size > 0) await this.#publish();
    this.#steps = 0;
    this.#bytes = 0;
  }

  /** Deletes the remaining temporary keys. */
  async close(): Promise<void> {
    await this.#session.close(this.#drafts.map(({ key }) => ['DEL', key]));
  }

  get #drafts(): Draft[] {
    return [...this.#complete.values(), ...(this.#open === undefined ? [] : [this.#open])];
  }

  async #queue(draft: Draft, [name, ...args]: Step): Promise<void> {
    const bytes = bytesOf(args);
    if (this.#steps >= STEPS_MAX || this.#bytes + bytes > BYTES_MAX) await this.flush();
    this.#steps += 1;
    this.#bytes += bytes;
    const { imported } = draft;
    const last = this.#batch.at(-1);
    if (last?.imported === imported && last.words[0] === name && VARIADIC.has(name)) last.words.push(...args);
    else this.#batch.push({ draft, imported, words: [...name.split(' '), draft.key, ...args] });
  }

  async #write(): Promise<void> {
    const batch = this.#batch;
    this.#batch = [];
    for (const draft of new Set(batch.map((command) => command.draft))) {
      batch.push({
        draft,
        imported: draft.imported,
        words: ['PEXPIRE', draft.key, String(TEMPORARY_TTL_MS)],
      });
      draft.writtenAtMs = Date.now();
    }
    const replies = await executeAll(
      this.#session,
      batch.map(({ words }) => words),
    );
    for (const [index, { imported }] of batch.entries()) checkReply(imported, replies[index]);
  }

  async #publish(): Promise<void> {
    const drafts = [...this.#complete.values()];
    const commands = drafts.flatMap(({ key, imported: { key: target, expiresAtMs } }) => [
      expiresAtMs === undefined ? ['PERSIST', key] : ['PEXPIREAT', key, digitsOf(expiresAtMs)],
      ['EXISTS', target],
      [this.#replaces ? 'RENAME' : 'RENAMENX', key, target],
      ['DEL', key],
    ]);
    const replies = await executeAll(this.#session, commands);
    for (const [index, { imported }] of drafts.entries()) {
      const [dated, existed, renamed] = replies.slice(4 * index, 4 * index + 3);
      checkReply(imported, dated);
      // The key has expired, or all of its fields have.
      if (renamed instanceof ErrorReply && renamed.message === 'ERR no such key') this.#counts.expired += 1;
      else {
        checkReply(imported, renamed);
        this.#counts[existed === 0 ? 'created' : this.#replaces ? 'replaced' : 'skipped'] += 1;
      }
    }
    this.#complete.clear();
  }
}

export function checkReply(imported: ImportedKey, reply: Reply | undefined): void {
  if (reply instanceof ErrorReply)
    throw new CommandFailure(EXIT.refused, `${originOf(imported)} can't be imported: ${reply.message}`);
}
