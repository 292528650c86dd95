/** Sends requests that are safe to repeat to whichever replica of a cluster answers them. */
import type { IncomingMessage } from 'node:http';
import type { HttpRequest, HttpResponse } from '../../lib/admin-api/http-client.ts';
import {
  EarlierRelease,
  parseReplicaStatus,
  type ReplicaStatus,
} from '../../lib/admin-api/replica-status.ts';
import { readBody } from '../../lib/admin-api/response-body.ts';
import { MalformedResponse } from '../../lib/admin-api/response-fields.ts';
import { CommandFailure, isExpected, refused, unreachable } from '../../lib/cli/failure.ts';
import type { Connections } from '../client/connections.ts';
import { type Endpoint, endpointOf, isSameEndpoint, without } from '../client/endpoint.ts';
import { jsonObject, problemOf, Refusal } from '../client/problem.ts';
import { renewed } from '../client/renewed-connections.ts';
import { requiresTls, schemeMismatch } from '../client/scheme-mismatch.ts';
import { ofEarlierRelease, type Reached } from '../client/cluster-status.ts';
import { mostInformative } from './cannot-follow.ts';
import { hedged, type Patience } from './hedging.ts';
import { peerFailure, type PeerOption } from './peer-options.ts';

/** Enough for a long poll on a new TLS connection between continents. */
const HEDGE_MS = 1_000;
const NETWORK_HINT = 'check that the cluster is running, and that the network reaches it';

export interface Answer extends HttpResponse {
  readonly endpoint: Endpoint;
  /** Identifies the TCP connection. */
  readonly connection: object;
}

export interface Call<Result> extends HttpRequest, Partial<Patience> {
  readonly signal: AbortSignal;
  /** If this throws, the request goes to the next replica. */
  readonly parse: (answer: Answer) => Result;
}

export interface Answers<Result> {
  readonly results: readonly Result[];
  readonly failures: readonly Error[];
}

/** Throws `CommandFailure` unless the answer is a success that `parse` accepts. */
export function jsonOf<Result>(
  { endpoint, status, body }: Omit<Answer, 'connection'>,
  parse: (json: unknown) => Result,
): Result {
  if (status !== 200) throw new Refusal(endpoint, problemOf(status, body));
  try {
    return parse(jsonObject(body));
  } catch (error) {
    if (error instanceof EarlierRelease) throw ofEarlierRelease(endpoint, error);
    if (!(error instanceof MalformedResponse)) throw error;
    throw refused(`${endpoint} sent an invalid response: ${error.message}`, 'check that it is an admin port');
  }
}

export class ClusterLink {
  readonly #option: PeerOption | undefined;
  #connections: Connections;
  #given: readonly Endpoint[];
  #members: readonly Endpoint[] = [];
  #preferred: Endpoint | undefined;
  #hasFailed = false;

  /** `option` is the option that names the cluster, unless that is `--endpoints`. */
  constructor(connections: Connections, option?: PeerOption) {
    this.#connections = connections;
    this.#option = option;
    this.#given = connections.endpoints;
  }

