/** The commands that carry a large request through the log in pieces: see `state/uploads.ts`. */
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import type { Command } from '../../declaration/command.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { COPIED_BYTES } from '../../limits.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import type { UploadRoom } from '../../state/uploads.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';

/** No client sees this reply. The sender reports that the request was not executed. */
export const UPLOAD_LOST = new ErrorReply('ERR a piece of this request is missing');

export const UPLOAD_COMMANDS: readonly Command[] = [
  storeCommand({
    syntax: 'kv.upload.begin upload bytes memory-bytes',
    summary: 'Reserve memory for a large request',
    group: 'internal',
    code: INTERNAL.beginUpload,
    flags: ['write'],
    run: begin,
  }),
  storeCommand({
    syntax: 'kv.upload.piece upload offset bytes',
    summary: 'Add a piece to a large request',
    group: 'internal',
    code: INTERNAL.uploadPiece,
    flags: ['write'],
    run(store, [id, offset, piece]) {
      store.work.charge(piece.length / COPIED_BYTES);
      return store.state.uploads.append(id, Number(offset), piece) ? OK : UPLOAD_LOST;
    },
  }),
  // The executor replaces this command with the request if that is complete.
  storeCommand({
    syntax: 'kv.upload.run upload code',
    summary: 'Execute a large request',
    group: 'internal',
    code: INTERNAL.runUpload,
    flags: ['write'],
    run: () => UPLOAD_LOST,
  }),
  storeCommand({
    syntax: 'kv.upload.drop upload',
    summary: 'Abandon a large request',
    group: 'internal',
    code: INTERNAL.dropUpload,
    flags: ['write'],
    run(store, [id]) {
      store.state.uploads.drop(id);
      return OK;
    },
  }),
];

/** Returns 1 if the pieces may follow, and 0 if the sender must ask again. */
function begin(store: StoreScope, [id, length, decodedLength]: Arguments<3>): Reply {
  const { uploads, timeMs } = store.state;
  const [bytes, memoryBytes] = [Number(length), Number(decodedLength)];
  const room = roomOf(store);
  const neededBytes = room.bytesFor({ bytes, memoryBytes });
  if (neededBytes <= room.bytes) return Number(uploads.begin(id, bytes, memoryBytes, room, timeMs));
  uploads.drop(id);
  return new ErrorReply(
    `ERR this request was not executed, because it needs ${neededBytes} bytes of memory and the smallest ` +
      `replica allows only ${room.bytes}: send it in parts, or give the replicas more memory`,
  );
}

/** In the account, a request counts with its pieces, which exist until it has been decoded. */
function roomOf({ account, state }: StoreScope): UploadRoom {
  if (!account.isKept) return { bytes: account.budgetBytes, bytesFor: ({ memoryBytes }) => memoryBytes };
  return {
    bytes: account.requestBytesMax(account.freeBytes + state.uploads.receivedBytes()),
    bytesFor: ({ bytes, memoryBytes }) => bytes + memoryBytes,
  };
}
