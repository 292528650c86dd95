/** `paxosctl watch`: prints changes as they happen. After a lost connection, it continues at another replica without a gap. */
import { setTimeout as pause } from 'node:timers/promises';
import { InvalidInput } from '../../src/errors.ts';
import { percentEncode } from '../../src/http/transport/percent-encoding.ts';
import { type ClientEndpoint, clientEndpoints } from '../client/client-endpoint.ts';
import type { Command, Invocation } from '../cli/command.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { eventsOf } from '../client/event-stream.ts';
import { EXIT, type ExitCode } from '../../src/cli/exit-code.ts';
import { CommandFailure } from '../../src/cli/failure.ts';
import { bytesIn } from '../keys/json-bytes.ts';
import { BASE64, keyOf } from '../keys/key-argument.ts';
import { failureOf, jsonObject, problemOf } from '../client/problem.ts';
import { readBody } from '../../src/admin-api/response-body.ts';

/** Between two attempts to resume. */
const RESUME_MS = 500;
/** Attempts to begin a watch. One that has begun is resumed for ever. */
const BEGINNINGS_MAX = 20;
const REVISION_MAX = 10 ** 15 - 1;
/** A replica sends a heartbeat every 10 to 20 seconds. */
const SILENCE = '25s';

type Ending = { readonly kind: 'lost'; readonly reason: string } | { readonly kind: 'done' };

interface WatcherOptions {
  readonly query: string;
  readonly from: number | undefined;
  readonly limit: number;
  readonly silenceMs: number;
}

class Watcher {
  readonly #invocation: Invocation;
  readonly #query: string;
  readonly #silenceMs: number;
  /** The next revision; undefined: from now on. */
  #from: number | undefined;
  #left: number;
  #hasBegun = false;
  /** Attempts since the last connection that began. */
  #attempts = 0;
  /** Replicas that lack some changes since `#from`, with the first revision from which on they have all. */
  readonly #forgetful = new Map<Endpoint, number>();

  constructor(invocation: Invocation, { query, from, limit, silenceMs }: WatcherOptions) {
    this.#invocation = invocation;
    this.#query = query;
    this.#from = from;
    this.#left = limit;
    this.#silenceMs = silenceMs;
  }

