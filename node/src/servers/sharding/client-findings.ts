/** Counts the findings of one connection. It keeps its last rows, because every request may be counted. */
import type { Client } from '../resp/client/client.ts';
import type { Mode } from '../resp/server-context.ts';
import { type Cause, CAUSES } from './finding-causes.ts';
import { type FindingRow, type FoundRequest, type Sender, senderOf } from './finding-table.ts';
import type { RefusalCount, RefusalCounts } from './refusal-counts.ts';

/** All commands have the same remedy here, so they share one row. */
const ON_REDIS_PORT: FoundRequest = { cause: 'redisPort', command: '*', script: '', call: '' };

export class ClientFindings {
  readonly #client: Client;
  readonly #mode: Mode;
  readonly #counts: RefusalCounts;
  readonly #redisPortCount: RefusalCount;
  #sender: Sender | undefined;
  #redisPortRow: FindingRow | undefined;
  #lastRow: FindingRow | undefined;

  constructor(client: Client, mode: Mode, counts: RefusalCounts) {
    this.#client = client;
    this.#mode = mode;
    this.#counts = counts;
    this.#redisPortCount = counts.byReason['redis-port'];
  }

  /** Must be called before a request that may change the client's user, name or library. */
  forgetSender(): void {
    this.#sender = this.#redisPortRow = this.#lastRow = undefined;
  }

  addUseOfRedisPort(): void {
    if (this.#redisPortRow?.isListed !== true) this.#redisPortRow = this.#rowOf(ON_REDIS_PORT);
    this.#countIn(this.#redisPortRow);
    this.#redisPortCount.add();
  }

  add(cause: Cause, command: string, script = '', call = ''): void {
    const last = this.#lastRow?.request;
    const isSame =
      last?.cause === cause && last.command === command && last.script === script && last.call === call;
    if (!isSame || this.#lastRow?.isListed !== true)
      this.#lastRow = this.#rowOf({ cause, command, script, call });
    this.#countIn(this.#lastRow);
    this.#counts.byReason[CAUSES[cause].reason].add();
  }

  #countIn(row: FindingRow): void {
    row.count += 1;
    row.lastAtMs = this.#client.lastRequestAtMs;
  }

  #rowOf(request: FoundRequest): FindingRow {
    const { isResumable, login, name, libraryName, remoteAddress, lastRequestAtMs } = this.#client;
    this.#sender ??= senderOf({
      via: this.#mode === 'cluster' ? 'cluster' : isResumable ? 'gateway' : 'redis',
      user: login.user,
      clientName: name,
      library: libraryName,
      host: remoteAddress.replace(/^\[?(.*?)\]?:\d+$/, '$1'),
    });
    return this.#counts.table.rowOf(request, this.#sender, lastRequestAtMs);
  }
}
