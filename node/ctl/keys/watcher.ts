/**
 * The failover policy of `paxosctl watch`. Unlike the client library, it discovers the replicas before each
 * attempt, tells the user when it reconnects, and continues after changes that were compacted.
 */
import { streamWithFailover } from '../../client/failover.ts';
import { rangesOf } from '../../client/hash-slots.ts';
import { merge } from '../../client/merge.ts';
import { type ChangeJson, IdleTimeout, WatchStream, type WatchTarget } from '../../client/watch-stream.ts';
import { readBody } from '../../lib/admin-api/response-body.ts';
import type { Invocation } from '../cli/command.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { clientEndpoints } from '../client/client-endpoint.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { problemOf, Refusal } from '../client/problem.ts';

const RETRY_DELAY_MS = 500;
/** This limits only the start of a watch. Once it has started, it is resumed indefinitely. */
const START_RETRIES_MAX = 20;
/** This is more than one transaction can write. */
const EVENT_LENGTH_MAX = 64 * 1024 * 1024;

export interface WatcherOptions {
  readonly database: number;
  readonly from: number | undefined;
  readonly slots: string | undefined;
  readonly previous: boolean;
  readonly idleTimeoutMs: number;
}

export class Watcher {
  readonly #invocation: Invocation;
  readonly #stream: WatchStream;
  readonly #target: WatchTarget;
  readonly #options: WatcherOptions;
  /** The replicas of the shard to which the watch was redirected, except for those that have failed since. */
  #movedTo: readonly Endpoint[] = [];
  #hasStarted = false;
  /** The number of failures since a replica last accepted the watch. */
  #failures = 0;
  /** The replicas that no longer have the next change, each with the revision at which it can resume. */
  readonly #compacted = new Map<Endpoint, number>();

  constructor(invocation: Invocation, target: WatchTarget, options: WatcherOptions) {
    const { signal } = invocation;
    this.#invocation = invocation;
    this.#target = target;
    this.#options = options;
    this.#stream = new WatchStream(target, { ...options, eventLengthMax: EVENT_LENGTH_MAX, signal });
  }

