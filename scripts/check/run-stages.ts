/**
 * Runs stages one after the other. Stages never overlap, because tests miss their deadlines on busy cores.
 */
import { withKubernetes } from '../kubernetes/test-cluster.ts';
import { hasPassed, type Progress, saveProgress } from './progress.ts';
import { unmetRequirements } from '../stages/requirements.ts';
import { runCommand, StageFailure } from '../stages/shell.ts';
import type { Environment, Stage } from '../stages/stage.ts';

export interface Run {
  readonly stages: readonly Stage[];
  readonly stopsAtFailure: boolean;
  readonly environment: Environment;
  readonly revision: string;
  readonly progressFile: string;
  readonly interruption: AbortSignal;
}

/** Runs the stages that `start` selects, except those that have already passed. */
export async function runStages(run: Run, start: Progress): Promise<Progress> {
  let progress = start;
  saveProgress(run.progressFile, progress);
  const pending = run.stages.filter(({ name }) => start.stages.includes(name) && !hasPassed(start, name));
  // A person should learn of missing programs now, not hours later.
  const needs = new Set(pending.flatMap((stage) => stage.needs ?? []));
  for (const problem of unmetRequirements([...needs])) console.log(problem);
  for (const stage of pending) {
    console.log(`\n=== ${stage.name}`);
    const startMs = performance.now();
    const outcome = await outcomeOf(stage, run);
    const seconds = Math.round((performance.now() - startMs) / 1_000);
    const results = { ...progress.results, [stage.name]: { seconds, revision: run.revision, ...outcome } };
    progress = { ...progress, results };
    saveProgress(run.progressFile, progress);
    if (run.interruption.aborted || (run.stopsAtFailure && outcome.failure !== undefined)) break;
  }
  return progress;
}

async function outcomeOf(stage: Stage, { environment, interruption }: Run): Promise<{ failure?: string }> {
  const unmet = unmetRequirements(stage.needs ?? []);
  if (unmet.length > 0) return { failure: unmet.join(' ') };
  const runCommands = async (more: Environment): Promise<void> => {
    for (const command of stage.commands)
      await runCommand(command, { ...environment, ...more }, interruption);
  };
  try {
    await (stage.images === undefined ? runCommands({}) : withKubernetes(stage, interruption, runCommands));
    return {};
  } catch (error) {
    if (!(error instanceof StageFailure)) throw error;
    return { failure: error.message };
  }
}
