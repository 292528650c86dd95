/** The tables and the chart that are generated from the recorded run of the benchmarks. */
import { readFileSync } from 'node:fs';
import { performanceChart, performanceParts, readmeParts } from '../../bench/manual/figures.ts';
import { RECORDED_FILE, type RecordedRun } from '../../bench/manual/recorded-run.ts';
import type { Draft, GeneratedFile } from './draft.ts';
import { withGeneratedParts } from './generated-parts.ts';

export function benchmarkDocuments(draft: Draft): GeneratedFile[] {
  const run = JSON.parse(readFileSync(RECORDED_FILE, 'utf8')) as RecordedRun;
  return [
    draft.updated('README.md', (page) => withGeneratedParts(page, readmeParts(run))),
    draft.updated('docs/reference/performance.md', (page) => withGeneratedParts(page, performanceParts(run))),
    { path: 'docs/reference/performance.svg', text: performanceChart(run) },
  ];
}
