/** Validates steps before they enter the log, because the applier trusts their fields. */
import {
  PROBLEM_CAUSES,
  type ReplicationProblem,
  type SubmittedStep,
  type Term,
} from '../../lib/admin-api/replication.ts';
import { parseClusterId, recordOf } from '../../lib/admin-api/request-fields.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { SHARDS_MAX } from '../../lib/sharding/layout.ts';
import { ALL_SLOTS, type KnownShard, type SlotRange } from '../../lib/sharding/ownership.ts';
import { VERSION } from '../paxos/cluster-version.ts';
import { decodeReceipt } from './receipt.ts';
import { entriesOf } from './runs.ts';
import { decodeStep } from './step-command.ts';

/** The log has six bytes for slots and times. */
export const NUMBER_MAX = 2 ** 48 - 1;
/** Texts are part of every snapshot and status. This leaves room for an error from each endpoint. */
const TEXT_CHARACTERS_MAX = 8_192;
/** The maximum number of members in a configuration. */
const ENDPOINTS_MAX = 64;
/** An endpoint consists of a scheme, a DNS name and a port. Lists of them are separated by commas. */
const ENDPOINT = /^[!-+\--~]{1,300}$/;

type Parser<Value> = (value: unknown, field: string) => Value;
type StepParsers = {
  readonly [Step in SubmittedStep as Step['step']]: {
    readonly [Field in Exclude<keyof Step, 'step'>]-?: Parser<Step[Field]>;
  };
};

const STEPS: StepParsers = {
  open: { number: positive, to: parseClusterId, endpoints, clockMs: optionalTime },
  abort: { number: positive, reason: text },
  give: { number: positive, to: parseClusterId, withoutTtls: optionalFlag, clockMs: optionalTime },
  take: { number: positive, primaryTimeMs: optionalTime },
  decline: { number: positive },
  drop: { number: positive, to: parseClusterId, receipt },
  reclaim: { number: positive, to: parseClusterId, reason: text },
  promote: { term },
  fence: { lineage: parseClusterId, promotions: positive, completeThroughMs: optionalTime },
  report: { term, problem },
  enlist: { standby: parseClusterId },
  dismiss: { standby: parseClusterId },
  enable: { endpoints },
  disable: {},
  split: { number: positive, shard: shardNumber, firstSlot: hashSlot, endpoints },
  sweep: {},
  fenceShard: { number: positive },
  learn: { shards: knownShards },
  join: { lineage: parseClusterId, slots: slotRange, shards: knownShards },
};

const STEP_NAMES = Object.keys(STEPS) as readonly (keyof StepParsers)[];
export const STEP_FIELDS: readonly string[] = [
  'cluster',
  'step',
  ...new Set(Object.values(STEPS).flatMap((parsers) => Object.keys(parsers))),
];

/** `{"cluster": "32 digits", "step": "take", "number": 1}`. Throws `InvalidInput`. */
export function parseStep(record: Readonly<Record<string, unknown>>): {
  readonly cluster: string;
  readonly step: SubmittedStep;
} {
  const { cluster, step, ...given } = record;
  const name = oneOf(step, 'step', STEP_NAMES);
  const parsers: Readonly<Record<string, Parser<unknown>>> = STEPS[name];
  recordOf(given, `the step ${name}`, [...Object.keys(parsers), 'cluster', 'step']);
  const fields = Object.entries(parsers).map(([field, parse]) => [field, parse(given[field], field)]);
  return {
    cluster: parseClusterId(cluster, 'cluster'),
    step: { step: name, ...Object.fromEntries(fields) } as SubmittedStep,
  };
}

/**
 * Validates a step in the log of a primary, which a standby is about to replay. Throws `InvalidInput` or
 * `Corruption`.
 */
export function checkLoggedStep(args: readonly string[]): void {
  let step: ReturnType<typeof decodeStep>;
  try {
    step = decodeStep(args);
  } catch (cause) {
    throw new InvalidInput('a logged step', args[0], 'must be a JSON object', { cause });
  }
  // A late run may follow `take` in the log of the new primary. It is decoded before it is refused.
  if (step.step === 'follow') entriesOf(step, VERSION);
  else parseStep(recordOf(step, 'a logged step', STEP_FIELDS));
}

