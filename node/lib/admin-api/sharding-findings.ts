/** The requests that shards refuse, divide or slow down, as each replica lists them for its own clients. */
import { boolean, listOf, number, object, type Parsed, parseResponse, text } from './response-fields.ts';

export const FINDINGS_ROUTE = '/v1/shard/findings';

/** The reason of a finding that counts the indexes of database 0, and no requests. All replicas report it. */
export const SEARCH_INDEX_REASON = 'search-index';

/** A text that does not apply is empty. */
const FINDING = object({
  /** The label of `paxoskv_sharding_refusals_total`, or `SEARCH_INDEX_REASON`. */
  reason: text,
  /** In lower case. It is `*` for all commands that use database 0. */
  command: text,
  /** The SHA-1 of a script, or the name of a function. */
  script: text,
  /** The command inside a script, a transaction or `PXKV.ONCE` that breaks the rule. */
  call: text,
  /** `gateway`, or the port that the client uses: `redis`, `cluster` or `http`. */
  via: text,
  user: text,
  clientName: text,
  library: text,
  host: text,
  remedy: text,
  /** True for the row that sums up the requests for which the table had no room. It names no client. */
  isOverflow: boolean,
  count: number,
  firstAtMs: number,
  lastAtMs: number,
});
export type ShardingFinding = Parsed<typeof FINDING>;

const REPLICA_FINDINGS = object({
  /** When the replica began to count, which is when it started. */
  sinceMs: number,
  findings: listOf(FINDING),
});
export type ReplicaFindings = Parsed<typeof REPLICA_FINDINGS>;

/** @throws {MalformedResponse} */
export function parseReplicaFindings(response: unknown): ReplicaFindings {
  return parseResponse(REPLICA_FINDINGS, response);
}

/** The findings of one replica, or the reason why they are missing. */
export type FindingsAnswer = { readonly replica: string } & (ReplicaFindings | { readonly problem: string });

export interface ClusterFindings {
  /** The refused requests come first, and within each reason the most frequent ones. */
  readonly findings: readonly ShardingFinding[];
  readonly replicas: readonly { readonly replica: string; readonly sinceMs: number }[];
  readonly missing: readonly { readonly replica: string; readonly problem: string }[];
}

export const NO_FINDINGS_ROUTE = 'its release does not list findings';

/** Divided commands and slowed pipelines still run. */
export function isRefused({ reason }: Pick<ShardingFinding, 'reason'>): boolean {
  return reason !== 'divided' && reason !== 'pipeline';
}

/** Adds up equal rows, and leaves out those that were last seen before `notBeforeMs`. */
export function mergeFindings(answers: readonly FindingsAnswer[], notBeforeMs = 0): ClusterFindings {
  const answered = answers.filter((answer) => 'findings' in answer);
  const groups = Map.groupBy(
    answered.flatMap(({ findings }) => findings),
    ({ count: _count, firstAtMs: _first, lastAtMs: _last, ...identity }) => JSON.stringify(identity),
  );
  return {
    findings: Array.from(groups.values(), (group) => group.reduce(sumOf))
      .filter(({ lastAtMs }) => lastAtMs >= notBeforeMs)
      .toSorted(
        (a, b) =>
          Number(isRefused(b)) - Number(isRefused(a)) ||
          a.reason.localeCompare(b.reason) ||
          b.count - a.count,
      ),
    replicas: answered.map(({ replica, sinceMs }) => ({ replica, sinceMs })),
    missing: answers.filter((answer) => 'problem' in answer),
  };
}

function sumOf(one: ShardingFinding, other: ShardingFinding): ShardingFinding {
  return {
    ...one,
    count: one.reason === SEARCH_INDEX_REASON ? Math.max(one.count, other.count) : one.count + other.count,
    firstAtMs: Math.min(one.firstAtMs, other.firstAtMs),
    lastAtMs: Math.max(one.lastAtMs, other.lastAtMs),
  };
}
