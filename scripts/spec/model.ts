/**
 * A model is a specification with bounds that make it finite. This file turns one into TLC's configuration.
 */

/** Constants with their values in TLA+, such as `{ Replicas: '{1, 2, 3}' }`. */
type Constants = Readonly<Record<string, string>>;
/** Operators of the specification, each with the operator of the model's module that replaces it. */
type Replacements = Readonly<Record<string, string>>;

export interface Model {
  readonly name: string;
  /** A module in `spec/models`. */
  readonly module: string;
  /** The bounds in words, which `npm run spec` prints. */
  readonly bounds: string;
  /** The formula that describes the behaviours. */
  readonly specification: string;
  readonly constants: Constants;
  readonly replacements?: Replacements;
  readonly invariants: readonly string[];
  /** Temporal formulas, such as properties of steps. */
  readonly properties?: readonly string[];
  /** States for which this expression has the same value count as one. */
  readonly view?: string | undefined;
  /** If given, TLC follows this many random behaviours instead of exploring all states. */
  readonly random?: { readonly behaviours: number; readonly steps: number };
  readonly variants?: readonly Variant[];
}

/**
 * The model with one rule broken. Its counterexample shows that the bounds are large enough for that rule.
 */
export interface Variant {
  readonly name: string;
  readonly replacements: Replacements;
  /** One of the model's invariants or properties. The variant is checked against nothing else. */
  readonly violates: string;
}

export function brokenModel(model: Model, { name, replacements, violates }: Variant): Model {
  return {
    ...model,
    name,
    replacements: { ...model.replacements, ...replacements },
    invariants: model.invariants.filter((invariant) => invariant === violates),
    properties: model.properties?.filter((property) => property === violates) ?? [],
  };
}

export function configurationOf(model: Model): string {
  return [
    `SPECIFICATION ${model.specification}`,
    ...Object.entries(model.constants).map(([name, value]) => `CONSTANT ${name} = ${value}`),
    ...Object.entries(model.replacements ?? {}).map(([name, by]) => `CONSTANT ${name} <- ${by}`),
    ...model.invariants.map((name) => `INVARIANT ${name}`),
    ...(model.properties ?? []).map((name) => `PROPERTY ${name}`),
    ...(model.view === undefined ? [] : [`VIEW ${model.view}`]),
    '',
  ].join('\n');
}

/** Every behaviour of a bounded model ends, so a state without a successor is no error. */
export function optionsOf({ random }: Model, workers: number, seed: number): string[] {
  const options = ['-deadlock', '-workers', String(workers)];
  if (random === undefined) return options;
  const behaviours = Math.ceil(random.behaviours / workers);
  return [
    ...options,
    '-simulate',
    `num=${behaviours}`,
    '-depth',
    String(random.steps),
    '-seed',
    String(seed),
  ];
}
