/** Generates replies of every kind. */
import {
  Double,
  ErrorReply,
  KeyedReply,
  MapReply,
  NULL_ARRAY,
  OK,
  PairsReply,
  ProtocolReply,
  Resp3Scalar,
  SetReply,
  Status,
} from '../../../lib/redis/reply.ts';
import type { Reply } from '../../../lib/redis/reply.ts';
import * as fc from '../../../lib/testing/fast-check.ts';

const text = fc.string({ unit: fc.integer({ min: 0, max: 255 }).map((code) => String.fromCharCode(code)) });

export const { reply: anyReply } = fc.letrec<{ reply: Reply }>((tie) => ({
  reply: fc.oneof(
    { maxDepth: 3, depthSize: 'small' },
    fc.constant(null),
    fc.constant(OK),
    fc.constant(NULL_ARRAY),
    text,
    fc.maxSafeInteger(),
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
    fc.tuple(fc.double(), fc.boolean()).map(([value, isCoordinate]) => new Double(value, isCoordinate)),
    text.map((each) => new Status(each)),
    text.map((each) => new ErrorReply(each)),
    text.map((each) => new Resp3Scalar(`=txt:${each}`)),
    fc.tuple(tie('reply'), tie('reply')).map((both) => new ProtocolReply(...both)),
    fc.array(tie('reply'), { maxLength: 4 }),
    fc.array(tie('reply'), { maxLength: 4 }).map((elements) => new SetReply(elements)),
    fc
      .array(fc.tuple(tie('reply'), tie('reply')), { maxLength: 3 })
      .map((entries) => new PairsReply(entries)),
    fc.array(fc.tuple(text, tie('reply')), { maxLength: 3 }).map((entries) => new KeyedReply(entries)),
    fc.array(fc.tuple(tie('reply'), tie('reply')), { maxLength: 3 }).map((entries) => new MapReply(entries)),
  ),
}));
