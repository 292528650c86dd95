/** Reads the recorded run, and writes the documents that are generated from it. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { withGeneratedParts } from '../../scripts/generated-parts.ts';
import { performanceChart, performanceParts, readmeParts } from './figures.ts';
import type { RecordedRun } from './recorded-run.ts';

const ROOT = path.join(import.meta.dirname, '../..');
export const RECORDED_FILE = path.join(ROOT, 'bench/results/recorded.json');
export const REGENERATE_COMMAND = 'RECORD=1 npm test -- bench/manual';

export function readRecordedRun(): RecordedRun {
  return JSON.parse(readFileSync(RECORDED_FILE, 'utf8')) as RecordedRun;
}

/** Maps the absolute path of each document to the content that it should have. */
export function generatedDocuments(run: RecordedRun): Map<string, string> {
  const page = (name: string, parts: Readonly<Record<string, string>>): [string, string] => {
    const file = path.join(ROOT, name);
    return [file, withGeneratedParts(readFileSync(file, 'utf8'), parts)];
  };
  return new Map([
    page('README.md', readmeParts(run)),
    page('docs/reference/performance.md', performanceParts(run)),
    [path.join(ROOT, 'docs/reference/performance.svg'), performanceChart(run)],
  ]);
}

/** Rewrites the documents from the recorded run, and returns their paths. */
export function regenerateDocuments(): string[] {
  const documents = generatedDocuments(readRecordedRun());
  for (const [file, text] of documents) writeFileSync(file, text);
  return [...documents.keys()];
}
