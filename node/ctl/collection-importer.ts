/**
 * Builds each collection under a temporary key, and renames that in a later transaction, when all of its commands are known to have succeeded. So
 * clients never see half a collection, and an import that fails leaves none.
 */
import { randomBytes } from 'node:crypto';
import { ErrorReply, type Reply } from '../src/kv/reply.ts';
import { type CollectionPart, digitsOf, type Step } from './collection-line.ts';
import { EXIT } from './exit-code.ts';
import { CommandFailure } from './failure.ts';
import type { ImportedKey } from './import-lines.ts';
import type { RedisSession } from './redis-session.ts';

/** Of one transaction: it holds up other clients for some milliseconds, and a session can keep its reply. */
const STEPS_MAX = 1_000;
const BYTES_MAX = 1024 * 1024;

/** Of a temporary key, from its last change on: what a killed import leaves goes by itself. */
const LIFETIME_MS = 3_600_000;

/** They take any number of elements. */
const VARIADIC: ReadonlySet<string> = new Set(['RPUSH', 'SADD', 'ZADD', 'HSET']);

export type ImportCounts = Record<'created' | 'replaced' | 'skipped' | 'expired', number>;

/** A collection under its temporary key. */
interface Draft {
  readonly key: string;
  readonly groups: Set<string>;
  isEmpty: boolean;
  /** Its newest line. */
  imported: ImportedKey;
  writtenAtMs?: number;
}

export class CollectionImporter {
  readonly #session: RedisSession;
  readonly #replaces: boolean;
  readonly #counts: ImportCounts;
  /** The one that the next line continues. */
  #open: Draft | undefined;
  /** Those whose commands are all in the batch or done, by their final key. */
  readonly #complete = new Map<string, Draft>();
  #batch: { readonly draft: Draft; readonly line: number; readonly words: string[] }[] = [];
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

  async add(imported: ImportedKey, { type, more, groups, steps, lastStep }: CollectionPart): Promise<void> {
    this.#open ??= {
      key: `paxosctl-import:${randomBytes(8).toString('hex')}`,
      groups: new Set(),
      isEmpty: true,
      imported,
    };
    const draft = this.#open;
    draft.imported = imported;
    draft.isEmpty &&= steps.length === 0;
    for (const [name, step] of groups) {
      if (!draft.groups.has(name)) await this.#queue(draft, step);
      draft.groups.add(name);
    }
    for (const step of steps) await this.#queue(draft, step);
    if (more) return;
    if (type === 'stream' && draft.isEmpty) await this.#queue(draft, ['XADD', 'MAXLEN', '0', '0-1', '', '']);
    if (lastStep !== undefined) await this.#queue(draft, lastStep);
    this.#complete.set(imported.key, draft);
    this.#open = undefined;
    // For its commands in `#publish`.
    this.#steps += 4;
    this.#bytes += 2 * imported.key.length;
  }

  /** Throws `CommandFailure`. */
  async flush(): Promise<void> {
    if (this.#drafts.some(({ writtenAtMs = Infinity }) => Date.now() - writtenAtMs > LIFETIME_MS / 2)) {
      throw new CommandFailure(EXIT.no, 'the input paused for half an hour within a collection');
    }
    if (this.#batch.length > 0) await this.#write();
    if (this.#complete.size > 0) await this.#publish();
    this.#steps = 0;
    this.#bytes = 0;
  }

  /** Deletes what is left of temporary keys. */
  async close(): Promise<void> {
    await this.#session.close(this.#drafts.map(({ key }) => ['DEL', key]));
  }

  get #drafts(): Draft[] {
    return [...this.#complete.values(), ...(this.#open === undefined ? [] : [this.#open])];
  }

  async #queue(draft: Draft, [name, ...args]: Step): Promise<void> {
    const bytes = args.reduce((sum, arg) => sum + arg.length, 0);
    if (this.#steps >= STEPS_MAX || this.#bytes + bytes > BYTES_MAX) await this.flush();
    this.#steps += 1;
    this.#bytes += bytes;
    const { line } = draft.imported;
    const last = this.#batch.at(-1);
    if (last?.line === line && last.words[0] === name && VARIADIC.has(name)) last.words.push(...args);
    else this.#batch.push({ draft, line, words: [...name.split(' '), draft.key, ...args] });
  }

  async #write(): Promise<void> {
    const batch = this.#batch;
    this.#batch = [];
    for (const draft of new Set(batch.map((command) => command.draft))) {
      batch.push({ draft, line: draft.imported.line, words: ['PEXPIRE', draft.key, String(LIFETIME_MS)] });
      draft.writtenAtMs = Date.now();
    }
    const replies = await this.#session.transaction(batch.map(({ words }) => words));
    for (const [index, { line }] of batch.entries()) check(line, replies[index]);
  }

  async #publish(): Promise<void> {
    const drafts = [...this.#complete.values()];
    const commands = drafts.flatMap(({ key, imported: { key: target, expiresAtMs } }) => [
      expiresAtMs === undefined ? ['PERSIST', key] : ['PEXPIREAT', key, digitsOf(expiresAtMs)],
      ['EXISTS', target],
      [this.#replaces ? 'RENAME' : 'RENAMENX', key, target],
      ['DEL', key],
    ]);
    const replies = await this.#session.transaction(commands);
    for (const [index, { imported }] of drafts.entries()) {
      const [dated, existed, renamed] = replies.slice(4 * index, 4 * index + 3);
      check(imported.line, dated);
      // Its deadline has passed, or those of all its fields.
      if (renamed instanceof ErrorReply && renamed.message === 'ERR no such key') this.#counts.expired += 1;
      else {
        check(imported.line, renamed);
        this.#counts[existed === 0 ? 'created' : this.#replaces ? 'replaced' : 'skipped'] += 1;
      }
    }
    this.#complete.clear();
  }
}

function check(line: number, reply: Reply | undefined): void {
  if (reply instanceof ErrorReply)
    throw new CommandFailure(EXIT.refused, `line ${line} can't be imported: ${reply.message}`);
}
