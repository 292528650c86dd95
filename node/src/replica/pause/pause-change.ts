/** Parses `CLIENT PAUSE` and `CLIENT UNPAUSE`, which come from a client or from another shard. */
import { parseInteger } from '../../../lib/redis/integer.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { SYNTAX_ERROR } from '../../kv/error-replies.ts';
import type { Failure, PauseApi } from '../replica-api.ts';

export type PauseChange = (pause: PauseApi, done: (failure: Failure | undefined) => void) => void;

/** `args` begins with the subcommand. The result is undefined for any other subcommand. */
export function parsePauseChange(args: readonly string[]): PauseChange | ErrorReply | undefined {
  const [subcommand = '', text = '', mode = 'ALL'] = args;
  if (/^unpause$/i.test(subcommand)) return (pause, done) => pause.end(done);
  if (!/^pause$/i.test(subcommand)) return undefined;
  if (args.length > 3) return SYNTAX_ERROR;
  if (!/^(?:write|all)$/i.test(mode)) return new ErrorReply('ERR CLIENT PAUSE mode must be WRITE or ALL');
  const durationMs = parseInteger(text);
  if (durationMs === undefined) return new ErrorReply('ERR timeout is not an integer or out of range');
  if (durationMs < 0) return new ErrorReply('ERR timeout is negative');
  if (typeof durationMs !== 'number') return new ErrorReply('ERR timeout is out of range');
  return (pause, done) => pause.begin(mode.toUpperCase() === 'ALL' ? 'all' : 'write', durationMs, done);
}
