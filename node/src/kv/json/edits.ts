/** Changes canonical text by splicing it. All edits of a command refer to the text before the command. */
import { COST, type Steps } from '../work/long-work.ts';
import { sortInSteps } from '../work/sort-in-steps.ts';
import type { Effort } from '../work/effort.ts';
import { DOCUMENT_TOO_DEEP, NESTING_MAX } from './limits.ts';
import { isEmpty, type JsonNode, NODE_BYTES } from './nodes.ts';
import { TextBuilder } from './text-builder.ts';

interface Range {
  readonly start: number;
  readonly end: number;
}

interface Edit extends Range {
  /** Undefined removes the range together with a comma next to it. */
  readonly text: string | undefined;
}

/** Refuses the command unless a value with `nesting` levels may take the place of the node. */
export function requireNesting(node: JsonNode, nesting: number): void {
  if (node.depth + nesting > NESTING_MAX) throw DOCUMENT_TOO_DEEP;
}

export function* inTextOrder<Item extends Range>(
  ranges: readonly Item[],
  effort: Effort,
): Steps<readonly Item[]> {
  if (ranges.every(({ start }, index) => index === 0 || (ranges[index - 1] as Item).start <= start))
    return ranges;
  effort.spend(ranges.length * COST.lookup);
  return yield* sortInSteps(ranges, (left, right) => left.start - right.start);
}

export class Edits {
  /** After `applyTo`, the number of edits that neither repeat another one nor lie inside its range. */
  effective = 0;
  readonly #edits: Edit[] = [];
  readonly #effort: Effort;

  constructor(effort: Effort) {
    this.#effort = effort;
  }

  get isEmpty(): boolean {
    return this.#edits.length === 0;
  }

  replace({ start, end }: Range, text: string): void {
    this.#add(start, end, text);
  }

  insert(at: number, text: string): void {
    this.#add(at, at, text);
  }

  /** Adds elements to an array, or members to an object. */
  append(container: JsonNode, children: string): void {
    this.insert(container.end - 1, isEmpty(container) ? children : `,${children}`);
  }

  /** Removes an element or a member. */
  remove({ nameStart, end }: JsonNode): void {
    this.#add(nameStart, end, undefined);
  }

  /** Returns the new text of a value that contains all edits. The text remains held. */
  *applyTo(node: JsonNode): Steps<string> {
    const { source } = node;
    const output = new TextBuilder(this.#effort);
    let at = node.start;
    let previousStart = -1;
    for (const { start, end, text } of yield* inTextOrder(this.#edits, this.#effort)) {
      if (this.#effort.endsStep(COST.read / 2)) yield;
      if (start < at || start === previousStart) continue;
      const takesCommaBefore = text === undefined && start > at && source[start - 1] === ',';
      const takesCommaAfter = text === undefined && !takesCommaBefore && source[end] === ',';
      output.add(source.slice(at, start - Number(takesCommaBefore)));
      output.add(text ?? '');
      at = end + Number(takesCommaAfter);
      previousStart = start;
      this.effective += 1;
    }
    output.add(source.slice(at, node.end));
    return output.finish();
  }

  #add(start: number, end: number, text: string | undefined): void {
    this.#effort.hold(NODE_BYTES);
    this.#edits.push({ start, end, text });
  }
}
