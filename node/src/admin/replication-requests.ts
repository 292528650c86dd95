/** Parses and validates the requests of `/v1/replication`. All functions throw `InvalidInput`. */
import {
  type FollowedRun,
  PROBLEM_CAUSES,
  type ReplicationProblem,
  type ReplicationStep,
  type Term,
} from '../../lib/admin-api/replication.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { integerParameter, parseQuery } from '../http/transport/query.ts';
import { parseClusterId, parseRecord, recordOf } from './request-body.ts';

/** The log has six bytes for slots and times. */
const NUMBER_MAX = 2 ** 48 - 1;
/** Texts are part of every snapshot and status. This leaves room for an error from each endpoint. */
const TEXT_CHARACTERS_MAX = 8_192;
/** The maximum number of members in a configuration. */
const ENDPOINTS_MAX = 64;
/** An endpoint consists of a scheme, a DNS name and a port. Lists of them are separated by commas. */
const ENDPOINT = /^[!-+\--~]{1,300}$/;

type Parser<Value> = (value: unknown, field: string) => Value;
type StepParsers = {
  readonly [Step in ReplicationStep as Step['step']]: {
    readonly [Field in Exclude<keyof Step, 'step'>]: Parser<Step[Field]>;
  };
};

const STEPS: StepParsers = {
  open: { number: positive, to: parseClusterId, endpoints },
  abort: { number: positive, reason: text },
  give: { number: positive, to: parseClusterId },
  take: { number: positive },
  decline: { number: positive },
  drop: { number: positive, to: parseClusterId, receipt: text },
  reclaim: { number: positive, to: parseClusterId, reason: text },
  promote: { term },
  fence: { lineage: parseClusterId, promotions: positive },
  report: { term, problem },
};

const STEP_NAMES = Object.keys(STEPS) as readonly (keyof StepParsers)[];
const STEP_FIELDS = [...new Set(Object.values(STEPS).flatMap((parsers) => Object.keys(parsers)))];

/** `{"cluster": "32 digits", "step": "take", "number": 1}` */
export function parseStep(body: Uint8Array): { readonly cluster: string; readonly step: ReplicationStep } {
  const { cluster, step, ...given } = parseRecord(body, ['cluster', 'step', ...STEP_FIELDS]);
  const name = oneOf(step, 'step', STEP_NAMES);
  const parsers: Readonly<Record<string, Parser<unknown>>> = STEPS[name];
  recordOf(given, `the step ${name}`, Object.keys(parsers));
  const fields = Object.entries(parsers).map(([field, parse]) => [field, parse(given[field], field)]);
  return {
    cluster: parseClusterId(cluster, 'cluster'),
    step: { step: name, ...Object.fromEntries(fields) } as ReplicationStep,
  };
}

export function parseRun(
  query: string,
  records: Uint8Array,
): { readonly cluster: string; readonly run: FollowedRun } {
  const values = parseQuery(query, [
    'cluster',
    'primary',
    'through',
    'digest',
    'completeThroughMs',
    'primarySlot',
  ]);
  if (!values.has('through')) throw new InvalidInput('through', undefined, 'must be given');
  const through = integerParameter(values, 'through', 0, NUMBER_MAX, 0);
  const digest = values.get('digest');
  if (digest !== undefined && !/^[0-9a-f]{16}$/.test(digest))
    throw new InvalidInput('digest', digest, 'must be 16 lowercase hexadecimal digits');
  return {
    cluster: parseClusterId(values.get('cluster'), 'cluster'),
    run: {
      primary: parseClusterId(values.get('primary'), 'primary'),
      records,
      through,
      digest,
      completeThroughMs: integerParameter(values, 'completeThroughMs', 0, NUMBER_MAX, 0),
      primarySlot: integerParameter(values, 'primarySlot', 0, NUMBER_MAX, through),
    },
  };
}

function integer(value: unknown, field: string, min: number): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= NUMBER_MAX)
    return value;
  throw new InvalidInput(field, value, `must be an integer from ${min} to ${NUMBER_MAX}`);
}

function positive(value: unknown, field: string): number {
  return integer(value, field, 1);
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
