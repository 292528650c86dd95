/**
 * Sends a large write through the log in pieces, so that no frame or log entry is large and the writes of
 * other clients pass between them (`kv/state/uploads.ts`). Each step is an ordinary write, which
 * `PendingWrites` keeps in order and executes at most once across elections.
 *
 * Only the last step executes the request, and it is sent after all pieces have been applied. Any earlier
 * failure therefore means "not done", even if the outcome of a piece is unknown.
 */
import { UPLOAD_LOST } from '../../kv/commands/internal/uploads.ts';
import { uploadId } from '../../kv/state/uploads.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { encodedBytes, piecesOf, requestMemoryBytes } from '../../kv/wrappers/uploaded-request.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { NOT_UPLOADED } from '../quorum-failures.ts';
import { Failure, type Outcome, type ReplicaApi, type ReplySink } from '../replica-api.ts';
import type { WriteSink } from '../bundles/pending-writes.ts';

/** Two pieces fill a batch. */
const PIECE_BYTES = 512 * 1024;
/** The limit for all uploads together. It keeps disk and links busy, and bounds the wait of other writes. */
const PIECES_IN_FLIGHT_MAX = 4;
/** This many uploads take turns, so that a short one need not wait for a long one. The others are queued. */
const ACTIVE_UPLOADS_MAX = 8;
/** How often an upload that waits for memory asks again. */
const ASK_AGAIN_MS = 50;
/** An upload that waits this long for its turn tells the cluster that it is still alive. */
const KEEP_ALIVE_MS = 1_000;

const LOST = new Failure(
  'notDone',
  'the cluster discarded this large request because its parts arrived too slowly',
);
const TIMED_OUT = new Failure('notDone', NOT_UPLOADED);
const IGNORED: ReplySink = { settle: () => undefined };

export interface UploaderOptions {
  readonly self: number;
  readonly incarnation: number;
  readonly write: ReplicaApi['write'];
  /** Asks flow control before each piece. After a refusal, it calls `work` when it is the uploads' turn. */
  readonly admitsPiece?: (bytes: number) => boolean;
  /** Called before the last step: see `Uploads.lend`. An empty array ends the loan. */
  readonly lend?: (id: string, args: readonly string[]) => void;
  /** See `MemoryAccount.isKept`. */
  readonly hasAccount?: () => boolean;
  /** Defaults to `PIECE_BYTES`. The simulator uses a few bytes. */
  readonly pieceBytes?: number;
}

interface Upload {
  readonly id: string;
  readonly code: number;
  readonly args: readonly string[];
  readonly bytes: number;
  readonly memoryBytes: number;
  readonly pieces: Iterator<string, void>;
  readonly sink: WriteSink;
  readonly token: number;
  isAdmitted: boolean;
  /** When to ask for memory, which also keeps the upload alive. It is infinite while asking. */
  askAtMs: number;
  sentBytes: number;
  appliedBytes: number;
}

export class Uploader {
  readonly #options: UploaderOptions;
  readonly #queued: Upload[] = [];
  /** An upload moves to the end when it sends a piece. */
  readonly #active = new Set<Upload>();
  /** The ids of failed uploads, whose memory the cluster can free. */
  readonly #abandoned: string[] = [];
  #piecesInFlight = 0;
  #lastNumber = 0;
  #nowMs = 0;

  constructor(options: UploaderOptions) {
    this.#options = options;
  }

  /** True if `work` has nothing to do. */
  get isIdle(): boolean {
    return this.#active.size + this.#queued.length + this.#abandoned.length === 0;
  }

  add(code: number, args: readonly string[], sink: WriteSink, token: number): void {
    const { self, incarnation, pieceBytes = PIECE_BYTES } = this.#options;
    this.#lastNumber += 1;
    this.#queued.push({
      id: uploadId(self, incarnation, this.#lastNumber),
      code,
      args,
      bytes: encodedBytes(args),
      memoryBytes: requestMemoryBytes(code, args, this.#options.hasAccount?.() === true),
      pieces: piecesOf(args, pieceBytes),
      sink,
      token,
      isAdmitted: false,
      askAtMs: 0,
      sentBytes: 0,
      appliedBytes: 0,
    });
  }

