/**
 * The writes that the log refuses during `CLIENT PAUSE`. The Redis ports hold all of them back, so they come
 * only from the HTTP API, or from a replica that has learned of the pause late.
 */
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { isPublish } from '../commands/pubsub/publish.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import type { QueuedCommand } from '../wrappers/multi-exec.ts';
import { isWrapper, wrappedCommands } from '../wrappers/wrapped-commands.ts';
import { mayWriteKeys, writesFunctions } from './live-imports.ts';
import { knownCommand } from './registry.ts';

export const WRITES_PAUSED = new ErrorReply(
  'CLUSTERDOWN writes are paused by CLIENT PAUSE, so this request was not executed: send it again later, or end the pause with CLIENT UNPAUSE',
);

export function isPausedWrite({ code, args }: QueuedCommand): boolean {
  if (!isWrapper(code)) {
    const command = knownCommand(code);
    return mayWriteKeys(command) || writesFunctions(command) || isPublish(code);
  }
  // A client that has waited since before the pause registers again with its ticket, and keeps waiting.
  if (code === INTERNAL.beginWait && args[2] !== '0') return false;
  for (const inner of wrappedCommands(code, args)) if (isPausedWrite(inner)) return true;
  return false;
}
