/**
 * Runs stages one after the other. Stages never overlap, because tests miss their deadlines on busy cores.
 */
import { withKubernetes } from '../kubernetes/test-cluster.ts';
import type { Progress } from './progress.ts';
import { unmetRequirements } from '../stages/requirements.ts';
import { runCommand, StageFailure } from '../stages/shell.ts';
import type { Environment, Stage } from '../stages/stage.ts';

export interface Run {
  readonly stages: readonly Stage[];
  readonly stopsAtFailure: boolean;
  readonly environment: Environment;
  readonly progress: Progress;
  readonly haveSourcesChanged: () => boolean;
  readonly interruption: AbortSignal;
}

/** Returns true if all stages have passed. The run ends as soon as the sources have changed. */
export async function runStages(run: Run): Promise<boolean> {
  const { stages, progress } = run;
  // A person should learn of missing programs now, not hours later.
  const needs = new Set(stages.flatMap((stage) => stage.needs ?? []));
  for (const problem of unmetRequirements([...needs])) console.log(problem);
  let hasPassed = true;
  for (const stage of stages) {
    if (run.stopsAtFailure && !hasPassed) return false;
    console.log(`\n=== ${stage.name}`);
    const startMs = performance.now();
    const outcome = await outcomeOf(stage, run);
    // An interrupted stage has neither passed nor failed.
    if (run.interruption.aborted) return false;
    if (run.haveSourcesChanged()) {
      console.log(`The sources changed during the stage "${stage.name}", so its result was discarded.`);
      return false;
    }
    progress.add(stage.name, { seconds: Math.round((performance.now() - startMs) / 1_000), ...outcome });
    hasPassed &&= outcome.failure === undefined;
  }
  return hasPassed;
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
