/** Checks models with TLC: each must hold, and each of its broken variants must have a counterexample. */
import { brokenModel, configurationOf, type Model, optionsOf, type Variant } from './model.ts';
import { runTlc, type Verdict } from './tlc.ts';

export interface ModelOptions {
  readonly jar: string;
  readonly threads: number;
  /** The seed of the random behaviours. */
  readonly seed: number;
  /** Only the models and variants whose name contains this text are checked. */
  readonly only: string;
  /** Whether only the broken variants are checked. */
  readonly skipsModels: boolean;
  /** Whether the counterexamples of variants are printed. */
  readonly showsCounterexamples: boolean;
}

export function variantName(model: Model, variant: Variant): string {
  return `${model.name}: ${variant.name}`;
}

/** Prints a line for each check, and returns the names of those that have failed. */
export async function checkModels(models: readonly Model[], options: ModelOptions): Promise<string[]> {
  const failed: string[] = [];
  for (const model of models) {
    const isDue = !options.skipsModels && model.name.includes(options.only);
    if (isDue && !(await holds(model, options))) failed.push(model.name);
    for (const variant of model.variants ?? []) {
      const name = variantName(model, variant);
      if (name.includes(options.only) && !(await isRefuted(model, variant, options))) failed.push(name);
    }
  }
  return failed;
}

async function holds(model: Model, options: ModelOptions): Promise<boolean> {
  console.log(`${model.name}: ${model.bounds}`);
  const { verdict, figures } = await check(model, options);
  if (!verdict.holds) {
    console.log(`  FAILED after ${figures}\n${verdict.output}`);
    return false;
  }
  const { random } = model;
  const scope =
    random === undefined
      ? `all behaviours, the longest with ${verdict.depth} states`
      : `${random.behaviours} random behaviours of up to ${random.steps} steps, with seed ${options.seed}`;
  console.log(`  holds in ${scope} (${figures})`);
  return true;
}

async function isRefuted(model: Model, variant: Variant, options: ModelOptions): Promise<boolean> {
  const { verdict, figures } = await check(brokenModel(model, variant), options);
  const { name, violates } = variant;
  if (verdict.violated === violates) {
    console.log(`  broken "${name}" violates ${violates} in ${verdict.depth - 1} steps (${figures})`);
    if (options.showsCounterexamples) console.log(verdict.output);
    return true;
  }
  console.log(`  FAILED: broken "${name}" does not violate ${violates} (${figures})`);
  if (!verdict.holds) console.log(verdict.output);
  return false;
}

async function check(model: Model, options: ModelOptions): Promise<{ verdict: Verdict; figures: string }> {
  const startedAtMs = performance.now();
  const verdict = await runTlc({
    jar: options.jar,
    module: model.module,
    configuration: configurationOf(model),
    options: optionsOf(model, options.threads, options.seed),
  });
  const seconds = Math.round((performance.now() - startedAtMs) / 1000);
  return { verdict, figures: `${verdict.states.toLocaleString('en-US')} states, ${seconds} s` };
}
