import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CommandLine } from '../../../lib/cli/command-line.ts';
import { parseTraces, TRACES_SPECS } from './traces-options.ts';

/** Requests that are part of a trace follow its sampling decision. */
function choice(url: string, ratio: number) {
  return { url, sampling: { ratio, followsParent: true }, attributes: {} };
}

function tracesOf(env: Readonly<Record<string, string>>, ...argv: readonly string[]) {
  const { traces, tracesNotice } = parseTraces(new CommandLine(TRACES_SPECS, argv), { env, stdout: {} });
  return { traces, notice: tracesNotice };
}

function tracesIn(env: Readonly<Record<string, string>>, ...argv: readonly string[]) {
  const { traces, notice } = tracesOf(env, ...argv);
  assert.equal(notice, undefined);
  return traces;
}

test("parseTraces() sends traces only where an option or OpenTelemetry's variables say", () => {
  assert.equal(tracesIn({ OTEL_TRACES_SAMPLER_ARG: '1' }), undefined);
  const url = 'http://c:4318/v1/traces';
  assert.deepEqual(tracesIn({}, '--traces-endpoint=http://c:4318', '--traces-ratio=0.5'), choice(url, 0.5));
  assert.equal(tracesIn({}, `--traces-endpoint=${url}`)?.url, url, 'the whole path is one as well');
  const base = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://c:4318/' };
  assert.deepEqual(tracesIn(base), choice(url, 0.01));
  const own = { ...base, OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'https://t/x', OTEL_TRACES_SAMPLER_ARG: '1' };
  assert.deepEqual(tracesIn(own), choice('https://t/x', 1));
  assert.throws(
    () => tracesIn({}, '--traces-endpoint=c:4318'),
    /^InvalidInput: --traces-endpoint must be a URL/,
  );
  assert.throws(
    () => tracesIn({}, '--traces-ratio=2'),
    /^InvalidInput: --traces-ratio must be a number from 0 to 1/,
  );
  assert.throws(
    () => tracesIn({ OTEL_SDK_DISABLED: 'true' }, '--traces-ratio='),
    /^InvalidInput: --traces-ratio must be/,
  );
});

test("OpenTelemetry's variables can switch traces off, and then none of the others is looked at", () => {
  const senseless = { OTEL_EXPORTER_OTLP_ENDPOINT: 'c', OTEL_TRACES_SAMPLER_ARG: 'often' };
  const sensible = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://c:4318', OTEL_TRACES_SAMPLER_ARG: '1' };
  for (const off of [
    { OTEL_SDK_DISABLED: 'true' },
    { OTEL_SDK_DISABLED: 'True' },
    { OTEL_TRACES_EXPORTER: 'none' },
    { OTEL_TRACES_EXPORTER: 'console,zipkin' },
  ]) {
    assert.equal(tracesIn({ ...senseless, ...off }), undefined);
    assert.equal(tracesIn({ ...sensible, ...off }), undefined);
    assert.deepEqual(
      tracesIn({ ...sensible, ...off }, '--traces-endpoint=http://d:1'),
      choice('http://d:1/v1/traces', 0.01),
    );
  }
  const on = { OTEL_SDK_DISABLED: 'false', OTEL_TRACES_EXPORTER: 'console, otlp' };
  assert.equal(tracesIn({ ...sensible, ...on })?.sampling.ratio, 1);
});

test('an invalid variable is reported, and the replica starts', () => {
  const url = 'http://c:4318/v1/traces';
  const { traces, notice } = tracesOf({
    OTEL_EXPORTER_OTLP_ENDPOINT: 'c:4317',
    OTEL_TRACES_SAMPLER_ARG: 'x',
  });
  assert.equal(traces, undefined);
  assert.match(notice ?? '', /^tracing is off: \$OTEL_EXPORTER_OTLP_ENDPOINT must be .*: it is "c:4317"$/);
  const own = { OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'c', OTEL_EXPORTER_OTLP_ENDPOINT: 'http://c:4318' };
  assert.equal(tracesOf(own).traces, undefined, 'they go nowhere else');
  const ratio = {
    OTEL_EXPORTER_OTLP_ENDPOINT: 'http://c:4318',
    OTEL_TRACES_SAMPLER_ARG: 'pollingIntervalMs=5',
  };
  assert.deepEqual(tracesOf(ratio), {
    traces: choice(url, 0.01),
    notice:
      'using 0.01 instead: $OTEL_TRACES_SAMPLER_ARG must be a number from 0 to 1: it is "pollingIntervalMs=5"',
  });
  assert.deepEqual(tracesIn({ ...ratio, OTEL_TRACES_SAMPLER_ARG: '' }), choice(url, 0.01));
  assert.deepEqual(tracesIn(ratio, '--traces-ratio=0.5'), choice(url, 0.5));
  assert.deepEqual(
    tracesIn({ OTEL_EXPORTER_OTLP_ENDPOINT: 'c' }, '--traces-endpoint=http://c:4318'),
    choice(url, 0.01),
  );
});

