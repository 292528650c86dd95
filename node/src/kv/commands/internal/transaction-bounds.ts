/** The limits of a transaction from any server. It is applied without a pause, so other clients must wait. */
import { argumentWork } from '../../declaration/command.ts';
import { WORK_OF_ARGUMENT, STEPS_PER_WORK } from '../../limits.ts';
import { workBudget } from '../../work/budgets.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { scriptText } from '../../scripts/stored-scripts.ts';
import type { StoreScope } from '../../scope/store-scope.ts';
import type { Commands } from '../../wrappers/multi-exec.ts';
import { runsScript } from '../../wrappers/internal-codes.ts';
import { chargeWrapper, DECODED_COMMAND_WORK } from '../../metering/wrapper-work.ts';

/**
 * Returns an error if the transaction has too many commands, keys or compared keys, or too much script text.
 */
export function refuseTransaction(
  store: StoreScope,
  keysCompared: number,
  commands: Commands,
): ErrorReply | undefined {
  const keysMax = store.rules.transactionKeysMax;
  const isTooMuch =
    commands.length > keysMax || keysCompared > keysMax || transactionKeys(store, commands) > keysMax;
  if (!isTooMuch) return refuseScripts(store, commands);
  return new ErrorReply(
    `ERR a transaction has at most ${keysMax} commands, with at most ${keysMax} keys in all`,
  );
}

/** Charges for decoding a transaction, and for the keys and conditions that decide whether it runs. */
export function chargeTransaction(store: StoreScope, compared: readonly string[], commands: number): void {
  chargeWrapper(store, argumentWork(compared) + commands * DECODED_COMMAND_WORK);
}

function refuseScripts(store: StoreScope, commands: Commands): ErrorReply | undefined {
  const seen = new Set<string>();
  let bytes = 0;
  for (const { code, args } of commands) {
    const shaOrText = args[0] ?? '';
    if (!runsScript(code) || seen.has(shaOrText)) continue;
    seen.add(shaOrText);
    bytes += (scriptText(store, shaOrText.toLowerCase()) ?? shaOrText).length;
    if (bytes > store.rules.compiledAtOnceBytesMax) {
      return new ErrorReply(
        `ERR the different scripts of a transaction have at most ${store.rules.compiledAtOnceBytesMax} bytes in all: nothing was done, send it in parts`,
      );
    }
  }
  return undefined;
}

/**
 * Returns the work that a transaction may do before its last command. `argumentCount` is that of `kv.exec`.
 */
export function transactionWorkMax(store: StoreScope, _commands: Commands, argumentCount: number): number {
  return workBudget(store.keyspace) / STEPS_PER_WORK + WORK_OF_ARGUMENT * argumentCount;
}

export function transactionKeys(store: StoreScope, commands: Commands): number {
  let keys = 0;
  for (const { code, args } of commands) keys += store.rules.keysCounted(store.commands.byCode(code), args);
  return keys;
}
