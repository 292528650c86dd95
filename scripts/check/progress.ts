/** The results and durations of stages, which are kept for each revision and seed. */
import path from 'node:path';
import { readRecord, writeRecord } from '../../node/simulation/explore/record-file.ts';

export interface StageResult {
  readonly seconds: number;
  /** Absent if the stage passed. */
  readonly failure?: string;
}

export interface Selection {
  readonly seed: number;
  /** The names of the selected stages, in order. */
  readonly stages: readonly string[];
}

/** Every attempt at each stage, oldest first. */
type Attempts = Readonly<Record<string, readonly StageResult[]>>;

export function lastSelection(folder: string): Selection | undefined {
  return readRecord(path.join(folder, 'last-run.json')) as Selection | undefined;
}

export function saveSelection(folder: string, selection: Selection): void {
  writeRecord(path.join(folder, 'last-run.json'), selection);
}

/** It knows nothing of other revisions, so a pass cannot be put together from several of them. */
export class Progress {
  readonly #file: string;
  #attempts: Attempts;

  constructor(folder: string, revision: string, seed: number) {
    this.#file = path.join(folder, `${revision}-seed-${seed}.json`);
    this.#attempts = (readRecord(this.#file) as Attempts | undefined) ?? {};
  }

  /** The stages whose last attempt has failed, in whichever run. */
  get failedStages(): string[] {
    return Object.keys(this.#attempts).filter((stage) => !this.hasPassed(stage));
  }

  hasPassed(stage: string): boolean {
    const last = this.#attempts[stage]?.at(-1);
    return last !== undefined && last.failure === undefined;
  }

  add(stage: string, result: StageResult): void {
    this.#attempts = { ...this.#attempts, [stage]: [...(this.#attempts[stage] ?? []), result] };
    writeRecord(this.#file, this.#attempts);
  }

  /** One line for each stage. A stage that passed only when it was repeated says so. */
  summaryOf(stages: readonly string[]): string {
    const seconds = stages.reduce((sum, name) => sum + (this.#attempts[name]?.at(-1)?.seconds ?? 0), 0);
    return [...stages.map((name) => this.#lineOf(name)), row(' ', 'total', duration(seconds))].join('\n');
  }

  #lineOf(stage: string): string {
    const attempts = this.#attempts[stage] ?? [];
    const last = attempts.at(-1);
    if (last === undefined) return row('-', stage, 'not run');
    if (last.failure !== undefined) return `${row('✖', stage, duration(last.seconds))}  ${last.failure}`;
    const failures = attempts.filter(({ failure }) => failure !== undefined).length;
    const note = failures === 0 ? '' : `  (it failed in ${failures} of ${attempts.length} attempts)`;
    return row('✔', stage, duration(last.seconds)) + note;
  }
}

function row(mark: string, name: string, time: string): string {
  return `${mark} ${name.padEnd(22)}${time.padStart(13)}`;
}

function duration(seconds: number): string {
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}
