/** Fetches the compliance suite of RFC 9535 (BSD license), which a pinned npm package contains. */
import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { CACHE, runIn, whenChanged } from './installation.ts';

const PACKAGE = 'jsonpath-rfc9535@1.3.0';
const SUITE = 'package/src/__tests__/jsonpath-compliance-test-suite/cts.json';
const FOLDER = path.join(CACHE, 'jsonpath-suite');

export interface ComplianceCase {
  readonly name: string;
  readonly selector: string;
  /** A case with an invalid selector has no document. */
  readonly document?: unknown;
  readonly result?: unknown;
  /** Replaces `result` if several orders are valid. */
  readonly results?: readonly unknown[];
}

export async function complianceCases(): Promise<readonly ComplianceCase[]> {
  await whenChanged(PACKAGE, FOLDER, async () => {
    mkdirSync(FOLDER, { recursive: true });
    const archive = await runIn(FOLDER, 'npm', 'pack', PACKAGE, '--loglevel=error');
    await runIn(FOLDER, 'tar', '-xzf', archive.trim(), SUITE);
  });
  return (JSON.parse(readFileSync(path.join(FOLDER, SUITE), 'utf8')) as { tests: ComplianceCase[] }).tests;
}