  async run(): Promise<void> {
    const { output, signal } = this.#invocation;
    while (!signal.aborted) {
      const ending = await this.#connection();
      if (ending.kind === 'done' || signal.aborted) return;
      this.#attempts += 1;
      if (!this.#hasBegun && this.#attempts > BEGINNINGS_MAX) {
        throw new CommandFailure(
          EXIT.unreachable,
          `the watch can't begin: ${ending.reason}`,
          'paxosctl status',
        );
      }
      if (this.#attempts === 1)
        output.note(
          `${ending.reason}; resuming from ${this.#from === undefined ? 'now' : `revision ${this.#from}`}`,
        );
      // An aborted pause is the normal end, and the loop's condition sees it.
      await pause(RESUME_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  async #connection(): Promise<Ending> {
    const { connections, signal } = this.#invocation;
    try {
      const http = this.#choose(await clientEndpoints(connections));
      const from = this.#from === undefined ? '' : `&from=${this.#from}`;
      const response = await connections.open('client', http, {
        path: `/v1/watch?${this.#query}${from}`,
        signal,
      });
      const status = response.statusCode ?? 0;
      if (status !== 200) return this.#refused(http, status, await readBody(response));
      response.setTimeout(this.#silenceMs, () => {
        response.destroy(new Error(`${http} has sent no heartbeat for ${this.#silenceMs} ms`));
      });
      for await (const { event, data } of eventsOf(response)) {
        if (this.#take(http, event, data)) continue;
        response.destroy();
        return { kind: 'done' };
      }
      return { kind: 'lost', reason: `${http} ended the watch` };
    } catch (error) {
      if (signal.aborted) return { kind: 'done' };
      if (error instanceof CommandFailure && this.#isFinal(error)) throw error;
      return { kind: 'lost', reason: error instanceof Error ? error.message : String(error) };
    }
  }

  /** Once a watch has begun, only an invalid secret ends it. */
  #isFinal({ exitCode, problem }: CommandFailure): boolean {
    return this.#hasBegun ? problem === 'unauthorized' : exitCode !== EXIT.unreachable;
  }

  /** Takes the replicas in turn, and prefers those that still know all changes. */
  #choose(endpoints: readonly ClientEndpoint[]): Endpoint {
    if (endpoints.every(({ http }) => this.#forgetful.has(http))) this.#leap();
    const knowing = endpoints.filter(({ http }) => !this.#forgetful.has(http));
    return (knowing[this.#attempts % knowing.length] as ClientEndpoint).http;
  }

  /** No reachable replica knows all changes: reports the gap, and continues after it. Throws if the watch has not begun. */
  #leap(): void {
    const next = Math.min(...this.#forgetful.values());
    const from = this.#from ?? next;
    this.#forgetful.clear();
    const gap =
      next > from
        ? `the changes of revisions ${from} to ${next - 1}`
        : `the changes from revision ${from} on`;
    const hint = `read the keys again, then use --from ${next}`;
    if (!this.#hasBegun) throw new CommandFailure(EXIT.refused, `${gap} are no longer available`, hint);
    const { output } = this.#invocation;
    if (output.json) output.row({ revision: next - 1, missedFrom: from, events: [] }, '');
    else output.note(`${gap} may be missing: no replica has them any more. Read the keys again`);
    this.#from = next;
  }

  #refused(http: Endpoint, status: number, body: Buffer): Ending {
    const problem = problemOf(status, body);
    const failure = failureOf(http, problem);
    const { resumeFrom } = problem.members;
    if (status === 410 && typeof resumeFrom === 'number') this.#forgetful.set(http, resumeFrom);
    // These refusals are temporary.
    else if (status !== 503 && status !== 504) throw failure;
    return { kind: 'lost', reason: failure.message };
  }

  /** False after `--limit` changes. */
  #take(http: Endpoint, event: string, data: string): boolean {
    const { output } = this.#invocation;
    const record = jsonObject(Buffer.from(data, 'utf8')) ?? {};
    const revision = Number(record['revision'] ?? 0);
    switch (event) {
      case 'created':
        this.#from = Number(record['from']);
        this.#hasBegun = true;
        this.#attempts = 0;
        this.#forgetful.clear();
        return true;
      case 'bookmark':
        this.#from = revision + 1;
        return true;
      case 'change':
        this.#from = revision + 1;
        output.row(record, changeText(revision, record['events']));
        this.#left -= 1;
        return this.#left > 0;
      case 'ended':
        if (record['code'] === 'compacted') this.#forgetful.set(http, Number(record['resumeFrom']));
        return true;
      default:
        return true;
    }
  }
}

export const WATCH: Command = {
  name: 'watch',
  operands: [{ name: 'KEY' }],
  summary: 'Print the changes of a key, or of all keys with a prefix',
  notes:
    'Runs until Ctrl-C. After a lost connection, continues where it was, at any replica that answers, and warns if it may have missed changes. Prints the type of a collection, not its elements.',
  options: [
    { name: 'prefix', help: 'KEY is a prefix; "" matches every key' },
    { name: 'from', value: 'REVISION', help: 'start with this revision (default: the next one)' },
    { name: 'limit', value: 'N', help: 'exit after N changes' },
    { name: 'prev', help: 'also print the previous values' },
    {
      name: 'silence',
      value: 'TIME',
      help: 'switch to another replica after so long without a heartbeat',
      fallback: SILENCE,
    },
    BASE64,
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { operands, line } = invocation;
    const [key = ''] = operands;
    if (key === '' && !line.has('prefix'))
      throw new InvalidInput('KEY', key, 'must not be empty without --prefix');
    const name = line.has('prefix') ? 'prefix' : 'key';
    const query = `${name}=${percentEncode(keyOf(line, key))}${line.has('prev') ? '&prev=true' : ''}`;
    const from = line.has('from') ? line.integer('from', 1, REVISION_MAX) : undefined;
    const limit = line.has('limit') ? line.integer('limit', 1, REVISION_MAX) : Number.POSITIVE_INFINITY;
    const silenceMs = line.durationMs('silence') ?? 0;
    await new Watcher(invocation, { query, from, limit, silenceMs }).run();
    return EXIT.ok;
  },
};

function changeText(revision: number, events: unknown): string {
  const list = Array.isArray(events) ? (events as Readonly<Record<string, unknown>>[]) : [];
  return list.map((event) => `${revision} ${eventText(event)}`).join('\n');
}

function eventText(event: Readonly<Record<string, unknown>>): string {
  const text = (name: string): string => JSON.stringify(bytesIn(event, name)?.toString('utf8') ?? null);
  const previous = 'previous' in event ? ` (before: ${text('previous')})` : '';
  if (event['type'] === 'clear') return 'clear';
  const { type, valueType } = event;
  if (typeof valueType === 'string') {
    // The elements of a collection are not reported, neither the new nor the previous ones.
    return `${String(type)} ${text('key')} (${valueType})${event['previous'] === null ? '' : previous}`;
  }
  if (type === 'put') return `put ${text('key')} ${text('value')}${previous}`;
  return `${String(type)} ${text('key')}${previous}`;
}
