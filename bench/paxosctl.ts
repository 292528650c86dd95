/** Runs the `paxosctl` of this checkout. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';

export const PAXOSCTL: string = path.join(import.meta.dirname, '../node/bin/paxosctl.mjs');

/** Shows its warnings, and throws if it fails. */
export async function paxosctl(...args: readonly string[]): Promise<void> {
  const { stderr } = await promisify(execFile)(process.execPath, [PAXOSCTL, ...args]);
  for (const line of stderr.split('\n')) if (line.startsWith('warning: ')) console.error(line);
}
