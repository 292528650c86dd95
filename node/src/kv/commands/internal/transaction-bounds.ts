/** The limits of a transaction from any server. It is applied without a pause, so other clients must wait. */
import { keysNamed, loggedKeysMax } from '../../declaration/command.ts';
import {
  OLDER_TRANSACTION_WORK_MAX,
  OLDER_WORK_OF_KEY,
  TRANSACTION_WORK_MAX,
  TRANSACTION_WORK_MIN,
  WORK_OF_ARGUMENT,
  WORK_OF_SCRIPTS,
} from '../../limits.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import { SCRIPT_STEPS_MAX, STEPS_PER_WORK, TRANSACTION_SCRIPTS_BYTES_MAX } from '../../scripts/limits.ts';
import { scriptText } from '../../scripts/stored-scripts.ts';
import type { StoreScope } from '../../scope/store-scope.ts';
import type { QueuedCommand } from '../../wrappers/multi-exec.ts';
import { SINCE } from '../../../paxos/cluster-version.ts';
import { runsScript } from '../../wrappers/internal-codes.ts';

/**
 * Returns an error if the transaction has too many commands, keys or compared keys, or too much script text.
 */
export function refuseTransaction(
  store: StoreScope,
  keysCompared: number,
  commands: readonly QueuedCommand[],
): ErrorReply | undefined {
  const keysMax = loggedKeysMax(store.state.agreedVersion);
  const isTooMuch = commands.length > keysMax || keysCompared > keysMax || keysOf(store, commands) > keysMax;
  if (!isTooMuch) return refuseScripts(store, commands);
  // Replicas must agree on replies, so this text must stay the same as in older releases.
  return new ErrorReply(
    `ERR a transaction has at most ${keysMax} commands, with at most ${keysMax} keys in all`,
  );
}

function refuseScripts(store: StoreScope, commands: readonly QueuedCommand[]): ErrorReply | undefined {
  const seen = new Set<string>();
  let bytes = 0;
  for (const { code, args } of commands) {
    const shaOrText = args[0] ?? '';
    if (!runsScript(code) || seen.has(shaOrText)) continue;
    seen.add(shaOrText);
    bytes += (scriptText(store, shaOrText.toLowerCase()) ?? shaOrText).length;
    if (bytes > TRANSACTION_SCRIPTS_BYTES_MAX) {
      return new ErrorReply(
        `ERR the different scripts of a transaction have at most ${TRANSACTION_SCRIPTS_BYTES_MAX} bytes in all: nothing was done, send it in parts`,
      );
    }
  }
  return undefined;
}

/**
 * Returns the work that a transaction may do before its last command. `argumentCount` is that of `kv.exec`.
 */
export function transactionWorkMax(
  store: StoreScope,
  commands: readonly QueuedCommand[],
  argumentCount: number,
): number {
  const version = store.state.agreedVersion;
  const hasScripts = commands.some(({ code }) => runsScript(code));
  if (version >= SINCE.wholeUnits) {
    const work = TRANSACTION_WORK_MIN + (hasScripts ? WORK_OF_SCRIPTS : 0) + WORK_OF_ARGUMENT * argumentCount;
    return Math.min(TRANSACTION_WORK_MAX, work);
  }
  if (version < SINCE.boundedCommands) return Number.POSITIVE_INFINITY;
  if (version < SINCE.moreKeys) return OLDER_TRANSACTION_WORK_MAX;
  const ofScripts = hasScripts ? SCRIPT_STEPS_MAX / STEPS_PER_WORK : 0;
  return OLDER_TRANSACTION_WORK_MAX + ofScripts + OLDER_WORK_OF_KEY * keysOf(store, commands);
}

function keysOf(store: StoreScope, commands: readonly QueuedCommand[]): number {
  let keys = 0;
  for (const { code, args } of commands) keys += keysNamed(store.commands.byCode(code), args.length);
  return keys;
}
