/** `paxosctl import`: sets the keys that `paxosctl export` has written. */
import { createReadStream, statSync } from 'node:fs';
import { InvalidInput } from '../../src/errors.ts';
import { CollectionImporter, type ImportCounts } from '../collection-importer.ts';
import type { Connections } from '../connections.ts';
import type { Command, Invocation } from '../command.ts';
import { EXIT, type ExitCode } from '../exit-code.ts';
import { CommandFailure } from '../failure.ts';
import { type ImportedKey, importedKeys } from '../import-lines.ts';
import { keyAddress } from '../key-argument.ts';
import { STANDARD } from '../new-file.ts';
import { RedisSession } from '../redis-session.ts';
import { RetryingClient } from '../retrying-client.ts';
import { failureOf, problemOf } from '../problem.ts';
import { Progress } from '../progress.ts';

/** Concurrent requests, which share disk writes. */
const REQUESTS_MAX = 32;
/** Of the values in concurrent requests: two of the longest. */
const REQUESTS_BYTES_MAX = 16 * 1024 * 1024;

class Importer {
  readonly counts: ImportCounts = { created: 0, replaced: 0, skipped: 0, expired: 0 };
  readonly #server: RetryingClient;
  readonly #collections: CollectionImporter;
  readonly #replaces: boolean;
  /** By key, so that the last of two lines with the same key wins. */
  readonly #requests = new Map<string, Promise<void>>();
  #bytes = 0;
  #failure: unknown;

  constructor(connections: Connections, signal: AbortSignal, replaces: boolean) {
    this.#server = new RetryingClient(connections, signal);
    this.#collections = new CollectionImporter(
      new RedisSession(connections, this.#server),
      replaces,
      this.counts,
    );
    this.#replaces = replaces;
  }

  /** Resolves when there is room for more; rejects with the first failure. */
  async add(imported: ImportedKey): Promise<void> {
    const { key, value } = imported;
    if (this.#collections.holds(key)) await this.#collections.flush();
    if (typeof value !== 'string') {
      await this.#requests.get(key);
      this.#throwFailure();
      await this.#collections.add(imported, value);
      return;
    }
    while (
      this.#requests.has(key) ||
      this.#requests.size >= REQUESTS_MAX ||
      (this.#requests.size > 0 && this.#bytes + value.length > REQUESTS_BYTES_MAX)
    ) {
      await Promise.race(this.#requests.values());
    }
    this.#throwFailure();
    this.#bytes += value.length;
    this.#requests.set(key, this.#carryOut(imported, value));
  }

  async finish(): Promise<void> {
    await Promise.all(this.#requests.values());
    this.#throwFailure();
    await this.#collections.flush();
  }

  /** Waits for open requests, so that they are counted. */
  async close(): Promise<void> {
    await Promise.all(this.#requests.values());
    await this.#collections.close();
  }

  #throwFailure(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  async #carryOut(imported: ImportedKey, value: string): Promise<void> {
    try {
      await this.#put(imported, value);
    } catch (error) {
      this.#failure ??= error;
    }
    this.#requests.delete(imported.key);
    this.#bytes -= value.length;
  }

  async #put({ line, key, expiresAtMs }: ImportedKey, value: string): Promise<void> {
    if (expiresAtMs !== undefined && expiresAtMs <= Date.now()) {
      this.counts.expired += 1;
      return;
    }
    const { status, endpoint, body } = await this.#server.ask({
      method: 'PUT',
      path: keyAddress(key, expiresAtMs === undefined ? undefined : `expiresAtMs=${expiresAtMs}`),
      headers: this.#replaces ? {} : { 'If-None-Match': '*' },
      body: Buffer.from(value, 'latin1'),
    });
    if (status === 201) this.counts.created += 1;
    else if (status === 204) this.counts.replaced += 1;
    else if (status === 412 && !this.#replaces) this.counts.skipped += 1;
    else {
      const { exitCode, message, hint } = failureOf(endpoint, problemOf(status, body));
      throw new CommandFailure(exitCode, `line ${line} can't be imported: ${message}`, hint);
    }
  }
}

export const IMPORT: Command = {
  name: 'import',
  operands: [{ name: 'FILE', optional: true, isFile: true }],
  summary: 'Set the keys that export has written',
  notes:
    'Reads FILE or standard input. Checks all of a file before it sets the first key. Skips keys that have expired. After an interruption, run it again.\n' +
    'Collections need the Redis port. Each is built under a key paxosctl-import:… and renamed when it is complete; a killed import leaves such keys for an hour.',
  options: [
    {
      name: 'existing',
      value: 'CHOICE',
      help: 'what to do with keys that exist: replace or skip',
      fallback: 'replace',
    },
  ],
  async run({
    operands: [file = STANDARD],
    line,
    output,
    connections,
    signal,
  }: Invocation): Promise<ExitCode> {
    const existing = line.text('existing');
    if (existing !== 'replace' && existing !== 'skip')
      throw new InvalidInput('--existing', existing, 'must be replace or skip');
    if (isRegularFile(file)) for await (const _ of importedKeys(createReadStream(file)));
    const importer = new Importer(connections, signal, existing === 'replace');
    const { counts } = importer;
    const progress = new Progress(output.streams, 'import');
    const summary = (): string =>
      `${counts.created} keys created, ${counts.replaced} replaced, ${counts.skipped} skipped, ${counts.expired} expired`;
    try {
      for await (const imported of importedKeys(file === STANDARD ? process.stdin : createReadStream(file))) {
        await importer.add(imported);
        progress.show(undefined, summary());
      }
      await importer.finish();
      await importer.close();
    } catch (error) {
      await importer.close();
      if (!(error instanceof CommandFailure)) throw error;
      throw new CommandFailure(
        error.exitCode,
        `${error.message} (so far: ${summary()})`,
        error.hint ?? 'repeat the command',
      );
    } finally {
      progress.end();
    }
    output.result({ ...counts }, summary());
    return EXIT.ok;
  },
};

/** A regular file can be read twice. Throws `InvalidInput` when there is no file. */
function isRegularFile(file: string): boolean {
  if (file === STANDARD) return false;
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined || stats.isDirectory())
    throw new InvalidInput('FILE', file, 'must be an existing file');
  return stats.isFile();
}
