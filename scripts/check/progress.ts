/** The state of a run, which is saved after each stage so that the run can continue later. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export interface StageResult {
  readonly seconds: number;
  /** The commit that was tested. */
  readonly revision: string;
  /** Absent if the stage passed. */
  readonly failure?: string;
}

export interface Progress {
  readonly seed: number;
  /** The names of the selected stages, in order. */
  readonly stages: readonly string[];
  readonly results: Readonly<Record<string, StageResult>>;
}

export function hasPassed({ results }: Progress, stage: string): boolean {
  return results[stage] !== undefined && results[stage].failure === undefined;
}

export function loadProgress(file: string): Progress | undefined {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Progress) : undefined;
}

export function saveProgress(file: string, progress: Progress): void {
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, JSON.stringify(progress));
  renameSync(`${file}.new`, file);
}

/** One line for each stage. A stage that ran on another commit than `revision` says so. */
export function summaryOf({ stages, results }: Progress, revision: string): string {
  const lines = stages.map((name) => {
    const result = results[name];
    if (result === undefined) return row('-', name, 'not run');
    const notes = [
      result.revision === revision ? [] : `(at ${result.revision})`,
      result.failure ?? [],
    ].flat();
    return [row(result.failure === undefined ? '✔' : '✖', name, duration(result.seconds)), ...notes].join(
      '  ',
    );
  });
  const seconds = Object.values(results).reduce((sum, result) => sum + result.seconds, 0);
  return [...lines, row(' ', 'total', duration(seconds))].join('\n');
}

function row(mark: string, name: string, time: string): string {
  return `${mark} ${name.padEnd(14)}${time.padStart(13)}`;
}

function duration(seconds: number): string {
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}
