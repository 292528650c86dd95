/**
 * Declares and runs a JSON command. Its implementation is a generator, which saves documents only after its
 * last pause. A read must open them before its first pause, to see them as they were when it began. The
 * command becomes a `LongWork` only if one step does not finish it.
 */
import type { Reply } from '../../../../lib/redis/reply.ts';
import { type Command, wrongArity } from '../../declaration/command.ts';
import { command, type Declaration } from '../../declaration/declaration.ts';
import { type ArgumentsOf, splitSyntax } from '../../declaration/syntax.ts';
import { CommandAllowance, Effort } from '../../work/effort.ts';
import { type JsonPath, parsePath } from '../../json/path.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { isLazy } from '../../keyspace/lazy-reply.ts';
import { STEP_COST } from '../../limits.ts';
import { freeBytes, HEAP_BYTES } from '../../work/budgets.ts';
import { answerLazily } from '../../work/long-reads.ts';
import { COST, LongWork, type ReadSteps } from '../../work/long-work.ts';

export interface JsonCall {
  readonly keyspace: Keyspace;
  readonly effort: Effort;
}

interface JsonDeclaration<Syntax extends string> extends Omit<
  Declaration<Syntax, ArgumentsOf<Syntax>, Keyspace>,
  'group' | 'run'
> {
  readonly steps: (call: JsonCall, args: ArgumentsOf<Syntax>) => ReadSteps;
}

/** The cost that makes the executor pause a command. The steps charge their real cost. */
const PAUSING_COST = STEP_COST + 1;

/** A read that pauses reserves this multiple of what it holds, which includes its document. */
const RESERVED_FACTOR = 16;
/** It reserves at least this much, for the matches of a path in a small document. */
const RESERVED_BYTES_MIN = 1024 * 1024;

export function jsonCommand<const Syntax extends string>(declaration: JsonDeclaration<Syntax>): Command {
  const { name, parameters } = splitSyntax(declaration.syntax);
  const argumentsMax = parameters.includes('...') ? Infinity : parameters.split(' ').length;
  const isRead = declaration.flags.includes('readonly');
  return command({
    ...declaration,
    group: 'json',
    run(keyspace, args) {
      if (args.length > argumentsMax) return wrongArity(name.toLowerCase());
      const call = { keyspace, effort: new Effort(new CommandAllowance(keyspace)) };
      return begin(call, settling(declaration.steps(call, args), call.effort), isRead);
    },
  });
}

function begin({ keyspace, effort }: JsonCall, steps: ReadSteps, isRead: boolean): Reply | LongWork {
  const first = steps.next();
  if (first.done === true) return isLazy(first.value) ? answerLazily(PAUSING_COST, first.value) : first.value;
  if (!isRead) return new LongWork(PAUSING_COST, steps);
  const wantedBytes = Math.max(RESERVED_BYTES_MIN, RESERVED_FACTOR * effort.heldBytes);
  const heldBytes = Math.max(effort.heldBytes, Math.min(wantedBytes, freeBytes(keyspace) / 2));
  return new LongWork(PAUSING_COST, pausingWithin(heldBytes, steps, effort), { heldBytes });
}

function* settling(steps: ReadSteps, effort: Effort): ReadSteps {
  try {
    return yield* steps;
  } finally {
    effort.settle();
  }
}

/** Paused reads share one memory budget, so none may pause while it holds more than it has reserved. */
function* pausingWithin(reservedBytes: number, steps: ReadSteps, effort: Effort): ReadSteps {
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) return step.value;
    if (effort.heldBytes <= reservedBytes) yield;
  }
}

/** An omitted path is the legacy path of the root. */
export function pathArgument({ effort }: JsonCall, text = '.'): JsonPath {
  effort.spend(text.length * COST.read);
  const path = parsePath(text);
  effort.hold(text.length * HEAP_BYTES.pair);
  return path;
}
