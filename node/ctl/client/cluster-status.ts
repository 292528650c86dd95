/** Collects the status of a whole cluster from the given endpoints, and from all members that they name. */
import { newestLeader } from '../../lib/admin-api/leader.ts';
import { type Loading, loadingText, parseLoading } from '../../lib/admin-api/loading.ts';
import { MalformedResponse } from '../../lib/admin-api/response-fields.ts';
import {
  EARLIER_RELEASE_REMEDY,
  EarlierRelease,
  type MemberStatus,
  parseReplicaStatus,
  type ReplicaStatus,
} from '../../lib/admin-api/replica-status.ts';
import { shardOf } from '../../lib/admin-api/shards.ts';
import type { Connections } from './connections.ts';
import { type Endpoint, endpointOf, isSameEndpoint } from './endpoint.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { jsonObject, problemOf, Refusal } from './problem.ts';
import { hostAndPort } from '../../lib/addresses.ts';
import { suggestedCommand } from '../../lib/suggested-command.ts';

export interface Reached {
  readonly endpoint: Endpoint;
  readonly status: ReplicaStatus;
}

export interface Unreached {
  readonly endpoint: Endpoint;
  /** Undefined for an endpoint in `--endpoints` that does not belong to a member. */
  readonly member: MemberStatus | undefined;
  readonly failure: CommandFailure;
  /** True if another replica answers at the member's address, which means that the member's disk is lost. */
  readonly isLost: boolean;
}

export interface Survey {
  /** If the endpoints belong to several shards, these are the replicas of the first one that responds. */
  readonly reached: readonly Reached[];
  /** The statuses by endpoint. A replica may have several endpoints. */
  readonly answers: ReadonlyMap<Endpoint, ReplicaStatus>;
  readonly unreached: readonly Unreached[];
  /** The leader with the highest ballot. A deposed leader may not know yet that it has been deposed. */
  readonly leader: Reached | undefined;
  /** The members according to the replica with the highest chosen slot. */
  readonly members: readonly MemberStatus[];
}

/** The replica has not finished its start, so it counts as unreachable. */
export class StillLoading extends CommandFailure {
  readonly loading: Loading;

  constructor(endpoint: Endpoint, loading: Loading) {
    super(EXIT.unreachable, `${endpoint} is ${loadingText(loading)}`, 'wait until it has started');
    this.loading = loading;
  }
}

/** Throws `CommandFailure` if no replica responds. */
export async function survey(connections: Connections, signal?: AbortSignal): Promise<Survey> {
  return await collect(connections, () => true, signal);
}

/**
 * Like `survey`, for a cluster that may be behind a proxy or a load balancer. The addresses of its members
 * can then mean other machines here, so they are used only if a replica was reached at its own address.
 */
export async function surveyDistant(connections: Connections, signal?: AbortSignal): Promise<Survey> {
  return await collect(connections, isDirect, signal);
}

/** Orders the replicas for a long read. Ready followers come first, because they have less load. */
export function followersFirst(reached: readonly Reached[], leader: Reached | undefined): Reached[] {
  return reached.toSorted(
    (a, b) => Number(b.status.ready) - Number(a.status.ready) || Number(a === leader) - Number(b === leader),
  );
}

function isDirect({ endpoint, status }: Reached): boolean {
  return status.members.some(
    ({ id, addresses }) =>
      id === status.id && isSameEndpoint(endpoint, endpointOf(endpoint, addresses, addresses.adminPort)),
  );
}

async function collect(
  connections: Connections,
  namesOthers: (replica: Reached) => boolean,
  signal: AbortSignal | undefined,
): Promise<Survey> {
  const reached = new Map<string, Reached>();
  const failures = new Map<Endpoint, CommandFailure>();
  const answers = new Map<Endpoint, ReplicaStatus>();
  const asked: Endpoint[] = [];
  const ask = async (endpoint: Endpoint): Promise<void> => {
    try {
      const status = await statusOf(connections, endpoint, signal);
      answers.set(endpoint, status);
      failures.delete(endpoint);
      if (!reached.has(status.id)) reached.set(status.id, { endpoint, status });
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      failures.set(endpoint, error);
    }
  };
  const needsDns = (endpoint: Endpoint): boolean =>
    connections.locate(new URL(endpoint).hostname).serverName === undefined;
  let next: readonly Endpoint[] = connections.endpoints;
  while (next.length > 0) {
    asked.push(...next);
    const lookedUp = next.filter(needsDns);
    await Promise.all(next.map(ask));
    // DNS may be outdated for a member whose address the others have just reported.
    await Promise.all(lookedUp.filter((endpoint) => failures.has(endpoint) && !needsDns(endpoint)).map(ask));
    next = unaskedMembers([...reached.values()].filter(namesOthers), asked);
  }
  if (reached.size === 0) throw noReplicaAnswers(failures);
  const statuses = asked.flatMap((endpoint) => answers.get(endpoint) ?? []);
  return buildSurvey(ofFirstShard([...reached.values()], statuses), answers, failures);
}

/** The ballots of different shards cannot be compared. `statuses` are in the order of the endpoints. */
function ofFirstShard(reached: readonly Reached[], statuses: readonly ReplicaStatus[]): Reached[] {
  const first = statuses.map(({ replication }) => shardOf(replication)).find((shard) => shard !== undefined);
  return reached.filter(({ status }) => (shardOf(status.replication) ?? first) === first);
}

