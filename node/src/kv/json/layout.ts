/** Adds white space to canonical text, for the options of `JSON.GET`. */
import { COST, type Steps } from '../work/long-work.ts';
import type { Effort } from '../work/effort.ts';
import { Children, isContainer, isEmpty, isObject, type JsonNode, nameOf, rootOf, textOf } from './nodes.ts';
import { TextBuilder } from './text-builder.ts';

export interface Layout {
  readonly INDENT: string;
  readonly NEWLINE: string;
  readonly SPACE: string;
}

export function* layOut(text: string, layout: Layout, effort: Effort): Steps<string> {
  const output = new TextBuilder(effort);
  yield* write(rootOf(text), layout, output, effort);
  return output.finish();
}

function* write(node: JsonNode, layout: Layout, output: TextBuilder, effort: Effort): Steps<void> {
  effort.spend(COST.read);
  if (!isContainer(node) || isEmpty(node)) return output.add(textOf(node));
  const children = new Children(node, effort);
  while (children.next() ?? (yield* children.resume())) {
    output.add(children.index === 0 ? node.source.charAt(node.start) : ',');
    beginLine(node.depth + 1, layout, output);
    if (isObject(node)) output.add(`${nameOf(children.node)}:${layout.SPACE}`);
    yield* write(children.node, layout, output, effort);
  }
  beginLine(node.depth, layout, output);
  output.add(node.source.charAt(node.end - 1));
}

function beginLine(depth: number, { INDENT, NEWLINE }: Layout, output: TextBuilder): void {
  output.add(NEWLINE);
  if (INDENT !== '') for (let level = 0; level < depth; level += 1) output.add(INDENT);
}
