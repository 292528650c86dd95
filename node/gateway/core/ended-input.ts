/**
 * Decides which unanswered requests of a connection must not run once its application has ended its input.
 * TCP cannot tell a close from a half-close, so the application may have given up and retried elsewhere.
 */
import type { Checkpoint } from '../../lib/gateway-protocol/frames.ts';
import { BLOCKING_POPS, RETURNED_POPS } from '../../lib/gateway-protocol/route-table.ts';
import type { KeptInput } from './kept-input.ts';
import { REFUSALS_MAX } from './limits.ts';
import { describeRequest, ENDS_TRANSACTION, type NamedRequest } from './sharding/request-keys.ts';
import { RequestScanner } from './sharding/request-scanner.ts';

export const NOT_EXECUTED =
  '-CLUSTERDOWN the client ended its input while no replica was serving it; this request was not executed and can be retried\r\n';

/** After the end of the input, an `XREAD` that blocks ends its connection without a reply. */
const MAY_END_CONNECTION: ReadonlySet<string> = new Set(['quit', 'xread']);

/**
 * The first request that is forbidden ends the input: one of the `RETURNED_POPS`, or a blocking pop. The last
 * level includes both, and any request that was never sent.
 */
export type Forbidden = 'returnedPops' | 'pops' | 'unsent';

export type Progress = Pick<Checkpoint, 'replayFrom' | 'answered'>;

const BLOCKING_LIST_POPS: ReadonlySet<string> = new Set(['blpop', 'brpop', 'blmpop']);

export class EndedInput {
  readonly #returnedPops: ReadonlySet<string>;
  readonly #forbidden = new Set<Forbidden>();
  /**
   * The number of dropped requests. It is 0 if the first of them was sent, so that its outcome is unknown.
   */
  #refused = 0;

  constructor(protectsAllPops: boolean) {
    this.#returnedPops = protectsAllPops ? RETURNED_POPS : BLOCKING_LIST_POPS;
  }

  /** The replies that follow those to the remaining requests. */
  get refusals(): string {
    return NOT_EXECUTED.repeat(this.#refused);
  }

  /** Whether the input has already been cut for this reason. */
  excludes(forbidden: Forbidden): boolean {
    return this.#forbidden.has(forbidden) || this.#forbidden.has('unsent');
  }

  /**
   * Returns the offset from which the caller must drop the input, or undefined if all requests may run. The
   * input must be kept from `replayFrom` on.
   */
  cut(input: KeptInput, { replayFrom, answered }: Progress, forbidden: Forbidden): number | undefined {
    this.#forbidden.add(forbidden);
    let isQueued = false;
    let mayEndEarlier = false;
    const requests = requestsOf(input, replayFrom);
    for (const { name, isWrapped, start, end } of requests) {
      const wasSent = end <= input.sentEnd;
      const isForbidden =
        (forbidden !== 'returnedPops' && BLOCKING_POPS.has(name)) ||
        (forbidden !== 'pops' && !isWrapped && this.#returnedPops.has(name));
      const isPop = !isQueued && start >= answered && isForbidden;
      if (isPop || (!wasSent && forbidden === 'unsent')) {
        this.#refused =
          wasSent || mayEndEarlier ? 0 : this.#refused + 1 + requests.take(REFUSALS_MAX - 1).toArray().length;
        return start;
      }
      mayEndEarlier ||= start >= answered && MAY_END_CONNECTION.has(name);
      isQueued = name === 'multi' || (isQueued && !ENDS_TRANSACTION.has(name));
    }
    return undefined;
  }
}

/** Leaves out empty lines and malformed input, which execute nothing. */
function* requestsOf(
  input: KeptInput,
  from: number,
): Generator<NamedRequest & { start: number; end: number }> {
  const scanner = new RequestScanner(from);
  for (const bytes of input.from(from)) scanner.add(bytes);
  let head = scanner.next();
  while (head !== undefined) {
    const { start, words } = head;
    head = scanner.next();
    if (words.length > 0) yield { ...describeRequest(words), start, end: head?.start ?? scanner.passed };
  }
}
