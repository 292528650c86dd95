/** The arguments that `LMPOP`, `ZMPOP` and their blocking variants have in common. */
import { ErrorReply } from '../../../redis/reply.ts';
import type { ArgumentReader } from '../../declaration/argument-reader.ts';

const NO_KEYS = new ErrorReply('ERR numkeys should be greater than 0');
const NO_COUNT = new ErrorReply('ERR count should be greater than 0');

export interface MultiPop<End extends string> {
  readonly keys: readonly string[];
  readonly end: End;
  readonly count: number;
}

/** Reads `numkeys key ... end [COUNT count]`. Unlike most options, `COUNT` must not be repeated. */
export function readMultiPop<const End extends string>(
  reader: ArgumentReader,
  ends: readonly End[],
): MultiPop<End> {
  const keys = reader.take(reader.count(1, NO_KEYS));
  const end = reader.keyword(ends);
  const count = reader.accept('COUNT') ? reader.count(1, NO_COUNT) : 1;
  reader.end();
  return { keys, end, count };
}
