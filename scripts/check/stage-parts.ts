/** The commands and requirements that the stages of the release check share. */
import type { Requirement } from '../stages/requirements.ts';
import type { Stage } from '../stages/stage.ts';

export const TEST = 'npm test -- --fail-on-skip';
export const LANGUAGES: readonly Requirement[] = ['go', 'java', 'python', 'sidekiq'];
export const KUBERNETES: readonly Requirement[] = ['helm', 'kubectl', 'kubernetes'];

/** Runs long suites or parts of them. They may skip tests on purpose, as the suite of Lua does. */
export function long(...paths: readonly string[]): string {
  return `npm test -- ${paths.map((each) => `test/${each}`).join(' ')}`;
}

/** Runs some files of `test/programs`. */
export function programs(...names: readonly string[]): string {
  return long(...names.map((name) => `programs/${name}.test.ts`));
}

/** Runs a simulation from the seed of the check. */
export function simulate(seeds: number | string, ...options: readonly string[]): string {
  return ['npm run simulate --', ...options, `--quiet --first-seed $PAXOSKV_TEST_SEED --seeds ${seeds}`].join(
    ' ',
  );
}

/** Runs the folder of `test/` that has the name of the stage. */
export function area(name: string, ...needs: readonly Requirement[]): Stage {
  return { name, commands: [`${TEST} test/${name}/`], needs };
}
