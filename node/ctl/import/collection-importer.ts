/**
 * Builds each collection under a temporary key, and publishes it in a later transaction, once all of its
 * commands are known to have succeeded. Clients therefore never see a partial collection, even if the import
 * fails.
 */
import { randomBytes } from 'node:crypto';
import { ErrorReply, type Reply } from '../../lib/redis/reply.ts';
import { commandIn } from '../redis/database-commands.ts';
import { type CollectionPart, CollectionSteps, type Step, VARIADIC } from '../records/collection-line.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { identityOf, type ImportedKey, originOf } from '../records/import-lines.ts';
import { LongMessages } from '../records/long-messages.ts';
import { bytesOf } from '../redis/command-batch.ts';
import type { ImportSessions } from './import-sessions.ts';
import { hashTagFor } from './sharding/slot-tags.ts';

/**
 * With these limits, a transaction delays other clients by only milliseconds, and a session can keep its
 * reply.
 */
const STEPS_MAX = 1_000;
const BYTES_MAX = 1024 * 1024;

/** The names of temporary keys begin with this. */
export const DRAFT_PREFIX = 'paxosctl-import:';

/** The TTL of a temporary key, renewed with every write. It removes the keys of an import that was killed. */
const TEMPORARY_TTL_MS = 3_600_000;

/** The cluster's clock may be ahead of ours by this much. */
const CLOCK_SKEW_MS = 60_000;

/**
 * Gives complete collections their final names, or deletes them. It must call `checkNotLost` for each, and
 * throws `CommandFailure`.
 */
export type Publisher = (drafts: readonly Draft[]) => Promise<void>;

/** A collection under its temporary key. */
export interface Draft {
  readonly key: string;
  readonly steps: CollectionSteps;
  /** The most recent line of the collection. */
  imported: ImportedKey;
  writtenAtMs?: number;
  /** Whether the temporary key existed after the last write. */
  exists?: boolean;
  /** The earliest expiry time of a field. From then on, the temporary key may disappear by itself. */
  fieldExpiryMs?: number;
}

export class CollectionImporter {
  readonly #sessions: ImportSessions;
  readonly #publish: Publisher;
  readonly #longMessages: LongMessages;
  /** The collection that the next line continues. */
  #open: Draft | undefined;
  /** The collections whose commands are all queued or executed, by their final identity. */
  readonly #complete = new Map<string, Draft>();
  #batch: { readonly draft: Draft; readonly imported: ImportedKey; readonly words: string[] }[] = [];
  #steps = 0;
  #bytes = 0;

  constructor(sessions: ImportSessions, publish: Publisher, warn: (message: string) => void) {
    this.#longMessages = new LongMessages(warn);
    this.#sessions = sessions;
    this.#publish = publish;
  }

  /** Whether the next `flush` sets this key. */
  holds(imported: ImportedKey): boolean {
    return this.#complete.has(identityOf(imported));
  }

  async add(imported: ImportedKey, part: CollectionPart): Promise<void> {
    const tag = this.#sessions.isSharded ? hashTagFor(imported.key) : '';
    this.#open ??= {
      key: `${DRAFT_PREFIX}${tag}${randomBytes(8).toString('hex')}`,
      steps: new CollectionSteps(),
      imported,
    };
    const draft = this.#open;
    draft.imported = imported;
    for (const step of draft.steps.of(part))
      if (!this.#longMessages.leavesOut(step)) await this.#queue(draft, step);
    if (part.more) return;
    this.#complete.set(identityOf(imported), draft);
    this.#open = undefined;
    // This reserves room for the collection's commands in the publisher.
    this.#steps += 4;
    this.#bytes += 2 * imported.key.length;
  }

  /** Throws `CommandFailure`. */
  async flush(): Promise<void> {
    if (this.#drafts.some(({ writtenAtMs = Infinity }) => Date.now() - writtenAtMs > TEMPORARY_TTL_MS / 2)) {
      throw new CommandFailure(EXIT.no, 'the input paused for half an hour within a collection');
    }
    if (this.#batch.length > 0) await this.#write();
    if (this.#complete.size > 0) await this.#publish([...this.#complete.values()]);
    this.#complete.clear();
    this.#steps = 0;
    this.#bytes = 0;
  }

  /** Deletes the remaining temporary keys. */
  async close(): Promise<void> {
    await this.#sessions.close(
      this.#drafts.map(({ key, imported }) => commandIn(imported.database, ['DEL', key])),
    );
  }

  get #drafts(): Draft[] {
    return [...this.#complete.values(), ...(this.#open === undefined ? [] : [this.#open])];
  }

  async #queue(draft: Draft, [name, ...args]: Step): Promise<void> {
    const bytes = bytesOf(args);
    if (this.#steps >= STEPS_MAX || this.#bytes + bytes > BYTES_MAX) await this.flush();
    this.#steps += 1;
    this.#bytes += bytes;
    if (name === 'HPEXPIREAT')
      draft.fieldExpiryMs = Math.min(draft.fieldExpiryMs ?? Infinity, Number(args[0]));
    const { imported } = draft;
    const last = this.#batch.at(-1);
    if (last?.imported === imported && last.words[0] === name && VARIADIC.has(name)) last.words.push(...args);
    else this.#batch.push({ draft, imported, words: [...name.split(' '), draft.key, ...args] });
  }

  async #write(): Promise<void> {
    const batch = this.#batch;
    this.#batch = [];
    const drafts = [...new Set(batch.map(({ draft }) => draft))];
    const continued = drafts.filter(({ exists }) => exists === true);
    const writtenAtMs = Date.now();
    const replies = await this.#sessions.executeAll([
      ...continued.map(({ key, imported }) => commandIn(imported.database, ['EXISTS', key])),
      ...batch.map(({ imported, words }) => commandIn(imported.database, words)),
      ...drafts.map(({ key, imported }) =>
        commandIn(imported.database, ['PEXPIRE', key, String(TEMPORARY_TTL_MS)]),
      ),
    ]);
    for (const [index, draft] of continued.entries()) checkNotLost(draft, replies[index]);
    for (const [index, { imported }] of batch.entries())
      checkReply(imported, replies[continued.length + index]);
    for (const [index, draft] of drafts.entries()) {
      const reply = replies[continued.length + batch.length + index];
      checkReply(draft.imported, reply);
      draft.exists = reply === 1;
      draft.writtenAtMs = writtenAtMs;
    }
  }
}

/** `found` is 0 if the temporary key is absent. Going on would import only a part of the collection. */
export function checkNotLost(
  { exists, fieldExpiryMs = Infinity, imported }: Draft,
  found: Reply | undefined,
): void {
  if (found !== 0 || exists !== true || fieldExpiryMs <= Date.now() + CLOCK_SKEW_MS) return;
  throw new CommandFailure(
    EXIT.no,
    `${originOf(imported)} cannot be imported: its temporary key was evicted or deleted before it was complete`,
    `raise the quota of database ${imported.database ?? 0}, or import with the policy noeviction`,
  );
}

export function checkReply(imported: ImportedKey, reply: Reply | undefined): void {
  if (reply instanceof ErrorReply)
    throw new CommandFailure(EXIT.refused, `${originOf(imported)} cannot be imported: ${reply.message}`);
}
