/**
 * A minimal model of requests that are uploaded in pieces: a list of strings to which pieces are appended.
 */
import { ErrorReply, OK, type Reply } from '../../lib/redis/reply.ts';

export const BEGIN_UPLOAD_CODE = 230;
const PIECE_CODE = 231;
const RUN_CODE = 232;
export const DROP_UPLOAD_CODE = 233;

const LOST = new ErrorReply('ERR a piece of this request is missing');

interface Upload {
  readonly id: string;
  readonly bytes: number;
  readonly memory: number;
  text: string;
  idleMs: number;
}

export class NaiveUploads {
  /** The memory of the request that is being executed. */
  runningBytes = 0;
  #uploads: Upload[] = [];
  /** The stamps of the previous batch and of the one before it. */
  #stamps = [0, 0];
  /** The uploads that began in the previous batch. Their idle time starts at the timestamp of that batch. */
  readonly #new = new Set<Upload>();

  /** Returns the bytes received so far for all uploads whose full size is at most `roomBytes`. */
  bytesFitting(roomBytes: number): number {
    return this.#uploads.reduce((sum, { bytes, text }) => sum + (bytes <= roomBytes ? text.length : 0), 0);
  }

  /** Time is counted one batch late, and by at most a second for each batch. */
  beginBatch(stampMs: number): void {
    const [previous = 0, earlier = 0] = this.#stamps;
    for (const upload of this.#uploads) {
      if (!this.#new.has(upload)) upload.idleMs += Math.min(1_000, previous - earlier);
    }
    this.#uploads = this.#uploads.filter(({ idleMs }) => idleMs <= 15_000);
    this.#new.clear();
    this.#stamps = [stampMs, previous];
  }

  execute(
    code: number,
    [id = '', first = '', second = '']: readonly string[],
    budgetBytes: number,
    run: (code: number, args: readonly string[]) => Reply,
  ): Reply {
    if (code === BEGIN_UPLOAD_CODE) return this.#begin(id, Number(first), Number(second), budgetBytes);
    const upload = this.#uploads.find((each) => each.id === id);
    if (code === PIECE_CODE && upload?.text.length === Number(first)) {
      upload.text += second;
      upload.idleMs = 0;
      return OK;
    }
    this.#uploads = this.#uploads.filter((each) => each !== upload);
    if (code === DROP_UPLOAD_CODE) return OK;
    const isWhole = code === RUN_CODE && upload !== undefined && upload.text.length === upload.bytes;
    if (!isWhole) return LOST;
    this.runningBytes = upload.memory;
    const reply = run(Number(first), argumentsIn(upload.text));
    this.runningBytes = 0;
    return reply;
  }

  #begin(id: string, bytes: number, memory: number, budgetBytes: number): Reply {
    const [replica, process] = id.split('-');
    this.#uploads = this.#uploads.filter((each) => {
      const [otherReplica, otherProcess] = each.id.split('-');
      return otherReplica !== replica || otherProcess === process;
    });
    let upload = this.#uploads.find((each) => each.id === id);
    if (upload === undefined) {
      upload = { id, bytes, memory, text: '', idleMs: 0 };
      this.#uploads.push(upload);
      this.#new.add(upload);
    }
    upload.idleMs = 0;
    const upToIt = this.#uploads.slice(0, this.#uploads.indexOf(upload) + 1);
    return upToIt.reduce((sum, each) => sum + each.memory, 0) <= budgetBytes ? 1 : 0;
  }
}

function argumentsIn(text: string): string[] {
  if (text === '') return [];
  const end = 4 + Buffer.from(text.slice(0, 4), 'latin1').readUInt32LE();
  return [text.slice(4, end), ...argumentsIn(text.slice(end))];
}