/** Throws `CommandFailure` if the replica does not return a status. */
export async function statusOf(
  connections: Connections,
  endpoint: Endpoint,
  signal?: AbortSignal,
): Promise<ReplicaStatus> {
  const answer = await connections.send('admin', endpoint, {
    path: '/v1/status',
    ...(signal === undefined ? {} : { signal }),
  });
  // The other ports have no such route.
  if ([400, 404, 426].includes(answer.status)) throw noAdminPort(endpoint, `status ${answer.status}`);
  try {
    if (answer.status === 200) return parseReplicaStatus(jsonObject(answer.body));
    const problem = problemOf(answer.status, answer.body);
    const loading = parseLoading(problem.members);
    throw loading === undefined ? new Refusal(endpoint, problem) : new StillLoading(endpoint, loading);
  } catch (error) {
    if (error instanceof EarlierRelease) throw ofEarlierRelease(endpoint, error);
    if (!(error instanceof MalformedResponse)) throw error;
    throw noAdminPort(endpoint, `an invalid status (${error.message})`);
  }
}

export function ofEarlierRelease(endpoint: Endpoint, cause: EarlierRelease): CommandFailure {
  return new CommandFailure(
    EXIT.refused,
    `cannot use ${endpoint}: ${cause.message}`,
    EARLIER_RELEASE_REMEDY,
    { cause },
  );
}

function noAdminPort(endpoint: Endpoint, answer: string): CommandFailure {
  return new CommandFailure(
    EXIT.unreachable,
    `${endpoint} is not an admin port of PaxosKV: /v1/status returned ${answer}`,
    'specify admin ports (9379 and up by default) with --endpoints',
  );
}

function unaskedMembers(reached: readonly Reached[], asked: readonly Endpoint[]): Endpoint[] {
  const known = new Set(reached.map(({ status }) => status.id));
  const endpoints: Endpoint[] = [];
  for (const { endpoint, status } of reached) {
    for (const { id, addresses } of status.members) {
      if (known.has(id)) continue;
      const candidate = endpointOf(endpoint, addresses, addresses.adminPort);
      if (![...asked, ...endpoints].some((other) => isSameEndpoint(other, candidate)))
        endpoints.push(candidate);
    }
  }
  return endpoints;
}

function buildSurvey(
  reached: readonly Reached[],
  answers: ReadonlyMap<Endpoint, ReplicaStatus>,
  failures: ReadonlyMap<Endpoint, CommandFailure>,
): Survey {
  const newest = reached.reduce((best, each) => (each.status.chosen > best.status.chosen ? each : best));
  const { members } = newest.status;
  const unreached = [...failures].map(([endpoint, failure]) => ({
    endpoint,
    failure,
    isLost: false,
    member: members.find(({ addresses }) =>
      isSameEndpoint(endpointOf(endpoint, addresses, addresses.adminPort), endpoint),
    ),
  }));
  return {
    reached,
    answers,
    // An endpoint that fails may be an alias of a member that responded.
    unreached: [
      ...unreached.filter(
        ({ member }) => member === undefined || !reached.some(({ status }) => status.id === member.id),
      ),
      ...lostMembers(newest, reached, answers),
    ],
    leader: newestLeader(reached, ({ status }) => status),
    members,
  };
}

/** Members at whose address a different replica responds. */
function lostMembers(
  { endpoint: like, status: { members } }: Reached,
  reached: readonly Reached[],
  answers: ReadonlyMap<Endpoint, ReplicaStatus>,
): Unreached[] {
  const lost: Unreached[] = [];
  for (const member of members) {
    if (reached.some(({ status }) => status.id === member.id)) continue;
    const endpoint = endpointOf(like, member.addresses, member.addresses.adminPort);
    const answer = [...answers].find(([each]) => isSameEndpoint(each, endpoint))?.[1];
    if (answer === undefined) continue;
    const { host, peerPort } = member.addresses;
    const failure = new CommandFailure(
      EXIT.unreachable,
      `its disk is lost: another replica, ${answer.id}, answers at its address. To replace it: ${memberCommand('add', answer.id, hostAndPort(host, peerPort))}; ` +
        `when that has caught up, ${memberCommand('remove', member.id)} and ${memberCommand('promote', answer.id)}`,
    );
    lost.push({ endpoint, member, failure, isLost: true });
  }
  return lost;
}

function noReplicaAnswers(failures: ReadonlyMap<Endpoint, CommandFailure>): CommandFailure {
  const all = [...failures.values()];
  const [first] = all;
  if (all.length === 1 && first !== undefined) return first;
  const lines = all.map((failure) => failure.message);
  // A refusal is more informative than a replica that does not respond.
  const mostInformative = all.find((failure) => failure.exitCode !== EXIT.unreachable) ?? first;
  return new CommandFailure(
    mostInformative?.exitCode ?? EXIT.unreachable,
    `no replica returned its status:\n  ${lines.join('\n  ')}`,
    mostInformative?.hint,
    mostInformative?.problem === undefined ? {} : { problem: mostInformative.problem },
  );
}

function memberCommand(...words: string[]): string {
  return suggestedCommand(['paxosctl', 'member', ...words]);
}
