/** Has TLC check that recorded runs are behaviours of the specification. */
import assert from 'node:assert/strict';
import type { SpecTrace } from '../../node/simulation/spec-trace/trace-lines.ts';
import { runTlc, type Verdict } from './tlc.ts';

export interface NamedTrace {
  readonly name: string;
  readonly trace: SpecTrace;
}

export interface Rejection {
  readonly name: string;
  /** The action that the specification does not allow. */
  readonly action: string;
  /** That line with its number, after the lines that precede it. */
  readonly excerpt: string;
}

const EXCERPT_LINES = 20;

/** Returns the first trace that is not a behaviour. One TLC process checks all, because it starts slowly. */
export async function firstRejection(
  jar: string,
  traces: readonly NamedTrace[],
): Promise<Rejection | undefined> {
  if (traces.length === 0) return undefined;
  const { output } = await follow(jar, traces);
  const positions = new Map<number, number>();
  for (const [, run, position] of output.matchAll(/^<<(\d+), (\d+)>>$/gm))
    positions.set(Number(run), Math.max(Number(position), positions.get(Number(run)) ?? 0));
  for (const [index, { name, trace }] of traces.entries()) {
    const position = positions.get(index + 1) ?? 1;
    const line = trace.lines[position - 1];
    if (line === undefined) continue;
    const first = Math.max(0, position - EXCERPT_LINES);
    const numbered = trace.lines
      .slice(first, position)
      .map((each, offset) => `${first + offset + 1} ${each}`);
    return { name, action: line.split('"')[1] ?? line, excerpt: numbered.join('\n') };
  }
  return undefined;
}

async function follow(jar: string, traces: readonly NamedTrace[]): Promise<Verdict> {
  const runs = traces.map(({ trace }) => `<<${trace.founding}, <<\n${trace.lines.join(',\n')}>>>>`);
  const replicas = Math.max(...traces.map(({ trace }) => trace.replicas));
  const verdict = await runTlc({
    jar,
    module: 'TraceValidation',
    modules: { Recorded: `---- MODULE Recorded ----\nRuns == <<${runs.join(',\n')}>>\n====\n` },
    configuration: [
      'SPECIFICATION TraceSpec',
      `CONSTANTS Replicas = {${Array.from({ length: replicas }, (_, index) => index + 1).join(', ')}}`,
      // Only Init and Next use these constants.
      'Ballots = {} Founding = {} Changes = {} ReadIds = {}',
      'VIEW Progress',
      'CONSTRAINT Reaches',
    ].join('\n'),
    options: ['-deadlock', '-workers', '1'],
  });
  assert(
    verdict.holds,
    `TLC has failed:\n${/^(?:Error|\*\*\*)[^]{0,5000}/m.exec(verdict.output)?.[0] ?? verdict.output}`,
  );
  return verdict;
}
