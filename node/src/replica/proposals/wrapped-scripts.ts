/**
 * Finds scripts inside of wrappers. The leader asks this about every write, so only the codes are read. Each
 * wrapper's file in `kv/wrappers` describes its arguments.
 */
import type { ArgumentCursor } from '../../codec/argument-cursor.ts';
import { INTERNAL, runsScript } from '../../kv/wrappers/internal-codes.ts';
import { PACKED, somePackedCode } from '../../kv/wrappers/multi-exec.ts';
import { isWrapper } from '../../kv/wrappers/wrapped-commands.ts';

/** The cursor `args` must be before the command's first argument. It may be left at any argument. */
export function mayRunScript(code: number, args: ArgumentCursor): boolean {
  switch (code) {
    case INTERNAL.inDatabase:
    case INTERNAL.readInDatabase:
      return mayRunScript(codeAfter(1, args), args);
    case INTERNAL.asUser:
    case INTERNAL.readAsUser:
    case INTERNAL.deliverPop:
      return mayRunScript(codeAfter(2, args), args);
    case INTERNAL.once:
    case INTERNAL.beginWait:
      return mayRunScript(codeAfter(3, args), args);
    case INTERNAL.exec:
      return transactionMayRunScript(args);
    case INTERNAL.runUpload:
      // The arguments of an uploaded request are in earlier slots, so only its code is known.
      return codeMayRunScript(codeAfter(1, args));
    default:
      return codeMayRunScript(code);
  }
}

function codeAfter(skipped: number, args: ArgumentCursor): number {
  args.skip(skipped);
  return args.nextNumber();
}

/** The branches of a conditional transaction cannot contain scripts. */
function codeMayRunScript(code: number): boolean {
  return runsScript(code) || (isWrapper(code) && code !== INTERNAL.txn);
}

function transactionMayRunScript(args: ArgumentCursor): boolean {
  args.skip(1);
  const watchCount = args.nextNumber();
  args.skip(2 * watchCount);
  while (args.remaining > 0) {
    const code = args.nextNumber();
    const count = args.nextNumber();
    if (code === PACKED) {
      args.skip(count - 1);
      if (somePackedCode(args.nextBytes(), codeMayRunScript)) return true;
    } else if (codeMayRunScript(code)) return true;
    else args.skip(count);
  }
  return false;
}
