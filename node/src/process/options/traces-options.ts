/** The settings of tracing, from options and the variables of OpenTelemetry. */
import type { CommandLine, OptionSpec } from '../../../lib/cli/command-line.ts';
import { InvalidInput } from '../../../lib/errors.ts';
import type { Surroundings } from '../../../lib/logging/logging-options.ts';
import type { Sampling } from '../../observe/trace/exported-traces.ts';

export interface TracesChoice {
  /** Receives the spans, as OTLP over HTTP in JSON. */
  readonly url: string;
  readonly sampling: Sampling;
  /** Attributes of this process from the environment; they override ours. */
  readonly attributes: Readonly<Record<string, string>>;
}

/** OTLP appends it to a base endpoint. */
const TRACES_PATH = '/v1/traces';

export const TRACES_SPECS: readonly OptionSpec[] = [
  {
    name: 'traces-endpoint',
    value: 'URL',
    help: 'OTLP collector for traces (default: $OTEL_EXPORTER_OTLP_ENDPOINT, else none)',
  },
  {
    name: 'traces-ratio',
    value: 'SHARE',
    help: 'fraction of requests to trace, 0 to 1 (default: $OTEL_TRACES_SAMPLER, else 0.01)',
  },
];

export interface TracesSettings {
  /** Undefined if tracing is off. */
  readonly traces: TracesChoice | undefined;
  /** A log message about invalid variables. */
  readonly tracesNotice: string | undefined;
}

/** The default sampling ratio. A database has too many requests to trace them all. */
const RATIO = 0.01;

/**
 * The samplers by their names in `OTEL_TRACES_SAMPLER`. An undefined ratio comes from the sampler's argument.
 */
const SAMPLERS: ReadonlyMap<string, { readonly ratio: number | undefined; readonly followsParent: boolean }> =
  new Map([
    ['always_on', { ratio: 1, followsParent: false }],
    ['always_off', { ratio: 0, followsParent: false }],
    ['traceidratio', { ratio: undefined, followsParent: false }],
    ['parentbased_always_on', { ratio: 1, followsParent: true }],
    ['parentbased_always_off', { ratio: 0, followsParent: true }],
    ['parentbased_traceidratio', { ratio: undefined, followsParent: true }],
  ]);

/** The protocol of the exporter, as in `OTEL_EXPORTER_OTLP_PROTOCOL`. */
const PROTOCOL = 'http/json';
/** Most collectors accept JSON at the same endpoint. */
const SIBLING_PROTOCOL = 'http/protobuf';

/**
 * Throws `InvalidInput` for an invalid option. An invalid variable only causes a log message: variables are
 * often set for all programs of a machine or namespace, and must not keep a database from starting.
 */
export function parseTraces(line: CommandLine, { env }: Surroundings): TracesSettings {
  const variables = isSwitchedOff(env) ? {} : env;
  const option = line.text('traces-endpoint');
  const optionRatio = line.text('traces-ratio');
  const given = {
    url: option === undefined ? undefined : endpointOf('--traces-endpoint', option, TRACES_PATH),
    sampling:
      optionRatio === undefined
        ? undefined
        : { ratio: ratioOf('--traces-ratio', optionRatio), followsParent: true },
  };
  const notices: string[] = [];
  /** Returns `otherwise` and adds a notice when `parse` fails. */
  const lenient = <T>(parse: () => T, otherwise: T, consequence: string): T => {
    try {
      return parse();
    } catch (error) {
      if (!(error instanceof InvalidInput)) throw error;
      notices.push(`${consequence}: ${error.message}`);
      return otherwise;
    }
  };
  const settings = (traces: TracesChoice | undefined): TracesSettings => ({
    traces,
    tracesNotice: notices.length === 0 ? undefined : notices.join('; '),
  });

  const url =
    option === undefined ? lenient(() => endpointIn(variables), undefined, 'tracing is off') : given.url;
  if (url === undefined) return settings(undefined);
  const sampling = given.sampling ?? samplingIn(variables, lenient);
  // No request can be traced.
  if (sampling.ratio === 0 && !sampling.followsParent) return settings(undefined);
  if (option === undefined)
    lenient(() => requireProtocol(variables, [PROTOCOL]), undefined, 'spans are sent as JSON anyway');
  const attributes = {
    ...lenient(() => attributesIn(variables), {}, 'the attributes are ignored'),
    ...(isUnset(variables['OTEL_SERVICE_NAME']) ? {} : { 'service.name': variables['OTEL_SERVICE_NAME'] }),
  };
  return settings(Object.freeze({ url, sampling, attributes }));
}

type Lenient = <T>(parse: () => T, otherwise: T, consequence: string) => T;

