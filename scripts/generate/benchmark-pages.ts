/** Reads the recorded run, and writes the documents that are generated from it. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { Draft, type GeneratedFile, ROOT } from './draft.ts';
import { withGeneratedParts } from './generated-parts.ts';
import { performanceChart, performanceParts, readmeParts } from '../../bench/manual/figures.ts';
import type { RecordedRun } from '../../bench/manual/recorded-run.ts';

export const RECORDED_FILE = path.join(ROOT, 'bench/results/recorded.json');

export function readRecordedRun(): RecordedRun {
  return JSON.parse(readFileSync(RECORDED_FILE, 'utf8')) as RecordedRun;
}

export function benchmarkDocuments(draft: Draft): GeneratedFile[] {
  const run = readRecordedRun();
  return [
    draft.updated('README.md', (page) => withGeneratedParts(page, readmeParts(run))),
    draft.updated('docs/reference/performance.md', (page) => withGeneratedParts(page, performanceParts(run))),
    { path: 'docs/reference/performance.svg', text: performanceChart(run) },
  ];
}

/** Rewrites the documents from the recorded run, and returns those that changed. */
export function regenerateDocuments(): string[] {
  const draft = new Draft();
  draft.add(benchmarkDocuments(draft));
  const stale = draft.staleFiles();
  draft.write(stale);
  return stale;
}
