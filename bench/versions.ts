/** Finds the versions of the measured software. A version that cannot be determined is undefined. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { runTool } from './processes.ts';

export async function programVersion(program: string): Promise<string | undefined> {
  const output = await runTool(program, ['--version']).catch(() => '');
  return /\d+\.\d+\.\d+/.exec(output)?.[0];
}

export async function packageVersion(directory: string): Promise<string | undefined> {
  const text = await readFile(path.join(directory, 'package.json'), 'utf8').catch(() => '{}');
  return (JSON.parse(text) as { version?: string }).version;
}
