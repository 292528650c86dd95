/** The errors of `kv.once`. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { SessionErrors } from '../../scope/execution-rules.ts';

export const SESSION_ERRORS: SessionErrors = {
  noSession: new ErrorReply(
    'NOSESSION the session does not exist, or was closed or evicted; this request was not executed, but an earlier attempt may have been',
  ),
  otherRequest: new ErrorReply(
    'OTHERREQUEST this sequence number was used for another request; this request was not executed',
  ),
  oldSequence: (sequence, last) =>
    new ErrorReply(
      `OLDSEQUENCE sequence number ${sequence} is below the session's latest, ${last}; this request was not executed, but an earlier attempt may have been`,
    ),
  replyNotKept: (bytesMax) =>
    new ErrorReply(
      `REPLYNOTKEPT the request was already executed, but its reply exceeded ${bytesMax} bytes and was not stored`,
    ),
};
