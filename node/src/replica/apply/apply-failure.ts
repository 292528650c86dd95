/**
 * Describes an exception thrown while applying the log, and defines the hook that sees each step before it
 * runs.
 */
import type { Halt, CommandPosition } from '../../../lib/admin-api/halt.ts';
import { commandLabel } from '../../kv/execution/command-label.ts';
import { commandByCode } from '../../kv/execution/registry.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import type { Store } from '../../kv/store.ts';
import type { Slot } from '../../paxos/ballot.ts';

/** Shorter arguments would match parts of ordinary words. */
const MASKED_LENGTH_MIN = 3;

export interface ApplyStep extends CommandPosition {
  /** Undefined for the deletion of expired keys, and where the batch itself cannot be read. */
  readonly command: QueuedCommand | undefined;
  /** True for the deletion of expired keys. A replayed one is not at `EXPIRY_POSITION`. */
  readonly isExpiry: boolean;
}

export interface ApplyGate {
  /** Returns false to skip the step. An exception counts as a failure of the step. */
  admits(step: ApplyStep, store: Store): boolean;
  /** Called after each slot. Returns false to detach the gate. */
  finished(slot: Slot): boolean;
}

export interface ApplyFailure {
  readonly halt: Halt;
  /** The message and the stack of the exception, without the command's arguments. */
  readonly details: ErrorDetails;
  /** Reads in the log are not replayed, so a restart gets past this failure. */
  readonly isRead: boolean;
}

export interface ErrorDetails {
  readonly message: string;
  readonly frames: string;
}

export function stepLabel({ command, isExpiry }: ApplyStep): string {
  if (command !== undefined) return commandLabel(command.code, command.args);
  return isExpiry ? 'key expiry' : 'unreadable command';
}

export function applyFailure(step: ApplyStep, error: unknown): ApplyFailure {
  const { slot, position } = step;
  return {
    halt: { slot, position, command: stepLabel(step), error: error instanceof Error ? error.name : 'Error' },
    details: errorDetails(error, step.command?.args ?? []),
    isRead: step.command !== undefined && commandByCode(step.command.code)?.access === 'read',
  };
}

/** Messages of the runtime often quote their input, so arguments and quoted text are masked. */
export function errorDetails(error: unknown, args: readonly string[]): ErrorDetails {
  const original = error instanceof Error ? error.message : String(error);
  let message = original;
  const quoted = args.filter((arg) => arg.length >= MASKED_LENGTH_MIN && original.includes(arg));
  for (const arg of quoted.toSorted((a, b) => b.length - a.length)) message = message.replaceAll(arg, '***');
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  const frames = stack.replace(original, '').match(/^\s+at .*$/gm) ?? [];
  return {
    message: message.replace(/".*"/s, '"***"').replaceAll(/\s*\n\s*/g, ' '),
    frames: frames.map((frame) => frame.trim()).join(' '),
  };
}