const ENDPOINT = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://c:4318' };

test("OpenTelemetry's samplers decide which requests are traced, unless an option does", () => {
  const cases: [string, string, number, boolean][] = [
    ['always_on', '', 1, false],
    ['traceidratio', '0.25', 0.25, false],
    ['traceidratio', '', 1, false],
    ['parentbased_always_on', '0.5', 1, true],
    ['parentbased_always_off', '', 0, true],
    ['parentbased_traceidratio', '0.25', 0.25, true],
    [' Always_On ', '', 1, false],
  ];
  for (const [OTEL_TRACES_SAMPLER, OTEL_TRACES_SAMPLER_ARG, ratio, followsParent] of cases) {
    const env = { ...ENDPOINT, OTEL_TRACES_SAMPLER, OTEL_TRACES_SAMPLER_ARG };
    assert.deepEqual(tracesIn(env)?.sampling, { ratio, followsParent }, OTEL_TRACES_SAMPLER);
    assert.deepEqual(tracesIn(env, '--traces-ratio=0.5')?.sampling, { ratio: 0.5, followsParent: true });
  }
  assert.equal(tracesIn({ ...ENDPOINT, OTEL_TRACES_SAMPLER: 'always_off' }), undefined);
  const { traces, notice } = tracesOf({ ...ENDPOINT, OTEL_TRACES_SAMPLER: 'jaeger_remote' });
  assert.deepEqual(traces?.sampling, { ratio: 0.01, followsParent: true });
  assert.match(notice ?? '', /\$OTEL_TRACES_SAMPLER must be one of always_on, .*: it is "jaeger_remote"$/);
});

test("what OpenTelemetry's variables say of the service goes with every span, its own name first", () => {
  const attributes = {
    OTEL_RESOURCE_ATTRIBUTES: 'service.name=a, deployment.environment.name = x%2Cy%3D%20z, query=a=b',
  };
  assert.deepEqual(tracesIn({ ...ENDPOINT, ...attributes })?.attributes, {
    'service.name': 'a',
    'deployment.environment.name': 'x,y= z',
    query: 'a=b',
  });
  const named = { ...ENDPOINT, ...attributes, OTEL_SERVICE_NAME: 'orders' };
  assert.equal(tracesIn(named)?.attributes['service.name'], 'orders');
  for (const [text, rule] of [
    ['a=b,c', /must be NAME=VALUE,\.\.\./],
    ['a=%zz', /must have two hexadecimal digits after each %/],
  ] as const) {
    const { traces, notice } = tracesOf({ ...named, OTEL_RESOURCE_ATTRIBUTES: text });
    assert.deepEqual(traces?.attributes, { 'service.name': 'orders' });
    assert.match(notice ?? '', rule);
  }
});

test('an unsupported protocol is reported, and a gRPC collector gets no data', () => {
  assert.ok(tracesIn({ ...ENDPOINT, OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json' }));
  const protobuf = tracesOf({ ...ENDPOINT, OTEL_EXPORTER_OTLP_PROTOCOL: 'http/protobuf' });
  assert.ok(protobuf.traces);
  assert.match(
    protobuf.notice ?? '',
    /^spans are sent as JSON anyway: \$OTEL_EXPORTER_OTLP_PROTOCOL must be http\/json/,
  );
  const grpc = { ...ENDPOINT, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' };
  const { traces, notice } = tracesOf(grpc);
  assert.equal(traces, undefined);
  assert.match(
    notice ?? '',
    /^tracing is off: .* the HTTP endpoint of the collector \(port 4318 by default\): it is "grpc"$/,
  );
  assert.ok(
    tracesIn({ ...grpc, OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'http/json' }),
    'that of traces counts first',
  );
  assert.ok(tracesIn(grpc, '--traces-endpoint=http://c:4318'), 'an option says where HTTP is spoken');
});
