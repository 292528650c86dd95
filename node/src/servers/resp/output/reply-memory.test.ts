/**
 * Every command in the table runs alone, pipelined, in a transaction, in a script and from many clients. What
 * its replies really take in the heap must not exceed what the server accounts for them. Time is virtual, so
 * the load of the machine has no effect. `PAXOSKV_TEST_MEMORY_TABLE=1` prints all measurements.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { THOROUGH } from '../../../../lib/testing/thorough.ts';
import { commandEntry } from '../commands/command-table.ts';
import { OUTSTANDING_REQUESTS_MAX } from '../limits.ts';
import { type Usage, USAGES, type Words } from '../testing/hostile-requests.ts';
import { encoded, MeasuredPort, type Memory } from '../testing/measured-port.ts';
import type { Example } from '../testing/reply-examples.ts';

const KIB = 1024;
/** The accounted memory is an estimate. The faults that matter are off by a multiple. */
const UNDERESTIMATE_MAX = 1.25;
/** The code that V8 compiles or drops between two measurements, and the caches of the store. */
const NOISE_BYTES = 256 * KIB;
/** A request is repeated until it reaches one of these: its work, its bytes on the wire, or a count. */
const REPEATED_WORK = 500;
const REPEATED_BYTES = 64 * KIB;
const SCALARS_MAX = 2;
const READS_MAX = 64;
const WRITES_MAX = 4;
/** The depth of a pipeline of streamed replies. */
const STREAMS = 32;
const CLIENTS_MAX = 8;
/** A garbage collection takes long, so requests with short replies are measured together. */
const BATCH_BYTES = 768 * KIB;
const BATCH_LENGTH_MAX = 96;

/** Calls each request in `ARGV`, which is preceded by its number of words, and keeps all results. */
const CALLER = `local results, at = {}, 1
while at <= #ARGV do
  results[#results + 1] = {redis.pcall(unpack(ARGV, at + 1, at + ARGV[at]))}
  at = at + ARGV[at] + 1
end
redis.log(redis.LOG_WARNING, 'measure')
return results`;
const EXEC: Words = ['EXEC'];
const MEASURE: Words = ['EVAL', "redis.log(redis.LOG_WARNING, 'measure')", '0'];

/** In the order in which they are tested. */
const EFFECTS = ['changes no key', 'changes keys', 'flushes'] as const;

interface Sample extends Example {
  /** Only requests with the same effect are measured together, so that each finds its data. */
  readonly effect: (typeof EFFECTS)[number];
  readonly repetitions: number;
  readonly isScalar: boolean;
  readonly replyBytes: number;
  readonly replyLines: number;
}

const port = new MeasuredPort();

/** Returns undefined if the request fails, other than in the expected way. */
function sampleOf(example: Example): Sample | undefined {
  const { words, preparation, mode, expectedError } = example;
  const workBefore = port.work;
  const reply = port.ask(once(example), mode).slice(preparation.length).join('');
  const work = port.work - workBefore;
  const effect = port.repair() ? 'flushes' : preparation.length > 0 ? 'changes keys' : 'changes no key';
  restoreKeys([example]);
  const hasRun = expectedError === undefined ? /^[^-]/.test(reply) : reply.includes(expectedError);
  if (!hasRun) return undefined;
  const isScalar = /^(?::|\+OK\r)/.test(reply);
  const repetitionsMax = isScalar ? SCALARS_MAX : effect === 'changes no key' ? READS_MAX : WRITES_MAX;
  const wireBytes = reply.length + encoded([words]).length;
  const repetitions = Math.min(
    repetitionsMax,
    Math.ceil(Math.min(REPEATED_BYTES / wireBytes, REPEATED_WORK / work)),
  );
  const replyLines = reply.split('\n').length;
  return { ...example, effect, repetitions, isScalar, replyBytes: reply.length, replyLines };
}

function restoreKeys(examples: readonly Example[]): void {
  for (const { preparation, mode } of examples) if (preparation.length > 0) port.ask(preparation, mode);
}

function samplesOf(usage: Usage): Sample[] {
  const samples: Sample[] = [];
  for (const example of port.examples.of(usage)) {
    const previous = samples.at(-1);
    // The reply is a number or a status on keys of any shape.
    if (previous?.isScalar === true && previous.line === example.line) continue;
    const sample = sampleOf(example);
    if (sample !== undefined) samples.push(sample);
  }
  return THOROUGH ? withOneOfLongValues(samples) : mostTelling(samples);
}

