/**
 * `paxosctl load`: sends random reads and writes for some seconds, then checks that no acknowledged write is
 * lost. Each client writes its own keys with ascending numbers, so that it knows the possible values.
 */
import { randomBytes, randomInt } from 'node:crypto';
import { createHistogram, type Histogram } from 'node:perf_hooks';
import { setTimeout as pause } from 'node:timers/promises';
import { counted } from '../../lib/counted.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { clientEndpoints } from '../client/client-endpoint.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { LoadClient, type LoadOutcome } from '../load/load-client.ts';
import { Progress } from '../../lib/cli/progress.ts';

/** The pause after a rejected request. Without a leader, requests are rejected immediately. */
const REFUSED_PAUSE_MS = 50;
/** The number of attempts to read each key in the final check. */
const CHECK_ATTEMPTS = 100;
const NS_PER_MS = 1e6;

/** A key that only one client writes. */
interface Register {
  readonly key: string;
  /** The last number that was acknowledged and the last that was sent, or 0 if there is none. */
  acknowledged: number;
  sent: number;
}

class Run {
  /** Latencies in nanoseconds. */
  readonly reads = createHistogram();
  readonly writes = createHistogram();
  readonly errors = new Map<string, number>();
  readonly registers: Register[] = [];
  /** Messages about acknowledged writes that a read did not return. */
  readonly lost: string[] = [];

  count(outcome: LoadOutcome): void {
    if (outcome.kind === 'ok') return;
    const name = `${outcome.kind === 'notDone' ? 'not done' : 'unknown'}: ${outcome.reason}`;
    this.errors.set(name, (this.errors.get(name) ?? 0) + 1);
  }
}

export const LOAD: Command = {
  name: 'load',
  operands: [],
  summary: 'Send random reads and writes, then check that no acknowledged write is lost',
  notes:
    'Uses keys with the prefix "paxosctl-load:" and deletes them at the end. Exits with 1 if a write is ' +
    'lost, or with 5 if it cannot read all keys back.',
  options: [
    { name: 'for', value: 'TIME', help: 'duration', fallback: '10s' },
    {
      name: 'clients',
      value: 'N',
      help: 'number of connections, each with one request at a time',
      fallback: '16',
    },
    { name: 'door', value: 'PROTOCOL', help: 'resp or http', fallback: 'resp' },
    { name: 'reads', value: 'PERCENT', help: 'percentage of requests that are reads', fallback: '50' },
    { name: 'keys', value: 'N', help: 'keys per client', fallback: '16' },
    { name: 'value-bytes', value: 'N', help: 'size of a value', fallback: '256' },
    { name: 'keep', help: 'do not delete the keys' },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, connections, output, signal } = invocation;
    const protocol = line.text('door');
    if (protocol !== 'resp' && protocol !== 'http')
      throw new InvalidInput('--door', protocol, 'must be resp or http');
    const endpoints = await clientEndpoints(connections);
    const clients = Array.from(
      { length: line.integer('clients', 1, 1_000) },
      (_, index) =>
        new LoadClient(
          protocol,
          connections,
          endpoints[index % endpoints.length] as (typeof endpoints)[number],
        ),
    );
    const run = new Run();
    const forMs = line.durationMs('for') ?? 0;
    const startedMs = performance.now();
    const options = {
      run,
      readShare: line.integer('reads', 0, 100) / 100,
      keys: line.integer('keys', 1, 10_000),
      valueBytes: line.integer('value-bytes', 1, 1024 * 1024),
      prefix: `paxosctl-load:${randomBytes(4).toString('hex')}`,
      isOver: () => signal.aborted || performance.now() - startedMs >= forMs,
    };
    const progress = new Progress(output.streams, 'load');
    const drawing = setInterval(() => {
      const passedMs = performance.now() - startedMs;
      progress.show(passedMs / forMs, `${run.reads.count + run.writes.count} requests`);
    }, 200);
    await Promise.all(clients.map((client, index) => drive(client, index, options)));
    clearInterval(drawing);
    progress.end();
    const seconds = (performance.now() - startedMs) / 1_000;
    const unread = await check(clients, run, line.has('keep'));
    for (const client of clients) client.close();
    report(invocation, run, seconds, unread);
    if (run.lost.length > 0) return EXIT.no;
    return unread > 0 ? EXIT.unknown : EXIT.ok;
  },
};

