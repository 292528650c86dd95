/** The arguments that the pop commands of lists, sets and sorted sets have in common. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { type ArgumentReader, countArgument } from '../../declaration/argument-reader.ts';

const NOT_POSITIVE = new ErrorReply('ERR value is out of range, must be positive');
const NO_KEYS = new ErrorReply('ERR numkeys should be greater than 0');
const NO_COUNT = new ErrorReply('ERR count should be greater than 0');

/** Parses the count of `LPOP` and similar commands. Despite the text of the error, it may be 0. */
export function popCountArgument(text: string): number {
  return countArgument(text, 0, NOT_POSITIVE);
}

export interface MultiPop<End extends string> {
  readonly keys: readonly string[];
  readonly end: End;
  readonly count: number;
}

/** Reads `numkeys key ... end [COUNT count]` for `LMPOP` and `ZMPOP`. Here `COUNT` must not be repeated. */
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

/** The `popCount` of a command with the syntax `key [count]`. */
export function optionalCount(args: readonly string[]): number {
  return args.length < 2 ? 1 : Number(args[1]);
}

/** The `popCount` of `LMPOP` and `ZMPOP`. */
export function multiPopCount(args: readonly string[]): number {
  return args.length > Number(args[0]) + 2 ? Number(args.at(-1)) : 1;
}