  /** Sends the next steps. Called in every turn, because nothing may be written while the log is applied. */
  work(nowMs: number): void {
    if (this.isIdle) return;
    this.#nowMs = nowMs;
    // If this command is lost too, the upload expires.
    for (const id of this.#abandoned.splice(0)) this.#options.write(INTERNAL.dropUpload, [id], IGNORED, 0);
    for (const upload of this.#active)
      if (upload.isAdmitted && upload.appliedBytes === upload.bytes) this.#run(upload);
    for (const upload of this.#queued.splice(0, ACTIVE_UPLOADS_MAX - this.#active.size))
      this.#active.add(upload);
    for (const upload of this.#active) if (upload.askAtMs <= nowMs) this.#ask(upload);
    // The iteration also visits the uploads that `#sendPiece` moves to the end.
    for (const upload of this.#active) {
      if (this.#piecesInFlight === PIECES_IN_FLIGHT_MAX) break;
      if (!upload.isAdmitted || upload.sentBytes === upload.bytes) continue;
      if (this.#options.admitsPiece?.(PIECE_BYTES) === false) break;
      this.#sendPiece(upload);
    }
  }

  /** Fails all uploads that have not sent their last step. */
  refuseAll(reason: string): void {
    const failure = new Failure('notDone', reason);
    for (const upload of this.#active) this.#fail(upload, failure);
    this.#refuseQueued(failure);
  }

  #ask(upload: Upload): void {
    upload.askAtMs = Number.POSITIVE_INFINITY;
    const args = [upload.id, String(upload.bytes), String(upload.memoryBytes)];
    this.#write(INTERNAL.beginUpload, args, (outcome) => {
      if (outcome instanceof Failure || outcome instanceof ErrorReply) return this.#fail(upload, outcome);
      upload.isAdmitted ||= outcome === 1;
      upload.askAtMs = this.#nowMs + (upload.isAdmitted ? KEEP_ALIVE_MS : ASK_AGAIN_MS);
    });
  }

  #sendPiece(upload: Upload): void {
    const piece = upload.pieces.next().value as string;
    const { length } = piece;
    const args = [upload.id, String(upload.sentBytes), piece];
    upload.sentBytes += length;
    upload.askAtMs = Math.max(upload.askAtMs, this.#nowMs + KEEP_ALIVE_MS);
    this.#active.delete(upload);
    this.#active.add(upload);
    this.#piecesInFlight += 1;
    this.#write(INTERNAL.uploadPiece, args, (outcome) => {
      this.#piecesInFlight -= 1;
      if (outcome instanceof Failure) this.#fail(upload, outcome);
      else if (outcome instanceof ErrorReply) this.#fail(upload, outcome === UPLOAD_LOST ? LOST : outcome);
      else upload.appliedBytes += length;
    });
  }

  #run(upload: Upload): void {
    const { id, code, sink, token } = upload;
    this.#active.delete(upload);
    this.#options.lend?.(id, upload.args);
    const settle = (_token: number, outcome: Outcome): void => {
      // After a timeout the upload may still exist, but its arguments no longer count as the client's memory.
      this.#options.lend?.(id, []);
      if (outcome instanceof Failure) this.#abandoned.push(id);
      sink.settle(token, outcome === UPLOAD_LOST ? LOST : outcome);
    };
    const lastStep: WriteSink = {
      settle,
      sessionTag: () => sink.sessionTag?.(token),
      requester: () => sink.requester?.(token),
      awaitsOutcome: () => sink.awaitsOutcome?.(token) === true,
    };
    this.#options.write(INTERNAL.runUpload, [id, String(code)], lastStep, 0);
  }

  #fail(upload: Upload, outcome: Failure | ErrorReply): void {
    if (!this.#active.delete(upload)) return;
    if (outcome instanceof ErrorReply) return upload.sink.settle(upload.token, outcome);
    this.#abandoned.push(upload.id);
    const failure = outcome.kind === 'notDone' ? outcome : TIMED_OUT;
    upload.sink.settle(upload.token, failure);
    // The cluster is not making progress, and the queued uploads must not each wait for a timeout in turn.
    if (outcome !== LOST) this.#refuseQueued(failure);
  }

  #refuseQueued(failure: Failure): void {
    for (const { sink, token } of this.#queued.splice(0)) sink.settle(token, failure);
  }

  #write(code: number, args: readonly string[], done: (outcome: Outcome) => void): void {
    this.#options.write(code, args, { settle: (_token, outcome) => done(outcome) }, 0);
  }
}
