/** The commands that carry a large request through the log in pieces: see `state/uploads.ts`. */
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import type { Command } from '../../declaration/command.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { COPIED_BYTES } from '../../limits.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { agreedScriptMemory } from '../../state/script-memory.ts';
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
function begin({ state }: StoreScope, [id, bytes, memoryBytes]: Arguments<3>): Reply {
  const budgetBytes = agreedScriptMemory(state);
  if (Number(memoryBytes) <= budgetBytes)
    return Number(state.uploads.begin(id, Number(bytes), Number(memoryBytes), budgetBytes, state.timeMs));
  state.uploads.drop(id);
  return new ErrorReply(
    `ERR this request was not executed, because it needs ${memoryBytes} bytes of memory and the smallest ` +
      `replica allows only ${budgetBytes}: send it in parts, or give the replicas more memory`,
  );
}
