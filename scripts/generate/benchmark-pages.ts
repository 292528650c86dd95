/** The tables and the chart that are generated from the recorded run of the benchmarks. */
import { performanceChart, performanceParts, readmeParts } from '../../bench/manual/figures.ts';
import { readRecordedRun } from '../../bench/manual/recorded-run.ts';
import type { Draft, GeneratedFile } from './draft.ts';
import { withGeneratedParts } from './generated-parts.ts';

export function benchmarkDocuments(draft: Draft): GeneratedFile[] {
  const run = readRecordedRun();
  return [
    draft.updated('README.md', (page) => withGeneratedParts(page, readmeParts(run))),
    draft.updated('docs/reference/performance.md', (page) => withGeneratedParts(page, performanceParts(run))),
    { path: 'docs/reference/performance.svg', text: performanceChart(run) },
  ];
}