async function drive(
  client: LoadClient,
  index: number,
  options: {
    readonly run: Run;
    readonly readShare: number;
    readonly keys: number;
    readonly valueBytes: number;
    readonly prefix: string;
    isOver(): boolean;
  },
): Promise<void> {
  const { run, readShare, keys, valueBytes, prefix } = options;
  const registers = Array.from({ length: keys }, (_, key) => ({
    key: `${prefix}:${index}:${key}`,
    acknowledged: 0,
    sent: 0,
  }));
  run.registers.push(...registers);
  while (!options.isOver()) {
    const register = registers[randomInt(keys)] as Register;
    const startedNs = process.hrtime.bigint();
    const isRead = Math.random() < readShare;
    const outcome = isRead ? await client.get(register.key) : await write(client, register, valueBytes);
    run.count(outcome);
    if (outcome.kind === 'ok') {
      (isRead ? run.reads : run.writes).record(process.hrtime.bigint() - startedNs);
      if (isRead) judge(run, register, outcome.value);
    } else await pause(REFUSED_PAUSE_MS);
  }
}

async function write(client: LoadClient, register: Register, valueBytes: number): Promise<LoadOutcome> {
  register.sent += 1;
  const number = register.sent;
  const outcome = await client.set(register.key, String(number).padEnd(valueBytes, '.'));
  if (outcome.kind === 'ok') register.acknowledged = number;
  return outcome;
}

/** A client must read the last acknowledged value of its key, or a later one whose outcome is unknown. */
function judge(run: Run, register: Register, value: string | undefined): void {
  const found = value === undefined ? 0 : Number.parseInt(value, 10);
  if (found >= register.acknowledged && found <= register.sent) return;
  run.lost.push(
    `${register.key}: write ${register.acknowledged} was acknowledged, but the key has ${found === 0 ? 'no value' : `write ${found}`}`,
  );
}

/** Reads all written keys; returns how many could not be read. */
async function check(clients: readonly LoadClient[], run: Run, keep: boolean): Promise<number> {
  let unread = 0;
  const written = run.registers.filter(({ sent }) => sent > 0);
  await Promise.all(
    clients.map(async (client, index) => {
      for (let place = index; place < written.length; place += clients.length) {
        const register = written[place] as Register;
        let outcome = await client.get(register.key);
        for (let attempt = 1; attempt < CHECK_ATTEMPTS && outcome.kind !== 'ok'; attempt += 1) {
          await pause(REFUSED_PAUSE_MS);
          outcome = await client.get(register.key);
        }
        if (outcome.kind === 'ok') judge(run, register, outcome.value);
        else unread += 1;
        if (!keep) run.count(await client.del(register.key));
      }
    }),
  );
  return unread;
}

function report({ output }: Invocation, run: Run, seconds: number, unread: number): void {
  const summary = (latencies: Histogram) => ({
    requests: latencies.count,
    perSecond: Math.round(latencies.count / seconds),
    p50Ms: rounded(latencies.percentile(50) / NS_PER_MS),
    p90Ms: rounded(latencies.percentile(90) / NS_PER_MS),
    p99Ms: rounded(latencies.percentile(99) / NS_PER_MS),
    maxMs: rounded(latencies.max / NS_PER_MS),
  });
  const [reads, writes] = [summary(run.reads), summary(run.writes)];
  const errors = Object.fromEntries(run.errors);
  const checked = run.registers.filter(({ sent }) => sent > 0).length - unread;
  if (output.json) {
    output.value({
      seconds: rounded(seconds),
      reads,
      writes,
      errors,
      checkedKeys: checked,
      unreadKeys: unread,
      lost: run.lost,
    });
    return;
  }
  output.rows(
    [
      { what: 'reads', ...reads },
      { what: 'writes', ...writes },
    ],
    [
      { field: 'what', heading: '' },
      { field: 'requests', align: 'right' },
      { field: 'perSecond', heading: 'PER SECOND', align: 'right' },
      { field: 'p50Ms', heading: 'P50 ms', align: 'right' },
      { field: 'p90Ms', heading: 'P90 ms', align: 'right' },
      { field: 'p99Ms', heading: 'P99 ms', align: 'right' },
      { field: 'maxMs', heading: 'MAX ms', align: 'right' },
    ],
  );
  const errorTexts = [...run.errors].map(([name, count]) => `${name}: ${count}`);
  output.print(`errors: ${errorTexts.length === 0 ? 'none' : errorTexts.join('; ')}\n`);
  const lostText = run.lost.length === 0 ? 'no acknowledged write is lost' : `LOST: ${run.lost.join('; ')}`;
  const unreadText = unread === 0 ? '' : `; ${counted(unread, 'key')} could not be read`;
  output.print(`${counted(checked, 'key')} read back: ${lostText}${unreadText}\n`);
}

function rounded(milliseconds: number): number {
  return Math.round(milliseconds * 100) / 100;
}
