/**
 * A request that is too large for one log entry is *uploaded*: its arguments are encoded as one run of bytes,
 * which is cut into pieces at arbitrary offsets.
 *
 *     for each argument: length 4 (little-endian) · bytes
 */
import assert from 'node:assert/strict';
import { DECODED_ARGUMENT_BYTES, OLDER_ARGUMENTS_MAX, WHOLE_REQUEST_BYTES_MAX } from '../limits.ts';
import { INTERNAL } from './internal-codes.ts';
import { packedArgumentCount } from './multi-exec.ts';
import { clientCommand } from './wrapped-commands.ts';

/** The size of the length in front of each argument. */
const LENGTH_BYTES = 4;
/** `kv.as` adds a user's name and proof after a server has measured the request. */
const WRAPPER_BYTES_MAX = 128 * 1024;
/** The largest request of version 3 in this encoding, and the smallest memory budget that a cluster has. */
const OLDER_REQUEST_BYTES_MAX = 17 * 1024 * 1024;
const BUDGET_BYTES_MIN = 16 * 1024 * 1024;

export function encodedBytes(args: readonly string[]): number {
  let bytes = LENGTH_BYTES * args.length;
  for (const arg of args) bytes += arg.length;
  return bytes;
}

/** Whether a request of this encoded size may be uploaded, once it has been wrapped for its user. */
export function mayBeUploaded(bytes: number): boolean {
  return bytes > WHOLE_REQUEST_BYTES_MAX - WRAPPER_BYTES_MAX;
}

/**
 * Estimates the memory that a replica needs for the decoded request. Unless `isExact` is set, a request that
 * version 3 accepted fits every budget, as the cluster versions without an account of memory require.
 */
export function requestMemoryBytes(code: number, args: readonly string[], isExact: boolean): number {
  const bytes = encodedBytes(args);
  const sent = clientCommand(code, args);
  const isTransaction = sent.code === INTERNAL.exec;
  const packed = isTransaction ? packedArgumentCount(sent.args) : 0;
  const estimate = bytes + DECODED_ARGUMENT_BYTES * (args.length + packed);
  if (isExact) return estimate;
  const hasOlderCount = isTransaction ? packed === 0 : sent.args.length <= OLDER_ARGUMENTS_MAX;
  return hasOlderCount && bytes <= OLDER_REQUEST_BYTES_MAX ? Math.min(estimate, BUDGET_BYTES_MIN) : estimate;
}

/** Yields the encoding in pieces of `pieceBytes`. Only the last one may be shorter. */
export function* piecesOf(args: readonly string[], pieceBytes: number): Generator<string, void> {
  // The extra bytes hold a length prefix that crosses the end of the piece.
  const piece = Buffer.allocUnsafeSlow(pieceBytes + LENGTH_BYTES);
  let filled = 0;
  for (const arg of args) {
    filled = piece.writeUInt32LE(arg.length, filled);
    let written = 0;
    while (filled + arg.length - written >= pieceBytes) {
      const end = written + Math.max(0, pieceBytes - filled);
      filled += piece.latin1Write(arg.slice(written, end), filled);
      written = end;
      yield piece.latin1Slice(0, pieceBytes);
      filled = piece.copy(piece, 0, pieceBytes, filled);
    }
    filled += piece.latin1Write(written === 0 ? arg : arg.slice(written), filled);
  }
  if (filled > 0) yield piece.latin1Slice(0, filled);
}

/** Encoding changes such a character, so the other replicas would see another argument. */
const NOT_A_BYTE = /[\u0100-\uffff]/;

/**
 * Node.js creates long strings outside of the JavaScript heap, so large values do not count against it. The
 * replica that encoded the arguments still has the `originals`, and uses them instead of making copies.
 */
export function decodeUploaded(bytes: Buffer, originals: readonly string[] = []): string[] {
  const args: string[] = [];
  const { length } = bytes;
  let offset = 0;
  while (offset < length) {
    const start = offset + LENGTH_BYTES;
    offset = start + bytes.readUInt32LE(offset);
    assert(offset <= length, 'upload-is-whole: the bytes of an upload end where its last argument does');
    const original = originals[args.length];
    const isSame = original?.length === offset - start && !NOT_A_BYTE.test(original);
    args.push(isSame ? original : bytes.latin1Slice(start, offset));
  }
  return args;
}
