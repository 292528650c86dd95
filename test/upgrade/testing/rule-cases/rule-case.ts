/** A rule case is a log that reaches rules which random commands seldom reach. */
import assert from 'node:assert/strict';
import { asUser, configure, multi, once, script, type Words } from '../log-commands.ts';
import { PCALL } from '../logs.arbitrary.ts';
import type { StateMachines } from '../state-machines.ts';

export interface RuleCase {
  readonly name: string;
  /** The case runs at this cluster version and at every later one. */
  readonly since: number;
  readonly run: (machines: StateMachines) => void | Promise<void>;
}

/** From version 4 on, the limits are in the log. Low ones are reached quickly. */
export const SMALL_BUDGETS: readonly Words[] = [
  configure('work-budget 1000000'),
  ['kv.scriptmemory', String(16 << 20)],
];

export const range = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));
export const scored = (count: number): string[] => range(count).flatMap((member) => [member, member]);

/** The command in each wrapper. Sequence numbers ascend from `sequence`. */
export function wrapped(command: Words, sequence: number): Words[] {
  const inMulti = multi(['INCR', 'c'], command, ['INCR', 'c']);
  return [
    command,
    inMulti,
    once(sequence, command),
    asUser('wide', command),
    asUser('wide', once(sequence + 1, inMulti)),
  ];
}

/** The replies show that the case has reached the limit that it is about. */
export function assertSome(replies: readonly string[], pattern: RegExp): void {
  assert.ok(
    replies.some((reply) => pattern.test(reply)),
    `no reply matches ${pattern}: ${replies.join('\n').slice(0, 2000)}`,
  );
}

/**
 * Applies the commands, and checks that a reply matches `before` below version `since`, and `after` from then
 * on.
 */
export function assertChange(
  machines: StateMachines,
  commands: readonly Words[],
  since: number,
  before: RegExp,
  after: RegExp,
): void {
  assertSome(machines.apply(...commands), machines.version < since ? before : after);
}

/** The command alone, in a transaction and in a script. */
export const inEachUnit = (command: Words): Words[] => [command, multi(command), script(PCALL, ...command)];