  /** Yields changes until the user interrupts. Throws `CommandFailure`. */
  async *changes(): AsyncGenerator<ChangeJson> {
    const { signal } = this.#invocation;
    try {
      yield* streamWithFailover(
        { select: () => this.#select(), onFailure: (error) => this.#onFailure(error), signal },
        (endpoint) => this.#changesAt(endpoint),
      );
    } catch (error) {
      if (signal.aborted) return;
      const ranges = rangesOf(error);
      if (ranges === undefined) throw error;
      yield* this.#changesOfRanges(ranges);
    }
  }

  /** Continues a prefix watch with one watcher for each shard. */
  async *#changesOfRanges(ranges: readonly string[]): AsyncGenerator<ChangeJson> {
    const { from } = this.#stream;
    if (!this.#hasStarted && from !== undefined && this.#options.slots === undefined && ranges.length > 1) {
      throw new CommandFailure(
        EXIT.refused,
        `--from ${from} is ambiguous, because each shard counts its own revisions`,
        `add --slots with one of ${ranges.join(', ')}`,
      );
    }
    const ended = new AbortController();
    const sources = ranges.map((slots) => {
      const signal = AbortSignal.any([this.#invocation.signal, ended.signal]);
      const watcher = new Watcher({ ...this.#invocation, signal }, this.#target, {
        ...this.#options,
        from,
        slots,
      });
      watcher.#hasStarted = this.#hasStarted;
      return watcher.changes();
    });
    try {
      yield* merge(sources);
    } finally {
      ended.abort();
    }
  }

  /** Takes the replicas in turn, except for those that no longer have the next change. */
  async #select(): Promise<Endpoint> {
    const { connections, signal } = this.#invocation;
    signal.throwIfAborted();
    const endpoints =
      this.#movedTo.length > 0 ? this.#movedTo : (await clientEndpoints(connections)).map(({ http }) => http);
    if (endpoints.every((http) => this.#compacted.has(http))) this.#skipGap();
    const candidates = endpoints.filter((http) => !this.#compacted.has(http));
    return candidates[this.#failures % candidates.length] as Endpoint;
  }

  #onFailure(error: unknown): number {
    const { output, signal } = this.#invocation;
    if (error instanceof Refusal && error.movedTo.length > 0) {
      const isFirst = this.#movedTo.length === 0;
      this.#movedTo = error.movedTo;
      return isFirst ? 0 : RETRY_DELAY_MS;
    }
    if (signal.aborted || (error instanceof CommandFailure && this.#isFatal(error))) throw error;
    const reason = error instanceof Error ? error.message : String(error);
    this.#failures += 1;
    if (!this.#hasStarted && this.#failures > START_RETRIES_MAX)
      throw new CommandFailure(EXIT.unreachable, `cannot start the watch: ${reason}`, 'paxosctl status');
    const { from } = this.#stream;
    if (this.#failures === 1)
      output.note(`${reason}; resuming from ${from === undefined ? 'now' : `revision ${from}`}`);
    return RETRY_DELAY_MS;
  }

  /** Once a watch has started, only a rejected secret ends it, or a split that divides it. */
  #isFatal({ exitCode, problem }: CommandFailure): boolean {
    return this.#hasStarted
      ? problem === 'unauthorized' || problem === 'range-required'
      : exitCode !== EXIT.unreachable;
  }

  async *#changesAt(endpoint: Endpoint): AsyncGenerator<ChangeJson> {
    const { slots } = this.#options;
    try {
      const messages = this.#stream.connect((path, signal) => this.#open(endpoint, path, signal));
      for await (const { event, data } of messages) {
        if (event === 'change') yield slots === undefined ? data : { ...data, slots };
        else if (event === 'created') {
          this.#hasStarted = true;
          this.#failures = 0;
          this.#compacted.clear();
        } else if (event === 'ended' && data.code === 'compacted')
          this.#compacted.set(endpoint, data.resumeFrom);
      }
    } catch (error) {
      if (!(error instanceof Refusal) && !this.#compacted.has(endpoint))
        this.#movedTo = this.#movedTo.filter((each) => each !== endpoint);
      throw error instanceof IdleTimeout ? new Error(`${endpoint} has sent ${error.message}`) : error;
    }
    throw new Error(`${endpoint} ended the watch`);
  }

  async #open(endpoint: Endpoint, path: string, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
    const response = await this.#invocation.connections.open('client', endpoint, { path, signal });
    if (response.statusCode === 200) return response;
    const problem = problemOf(response.statusCode ?? 0, await readBody(response));
    const refusal = new Refusal(endpoint, problem);
    const { resumeFrom } = problem.members;
    if (problem.status === 410 && typeof resumeFrom === 'number') this.#compacted.set(endpoint, resumeFrom);
    else if (!refusal.isTransient || refusal.movedTo.length > 0) throw refusal;
    // Another attempt may succeed, so this must not be a failure of the command.
    throw new Error(refusal.message);
  }

  /** Reports and skips the changes that no reachable replica has. Throws if the watch has not started. */
  #skipGap(): void {
    const next = Math.min(...this.#compacted.values());
    const from = this.#stream.from ?? next;
    this.#compacted.clear();
    const gap =
      next > from
        ? `the changes of revisions ${from} to ${next - 1}`
        : `the changes from revision ${from} on`;
    const hint = `read the keys again, then use --from ${next}`;
    if (!this.#hasStarted) throw new CommandFailure(EXIT.refused, `${gap} are no longer available`, hint);
    const { output } = this.#invocation;
    if (output.json) output.row({ revision: next - 1, missedFrom: from, events: [] }, '');
    else output.note(`${gap} may be missing: no replica has them any more. Read the keys again`);
    this.#stream.from = next;
  }
}
