/** Applies a JSON merge patch (RFC 7396). */
import { COST, type Steps } from '../work/long-work.ts';
import { Edits, inTextOrder } from './edits.ts';
import type { Effort } from '../work/effort.ts';
import { MemberTable } from './members.ts';
import { Children, isObject, type JsonNode, nameOf, rootOf, textOf, typeOf } from './nodes.ts';
import { TextBuilder } from './text-builder.ts';

/** Patches each target once. A target inside another one is patched first. */
export function* mergeInto(targets: readonly JsonNode[], patch: string, effort: Effort): Steps<Edits> {
  const pending = (yield* inTextOrder(targets, effort)).toReversed();
  return yield* mergeBefore(Infinity, pending, rootOf(patch), effort);
}

/** Takes the targets that begin before `end` from the top of the stack `pending`. */
function* mergeBefore(end: number, pending: JsonNode[], patch: JsonNode, effort: Effort): Steps<Edits> {
  const edits = new Edits(effort);
  for (let target = pending.at(-1); target !== undefined && target.start < end; target = pending.at(-1)) {
    while (pending.at(-1)?.start === target.start) pending.pop();
    effort.spend(COST.lookup);
    const inner = yield* mergeBefore(target.end, pending, patch, effort);
    const output = new TextBuilder(effort);
    yield* writeMerged(inner.isEmpty ? target : rootOf(yield* inner.applyTo(target)), patch, output, effort);
    edits.replace(target, output.finish());
  }
  return edits;
}

function* writeMerged(
  target: JsonNode | undefined,
  patch: JsonNode,
  output: TextBuilder,
  effort: Effort,
): Steps<void> {
  if (effort.endsStep(COST.read)) yield;
  if (!isObject(patch)) return output.add(textOf(patch));
  const changes = yield* MemberTable.of(patch, effort);
  let separator = '';
  const writeName = (member: JsonNode): void => {
    output.add(`${separator}${nameOf(member)}:`);
    separator = ',';
  };
  output.add('{');
  const members = new Children(target !== undefined && isObject(target) ? target : rootOf('{}'), effort);
  while (members.next() ?? (yield* members.resume())) {
    const change = changes.take(members.node);
    if (change !== undefined && typeOf(change) === 'null') continue;
    writeName(members.node);
    if (change === undefined) output.add(textOf(members.node));
    else yield* writeMerged(members.node, change, output, effort);
  }
  for (const added of changes.remaining()) {
    if (typeOf(added) === 'null') continue;
    writeName(added);
    yield* writeMerged(undefined, added, output, effort);
  }
  output.add('}');
  changes.release();
}