/** A reply of a few long values takes a whole batch, and the longest one of a command shows its faults. */
function withOneOfLongValues(samples: readonly Sample[]): Sample[] {
  const hasLongValues = ({ replyBytes, replyLines }: Sample): boolean =>
    replyBytes > 256 * KIB && replyBytes > KIB * replyLines;
  const [longest] = samples.filter(hasLongValues).toSorted((a, b) => b.replyBytes - a.replyBytes);
  return samples.filter((sample) => sample === longest || !hasLongValues(sample));
}

/** The reply with the most elements, and the short replies, which may be cut from much longer strings. */
function mostTelling(samples: readonly Sample[]): Sample[] {
  const [longest] = samples.toSorted((a, b) => b.replyLines - a.replyLines || b.replyBytes - a.replyBytes);
  const isCut = ({ isScalar, replyBytes }: Sample): boolean =>
    !isScalar && replyBytes > 20 && replyBytes < KIB;
  return samples.filter((sample) => sample === longest || isCut(sample));
}

const SAMPLES = new Map(USAGES.map((usage) => [usage.name.join(' '), samplesOf(usage)]));

function batchesOf(samples: readonly Sample[]): Sample[][] {
  const batches: Sample[][] = [];
  let bytes = Infinity;
  for (const sample of samples) {
    if (bytes >= BATCH_BYTES || batches.at(-1)?.length === BATCH_LENGTH_MAX) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)?.push(sample);
    bytes += sample.repetitions * sample.replyBytes;
  }
  return batches;
}

function once({ preparation, words }: Example): Words[] {
  return [...preparation, words];
}

function repeated(sample: Sample, count = sample.repetitions): Words[] {
  return Array.from({ length: count }, () => once(sample)).flat();
}

function inScript(requests: readonly Words[]): Words {
  return ['EVAL', CALLER, '0', ...requests.flatMap((words) => [String(words.length), ...words])];
}

/** Returns the input of each client. */
type Way = (sample: Sample) => Words[][];

const WAYS: Readonly<Record<string, Way>> = {
  alone: (sample) => [once(sample)],
  pipelined: (sample) => [repeated(sample)],
  'in a transaction': (sample) => [[['MULTI'], ...repeated(sample), EXEC]],
  'in a script': (sample) => [[inScript(repeated(sample))]],
  'from many clients': (sample) =>
    Array.from({ length: Math.min(CLIENTS_MAX, sample.repetitions) }, (_, index) => [
      ['HELLO', index % 2 === 0 ? '2' : '3'],
      ...once(sample),
    ]),
};

function difference(more: Memory, less: Memory): Memory {
  return {
    realBytes: more.realBytes - less.realBytes,
    accountedBytes: more.accountedBytes - less.accountedBytes,
  };
}

type Measurements = [way: string, Memory][];

/**
 * Measures all ways together unless requests wait for memory. Those would run when the clients of another way
 * read, and their memory would be attributed to that way. It would then seem to release less than nothing.
 */
function measureUnread(batch: readonly Sample[]): Measurements {
  const ways = Object.entries(WAYS);
  if (!batch.some(isHuge)) {
    const together = measureWays(batch, ways);
    if (together.every(([, { accountedBytes }]) => accountedBytes >= 0)) return together;
  }
  return ways.flatMap((way) => measureWays(batch, [way]));
}

function isHuge({ replyBytes }: Sample): boolean {
  return replyBytes > 2 * BATCH_BYTES;
}

/** Returns, for each way, the memory that is released when its clients read their replies. */
function measureWays(batch: readonly Sample[], ways: readonly [string, Way][]): Measurements {
  const clients = ways.map(([, inputsOf]) =>
    batch.flatMap((sample) => inputsOf(sample).map((input) => port.connect(encoded(input), sample.mode))),
  );
  port.settle();
  // Some of the streamed replies are then in progress, and the others have not begun.
  const many = clients[ways.findIndex(([way]) => way === 'from many clients')] ?? [];
  for (const [index, client] of many.entries()) if (index % 4 < 2) client.readOneWrite();
  port.settle();
  const released: Measurements = [];
  let before = port.measureTwice();
  for (const [index, [way]] of ways.entries()) {
    for (const client of clients[index] ?? []) client.readAll();
    port.settle();
    const after = port.measure();
    released.push([way, difference(before, after)]);
    before = after;
  }
  port.close(clients.flat());
  restoreKeys(batch);
  return released;
}