function receipt(value: unknown, field: string): string {
  if (typeof value === 'string' && decodeReceipt(value) !== undefined) return value;
  throw new InvalidInput(field, value, 'must be the receipt that the status of the new primary shows');
}

function integer(value: unknown, field: string, min: number, max = NUMBER_MAX): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max) return value;
  throw new InvalidInput(field, value, `must be an integer from ${min} to ${max}`);
}

function positive(value: unknown, field: string): number {
  return integer(value, field, 1);
}

function optionalTime(value: unknown, field: string): number | undefined {
  return value === undefined ? undefined : integer(value, field, 0);
}

function optionalFlag(value: unknown, field: string): boolean | undefined {
  if (value === undefined || typeof value === 'boolean') return value;
  throw new InvalidInput(field, value, 'must be true or false');
}

function text(value: unknown, field: string): string {
  if (typeof value === 'string' && value.length <= TEXT_CHARACTERS_MAX) return value;
  throw new InvalidInput(field, value, `must be a string of at most ${TEXT_CHARACTERS_MAX} characters`);
}

function oneOf<Choice extends string>(value: unknown, field: string, choices: readonly Choice[]): Choice {
  const choice = choices.find((each) => each === value);
  if (choice === undefined) throw new InvalidInput(field, value, `must be one of ${choices.join(', ')}`);
  return choice;
}

function endpoints(value: unknown, field: string): readonly string[] {
  if (!Array.isArray(value) || value.length > ENDPOINTS_MAX)
    throw new InvalidInput(field, value, `must be a list of at most ${ENDPOINTS_MAX} addresses`);
  return value.map((each: unknown, index) => {
    if (typeof each === 'string' && ENDPOINT.test(each)) return each;
    throw new InvalidInput(`${field}[${index}]`, each, 'must be one address, such as https://HOST:PORT');
  });
}

function term(value: unknown, field: string): Term {
  const { promotions, handover } = recordOf(value, field, ['promotions', 'handover']);
  return {
    promotions: integer(promotions, `${field}.promotions`, 0),
    handover: integer(handover, `${field}.handover`, 0),
  };
}

function problem(value: unknown, field: string): ReplicationProblem | null {
  if (value === null) return null;
  const { cause, detail } = recordOf(value, field, ['cause', 'detail']);
  return { cause: oneOf(cause, `${field}.cause`, PROBLEM_CAUSES), detail: text(detail, `${field}.detail`) };
}

function shardNumber(value: unknown, field: string): number {
  return integer(value, field, 0, SHARDS_MAX - 1);
}

function hashSlot(value: unknown, field: string): number {
  return integer(value, field, ALL_SLOTS.first, ALL_SLOTS.last);
}

function slotRange(value: unknown, field: string): SlotRange {
  const range = recordOf(value, field, ['first', 'last']);
  const first = hashSlot(range['first'], `${field}.first`);
  return { first, last: integer(range['last'], `${field}.last`, first, ALL_SLOTS.last) };
}

function knownShards(value: unknown, field: string): readonly KnownShard[] {
  if (!Array.isArray(value) || value.length > SHARDS_MAX)
    throw new InvalidInput(field, value, `must be a list of at most ${SHARDS_MAX} shards`);
  const shards = value.map((each: unknown, index) => knownShard(each, `${field}[${index}]`));
  for (const name of ['shard', 'firstSlot'] as const) {
    const numbers = shards.map((each) => each[name]);
    const repeated = numbers.findIndex((number, index) => numbers.indexOf(number) < index);
    if (repeated >= 0)
      throw new InvalidInput(`${field}[${repeated}].${name}`, numbers[repeated], 'must be unique');
  }
  return shards;
}

function knownShard(value: unknown, field: string): KnownShard {
  const {
    shard,
    firstSlot,
    endpoints: addresses,
  } = recordOf(value, field, ['shard', 'firstSlot', 'endpoints']);
  return {
    shard: shardNumber(shard, `${field}.shard`),
    firstSlot: hashSlot(firstSlot, `${field}.firstSlot`),
    endpoints: endpoints(addresses, `${field}.endpoints`),
  };
}