/** Whether the environment disables tracing, according to the OpenTelemetry specification. */
function isSwitchedOff({ OTEL_SDK_DISABLED, OTEL_TRACES_EXPORTER }: Surroundings['env']): boolean {
  if (OTEL_SDK_DISABLED?.trim().toLowerCase() === 'true') return true;
  if (isUnset(OTEL_TRACES_EXPORTER)) return false;
  return !OTEL_TRACES_EXPORTER.split(',').some((name) => name.trim().toLowerCase() === 'otlp');
}

function endpointIn(env: Surroundings['env']): string | undefined {
  const [name, path] = isUnset(env['OTEL_EXPORTER_OTLP_TRACES_ENDPOINT'])
    ? ['OTEL_EXPORTER_OTLP_ENDPOINT', TRACES_PATH]
    : ['OTEL_EXPORTER_OTLP_TRACES_ENDPOINT', ''];
  const text = env[name];
  if (isUnset(text)) return undefined;
  // A gRPC endpoint does not accept JSON.
  requireProtocol(env, [PROTOCOL, SIBLING_PROTOCOL]);
  return endpointOf(`$${name}`, text, path);
}

function requireProtocol(env: Surroundings['env'], supported: readonly string[]): void {
  const name = isUnset(env['OTEL_EXPORTER_OTLP_TRACES_PROTOCOL'])
    ? 'OTEL_EXPORTER_OTLP_PROTOCOL'
    : 'OTEL_EXPORTER_OTLP_TRACES_PROTOCOL';
  const text = env[name];
  if (isUnset(text) || supported.includes(text.trim().toLowerCase())) return;
  const rule = `must be ${PROTOCOL}, with the HTTP endpoint of the collector (port 4318 by default)`;
  throw new InvalidInput(`$${name}`, text, rule);
}

function samplingIn(env: Surroundings['env'], lenient: Lenient): Sampling {
  const name = env['OTEL_TRACES_SAMPLER'];
  const argument = (otherwise: number): number =>
    lenient(() => ratioIn(env) ?? otherwise, RATIO, `using ${RATIO} instead`);
  const byDefault = (): Sampling => ({ ratio: argument(RATIO), followsParent: true });
  if (isUnset(name)) return byDefault();
  const sampler = SAMPLERS.get(name.trim().toLowerCase());
  if (sampler !== undefined) return { ...sampler, ratio: sampler.ratio ?? argument(1) };
  return lenient(
    () => {
      const rule = `must be one of ${[...SAMPLERS.keys()].join(', ')}`;
      throw new InvalidInput('$OTEL_TRACES_SAMPLER', name, rule);
    },
    { ratio: RATIO, followsParent: true },
    `using parentbased_traceidratio with ${RATIO} instead`,
  );
}

function ratioIn({ OTEL_TRACES_SAMPLER_ARG: text }: Surroundings['env']): number | undefined {
  return isUnset(text) ? undefined : ratioOf('$OTEL_TRACES_SAMPLER_ARG', text);
}

/** Parses `name=value,...`, where names and values are percent-encoded. */
function attributesIn({ OTEL_RESOURCE_ATTRIBUTES: text }: Surroundings['env']): Record<string, string> {
  const field = '$OTEL_RESOURCE_ATTRIBUTES';
  const attributes = (text ?? '')
    .split(',')
    .filter((each) => each.trim() !== '')
    .map((each): [string, string] => {
      const [, name, value] = /^\s*([^=\s]+)\s*=\s*(.*?)\s*$/.exec(each) ?? [];
      if (name === undefined || value === undefined)
        throw new InvalidInput(field, text, 'must be NAME=VALUE,..., with %2C for a comma');
      return [percentDecoded(field, name), percentDecoded(field, value)];
    });
  return Object.fromEntries(attributes);
}

function percentDecoded(field: string, text: string): string {
  try {
    return decodeURIComponent(text);
  } catch (cause) {
    throw new InvalidInput(field, text, 'must have two hexadecimal digits after each %', { cause });
  }
}

/** OpenTelemetry treats an empty variable as unset. */
function isUnset(text: string | undefined): text is undefined | '' {
  return text === undefined || text.trim() === '';
}

function endpointOf(field: string, text: string, path: string): string | undefined {
  if (text === '') return undefined;
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new InvalidInput(field, text, 'must be a URL that begins with http:// or https://');
  // Some people give the whole path instead of the base.
  const base = url.href.replace(/\/+$/, '');
  return path === '' ? url.href : `${base.endsWith(path) ? base.slice(0, -path.length) : base}${path}`;
}

function ratioOf(field: string, text: string): number {
  const ratio = /^\s*(?:\d+\.?\d*|\.\d+)(?:e-?\d+)?\s*$/i.test(text) ? Number(text) : Number.NaN;
  if (!(ratio >= 0 && ratio <= 1)) throw new InvalidInput(field, text, 'must be a number from 0 to 1');
  return ratio;
}
