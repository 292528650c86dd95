/**
 * The RDB files that this replica is sending in reply to SYNC, on any of its ports. A file is encoded from
 * views of the store, one step per turn, and only as fast as the client reads it.
 */
import type { Observer } from '../../events/replica-events.ts';
import { itemsOfView, libraryItems } from '../../kv/rdb-items.ts';
import { type FileItem, FileSurvey, FileWriter } from '../../../lib/redis/rdb/encoder/file.ts';
import type { Pieces } from '../../../lib/redis/rdb/encoder/pieces.ts';
import type { RdbTarget } from '../../../lib/redis/rdb/versions.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import type { OpenView, ViewSource } from '../../storage/snapshot/backup.ts';
import type { ClientHandle } from './client/client.ts';
import { RawReply } from './wire/client-reply.ts';

/** Each transfer keeps copies of changed data, and takes a share of every turn. */
const TRANSFERS_MAX = 2;
/** A transfer is reviewed at this interval. Counting ticks ignores the time in which this process stalls. */
const TICK_MS = 250;
/** A client that reads nothing for 30 seconds is disconnected, as in a backup. */
const IDLE_TICKS_MAX = 120;

const BUSY = new ErrorReply(
  `TRYAGAIN this replica is already sending ${TRANSFERS_MAX} RDB files: wait, or use another replica`,
);

export interface TransferRequest {
  readonly target: RdbTarget;
  /** If it is set, the file has no keys. */
  readonly filter: '' | 'functions' | undefined;
  readonly connection: Pick<ClientHandle, 'disconnect' | 'kill'>;
  /** Whether the client is still connected, and may still read everything. */
  readonly isWanted: () => boolean;
}

export class RdbTransfers {
  readonly #source: ViewSource;
  readonly #observer: Observer | undefined;
  readonly #tickMs: number;
  #transfers: Transfer[] = [];

  /** Tests override `tickMs`. */
  constructor(source: ViewSource, observer: Observer | undefined, tickMs = TICK_MS) {
    this.#source = source;
    this.#observer = observer;
    this.#tickMs = tickMs;
  }

  /** No transfer may begin while this is true. */
  get mustWait(): boolean {
    return this.#source.mustWait;
  }

  /** The caller must close the connection after the file, because that is how a failure is reported. */
  begin(request: TransferRequest): RawReply | ErrorReply {
    this.#transfers = this.#transfers.filter((transfer) => transfer.review());
    if (this.#transfers.length === TRANSFERS_MAX) return BUSY;
    const transfer = new Transfer(request, this.#source, this.#tickMs);
    this.#transfers.push(transfer);
    return new RawReply(transfer.pieces(this.#observer));
  }
}

class Transfer {
  readonly #request: TransferRequest;
  readonly #source: ViewSource;
  /** One view for the survey and one for the file, both of the same moment. It is empty after the end. */
  readonly #views: OpenView[];
  readonly #timer: NodeJS.Timeout;
  #idleTicks = 0;

  constructor(request: TransferRequest, source: ViewSource, tickMs: number) {
    this.#request = request;
    this.#source = source;
    const abort = (): void => this.#abort();
    this.#views = [source.openView(abort), source.openView(abort)];
    this.#timer = setInterval(() => this.#tick(tickMs), tickMs).unref();
  }

  /** Ends the transfer if it is no longer wanted. Returns whether it continues. */
  review(): boolean {
    if (this.#views.length > 0 && !this.#request.isWanted()) this.#abort();
    return this.#views.length > 0;
  }

  /** As in any other read, an exception fails only the request. */
  *pieces(observer: Observer | undefined): Pieces {
    try {
      for (const piece of this.#encode()) {
        this.#idleTicks = 0;
        if (piece !== '') yield piece;
        yield '';
        // Encoding is faster than the disk, and a synchronous read would hold up all clients.
        while (this.#source.isReadingAhead === true) yield '';
      }
    } catch (error) {
      const text = `closed a Redis connection because its RDB file could not be encoded: ${String(error)}`;
      observer?.({ kind: 'notice', name: 'closing-client', text });
    } finally {
      this.#end();
    }
  }

  *#encode(): Pieces {
    const [surveyed, written] = this.#views as [OpenView, OpenView];
    const survey = new FileSurvey(this.#request.target);
    // Like Redis, send empty lines while the file is being prepared, so that the client does not time out.
    for (const pause of survey.add(this.#itemsOf(surveyed))) yield this.#idleTicks > 0 ? '\n' : pause;
    surveyed.close();
    const writer = new FileWriter(survey);
    yield `$${survey.bytes}\r\n${writer.begin()}`;
    yield* writer.add(this.#itemsOf(written));
    yield writer.end();
  }

  #itemsOf({ view, stampMs }: OpenView): Iterable<FileItem> {
    const { filter } = this.#request;
    if (filter === undefined) return itemsOfView(view, stampMs);
    return filter === 'functions' ? libraryItems(view.definitions) : [];
  }

  #tick(tickMs: number): void {
    this.#idleTicks += 1;
    if (!this.review() || this.#idleTicks < IDLE_TICKS_MAX) return;
    this.#end();
    this.#request.connection.disconnect(
      'unread-answers',
      `it has read nothing of its RDB file for ${IDLE_TICKS_MAX * tickMs} ms: write the file to a local disk first`,
    );
  }

  #abort(): void {
    this.#end();
    this.#request.connection.kill();
  }

  #end(): void {
    clearInterval(this.#timer);
    for (const view of this.#views.splice(0)) view.close();
  }
}