  get endpoints(): readonly Endpoint[] {
    return [...this.#given, ...without(this.#members, this.#given)];
  }

  /**
   * Adds the addresses that the other cluster has recorded for this one. They are left out if the command
   * line names none of them but others, because the cluster has then moved, or is reached by another route.
   */
  useRecorded(recorded: readonly Endpoint[]): void {
    const named = this.#connections.endpoints;
    const added = without(recorded, named);
    const endpoints = named.length > 0 && added.length === recorded.length ? named : [...named, ...added];
    if (endpoints.join() === this.#given.join()) return;
    this.#given = endpoints;
    this.#members = [];
  }

  /** Reads the credentials again if a request has failed since the last call. */
  renew(connect: () => Connections, warn: (message: string) => void): void {
    if (this.#hasFailed) this.#connections = renewed(this.#connections, connect, warn);
    this.#hasFailed = false;
  }

  close(): void {
    this.#connections.close();
  }

  /** Starts with the replica that answered last. Throws the most informative failure if none answers. */
  async ask<Result>(call: Call<Result>): Promise<Result> {
    const { endpoints } = this;
    if (endpoints.length === 0)
      throw refused('the address of the other cluster is unknown', 'pass --primary or --archive');
    const first = Math.max(0, endpoints.indexOf(this.#preferred ?? ''));
    const { target, result } = await this.#askAny(
      [...endpoints.slice(first), ...endpoints.slice(0, first)],
      call,
    );
    if (target !== endpoints[first]) this.#preferred = target;
    return result;
  }

  async askAll<Result>(call: Call<Result>, endpoints = this.endpoints): Promise<Answers<Result>> {
    const outcomes = await Promise.allSettled(endpoints.map((endpoint) => this.#askAny([endpoint], call)));
    call.signal.throwIfAborted();
    const results: Result[] = [];
    const failures: Error[] = [];
    for (const outcome of outcomes) {
      if (outcome.status === 'fulfilled') results.push(outcome.value.result);
      else if (isExpected(outcome.reason)) failures.push(outcome.reason);
      else throw outcome.reason;
    }
    return { results, failures };
  }

  /**
   * Returns the status of each replica, and directs further requests to one with the given role. It learns
   * the other members only from a replica that it reaches at that replica's own address. Behind a proxy or a
   * load balancer, those addresses belong to another network, and here they may name other servers.
   */
  async discover(role: ReplicaStatus['role'], signal: AbortSignal): Promise<Answers<Reached>> {
    const [given, asked] = [this.#given, this.endpoints];
    const known = await this.statusesAt(asked, signal);
    const members = known.results.flatMap(({ endpoint, status }) => {
      const all = status.members.map(({ addresses }) => endpointOf(endpoint, addresses, addresses.adminPort));
      return all.some((member) => isSameEndpoint(member, endpoint)) ? all : [];
    });
    if (members.length > 0 && given === this.#given) this.#members = [...new Set(members)];
    const learned = await this.statusesAt(without(this.endpoints, asked), signal);
    const results = [...known.results, ...learned.results];
    const suitable = results.filter(({ status }) => status.ready && status.role === role);
    if (!suitable.some(({ endpoint }) => endpoint === this.#preferred))
      this.#preferred = suitable[0]?.endpoint ?? this.#preferred;
    return { results, failures: [...known.failures, ...learned.failures] };
  }

  async statusesAt(endpoints: readonly Endpoint[], signal: AbortSignal): Promise<Answers<Reached>> {
    return await this.askAll({ path: '/v1/status', signal, parse: reachedOf }, endpoints);
  }

  async #askAny<Result>(
    endpoints: readonly Endpoint[],
    call: Call<Result>,
  ): Promise<{ readonly target: Endpoint; readonly result: Result }> {
    const { hedgeMs = HEDGE_MS, silenceMs = this.#connections.timeoutMs } = call;
    const outcome = await hedged(
      endpoints,
      (endpoint, signal, progress) =>
        this.#attempt(endpoint, { ...call, signal, timeoutMs: silenceMs }, progress),
      { hedgeMs, silenceMs },
      call.signal,
    );
    if ('result' in outcome) return outcome;
    this.#hasFailed = true;
    const failure =
      mostInformative(outcome.failures) ??
      unreachable(endpoints.join(), `no data received for ${silenceMs} ms`, NETWORK_HINT);
    throw this.#option !== undefined && failure instanceof CommandFailure
      ? peerFailure(failure, this.#option)
      : failure;
  }

  async #attempt<Result>(endpoint: Endpoint, call: Call<Result>, progress: () => void): Promise<Result> {
    const response = await this.#connections.open('admin', endpoint, call);
    const { statusCode: status = 0, headers, socket } = response;
    try {
      const body = await bodyOf(endpoint, response, status === 200 ? progress : undefined);
      if (requiresTls(endpoint, { status, body })) throw schemeMismatch(endpoint);
      return call.parse({ endpoint, status, headers, body, connection: socket });
    } catch (error) {
      // Behind a load balancer, only a new connection can reach another replica.
      socket.destroy();
      throw error;
    }
  }
}

function reachedOf(answer: Answer): Reached {
  return { endpoint: answer.endpoint, status: jsonOf(answer, parseReplicaStatus) };
}

async function bodyOf(
  endpoint: Endpoint,
  response: IncomingMessage,
  progress: (() => void) | undefined,
): Promise<Buffer> {
  try {
    const body = readBody(response);
    if (progress !== undefined) response.on('data', progress);
    return await body;
  } catch (error) {
    throw unreachable(endpoint, `the response was cut off (${(error as Error).message})`, NETWORK_HINT);
  }
}
