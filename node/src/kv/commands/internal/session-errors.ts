/** The errors of `kv.once`. Replies are replicated state, so each cluster version keeps its texts. */
import { SINCE } from '../../../paxos/cluster-version.ts';
import { ErrorReply } from '../../../redis/reply.ts';

export interface SessionErrors {
  readonly noSession: ErrorReply;
  readonly otherRequest: ErrorReply;
  readonly oldSequence: (sequence: number, last: number) => ErrorReply;
  readonly replyNotKept: (bytesMax: number) => ErrorReply;
}

const ERRORS: SessionErrors = {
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

const OLDER_ERRORS: SessionErrors = {
  noSession: new ErrorReply(
    'NOSESSION there is no such session: it was never opened, has ended, or was evicted; what it had asked for may have been done',
  ),
  otherRequest: new ErrorReply(
    'OTHERREQUEST this sequence number was used for another request: nothing was done now',
  ),
  oldSequence: (sequence, last) =>
    new ErrorReply(
      `OLDSEQUENCE the session has gone on to sequence ${last}, which is above ${sequence}: nothing was done now`,
    ),
  replyNotKept: (bytesMax) =>
    new ErrorReply(`REPLYNOTKEPT it was done, but its reply was over ${bytesMax} bytes and is not kept`),
};

export function sessionErrors(agreedVersion: number): SessionErrors {
  return agreedVersion < SINCE.rewordedSessionErrors ? OLDER_ERRORS : ERRORS;
}