/** Returns the memory at the end of a transaction that writes, and at the end of a script. */
function measureRunning(batch: readonly Sample[]): Measurements {
  const ofData = batch.filter(({ words }) => commandEntry(words[0] as string)?.kind === 'data');
  if (ofData.length === 0) return [];
  const requests = ofData.flatMap((sample) => repeated(sample));
  const idle = port.measure();
  const run = (earlier: readonly Words[], last: Words) => {
    const client = port.connect(encoded(earlier));
    port.settle();
    client.send(encoded([last]));
    const running = port.measureInScript(() => port.settle());
    assert.ok(running !== undefined, `${last[0]} has not run to its end: ${textOf(ofData)}`);
    const replyBytes = port.accountedBytes - idle.accountedBytes;
    port.close([client]);
    restoreKeys(ofData);
    return { ...running, ...difference(running, idle), replyBytes };
  };
  const transaction = run([['MULTI'], ...requests, ['DEL', 'absent'], MEASURE], EXEC);
  // The replies of a transaction are accounted for when it has ended.
  transaction.accountedBytes += transaction.changesBytes + transaction.replyBytes;
  // A request for a cursor would end the script.
  const script = run([], inScript(requests.filter((words) => !words.includes('WITHCURSOR'))));
  script.accountedBytes += script.scriptBytes;
  return [
    ['while a transaction runs', transaction],
    ['while a script runs', script],
  ];
}

/** A streamed reply does not begin before the earlier replies have been sent. */
function behindPing(requests: readonly Words[]): Buffer {
  return encoded([['PING'], ...requests]);
}

/** Returns the memory that is released when clients leave whose deep pipelines of streamed replies wait. */
function measureStreams(batch: readonly Sample[]): Measurements {
  const clients = batch.map((sample) => port.connect(behindPing(repeated(sample, STREAMS)), sample.mode));
  port.settle();
  const before = port.measureTwice();
  port.close(clients.splice(0));
  return [['waiting to be streamed', difference(before, port.measure())]];
}

/** Whether the reply is produced only as its client reads it. */
function isStreamed(sample: Sample): boolean {
  if (sample.effect !== 'changes no key' || sample.replyBytes < 16 * KIB) return false;
  const idleBytes = port.accountedBytes;
  const client = port.connect(behindPing(once(sample)), sample.mode);
  port.settle();
  const heldBytes = port.accountedBytes - idleBytes;
  port.close([client]);
  return heldBytes < sample.replyBytes / 4;
}

function textOf(batch: readonly Sample[]): string {
  return batch.map(({ text }) => text).join('; ');
}

function problemsOf(subject: string, measure: () => Measurements): string[] {
  const attempt = (): string[] =>
    measure().flatMap(([way, { realBytes, accountedBytes }]) => {
      const line = `${way}: ${realBytes} bytes, of which ${accountedBytes} are accounted, for ${subject}`;
      if (process.env['PAXOSKV_TEST_MEMORY_TABLE'] === '1') console.log(line);
      return realBytes > UNDERESTIMATE_MAX * accountedBytes + NOISE_BYTES ? [line] : [];
    });
  // A fault shows again, unlike the memory that the first use of some code has taken.
  return attempt().length === 0 ? [] : attempt();
}

test('every command in the table has a request that succeeds', () => {
  const missing = [...SAMPLES].filter(([, samples]) => samples.length === 0).map(([name]) => name);
  assert.deepEqual(missing, [], 'add requests to work-cases.ts or reply-examples.ts');
});

test('replies that wait to be streamed take no more memory than is accounted for them', () => {
  const streamed = [...SAMPLES.values()].flat().filter(isStreamed);
  assert.ok(streamed.some(({ words }) => words[0] === 'HGETALL'));
  const problems = batchesOf(streamed).flatMap((batch) =>
    problemsOf(textOf(batch), () => measureStreams(batch)),
  );
  assert.deepEqual(problems, []);
});

test('an idle connection keeps no memory for the pipeline that it has sent', () => {
  const input = encoded(Array.from({ length: OUTSTANDING_REQUESTS_MAX }, () => ['PING']));
  const problems = problemsOf('PING', () => {
    const clients = Array.from({ length: 50 }, () => port.connect(encoded([['PING']])));
    for (const client of clients) client.readAll();
    port.settle();
    const before = port.measureTwice();
    for (const client of clients) client.send(input);
    port.settle();
    const growth = difference(port.measure(), before);
    port.close(clients);
    return [['idle', growth]];
  });
  assert.deepEqual(problems, []);
});

for (const effect of EFFECTS) {
  test(`the replies of a command that ${effect} take no more memory than is accounted for them`, () => {
    const samples = [...SAMPLES.values()].flat().filter((sample) => sample.effect === effect);
    const problems = batchesOf(samples).flatMap((batch) =>
      problemsOf(textOf(batch), () => [...measureUnread(batch), ...measureRunning(batch)]),
    );
    assert.deepEqual(problems, []);
    assert.deepEqual(port.notices, []);
  });
}
