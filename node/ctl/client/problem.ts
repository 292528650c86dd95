/** Converts an error response into the failure of a command, with an exit code and a hint. */
import { movedEndpoints } from '../../client/routes.ts';
import { parseProblem, type Problem } from '../../lib/admin-api/problem.ts';
import { parseJsonBody } from '../../lib/admin-api/response-body.ts';
import { OLDER_RELEASE } from '../../src/paxos/cluster-version.ts';
import type { Endpoint } from './endpoint.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';

export function problemOf(status: number, body: Buffer): Problem {
  return parseProblem(status, jsonObject(body));
}

/** A replica, or a proxy in front of it, responded with an error status. */
export class Refusal extends CommandFailure {
  readonly status: number;
  readonly detail: string;
  /** Whether the request may succeed after an election or a restart. A standby keeps refusing it. */
  readonly isTransient: boolean;
  /** The HTTP ports of the shard to which the request was redirected. */
  readonly movedTo: readonly Endpoint[];
  /** The ranges of hash slots into which the request must be divided. */
  readonly ranges: readonly string[] | undefined;

  constructor(endpoint: Endpoint, { status, name, detail, members }: Problem) {
    const [exitCode, hint] = exitCodeAndHint(status, members['outcome']);
    // That message has its own advice, and repeating the command would not help.
    const advice = detail.includes(OLDER_RELEASE) ? undefined : (HINTS.get(name) ?? hint);
    super(exitCode, `${endpoint} refused: ${detail}`, advice, { problem: name });
    this.status = status;
    this.detail = detail;
    this.movedTo = movedEndpoints(endpoint, name === 'moved' ? textsOf(members['addresses']) : []);
    this.ranges = name === 'range-required' ? textsOf(members['ranges']) : undefined;
    const isLasting = name === 'not-primary' && members['role'] !== 'giving';
    this.isTransient = (status === 503 || status === 504 || name === 'moved') && !isLasting;
  }
}

function textsOf(value: unknown): string[] {
  return Array.isArray(value) ? value.map(String) : [];
}

export function isRefusal(error: unknown, ...statuses: readonly number[]): error is Refusal {
  return error instanceof Refusal && statuses.includes(error.status);
}

/** The hints for particular problems, which take precedence over those for the status. */
const HINTS: ReadonlyMap<string, string> = new Map([
  ['not-caught-up', 'wait until paxosctl status shows a LAG of 0, then repeat the command'],
  ['change-under-way', 'wait a second and repeat the command'],
  ['transfer-under-way', 'wait a second and repeat the command'],
  [
    'quorum-at-risk',
    'first restart the missing voters, which paxosctl status shows, or add and promote another replica',
  ],
  [
    'removed-before',
    'stop that replica, empty its data directory and restart it: it gets a new id, which you can add',
  ],
  [
    'not-primary',
    'pass the admin ports of the primary cluster with --endpoints; paxosctl status shows the role',
  ],
  ['unknown-id', 'paxosctl status shows the ids of the members'],
  ['compacted', 'read the keys again, then watch from their revision + 1'],
]);

function exitCodeAndHint(status: number, outcome: unknown): [ExitCode, string | undefined] {
  if (outcome === 'unknown' || status === 504) {
    return [
      EXIT.unknown,
      'check the current state before you repeat the command: it may or may not take effect',
    ];
  }
  switch (status) {
    case 401:
      return [
        EXIT.refused,
        'pass the secret with --cluster-secret-file (admin port) or --password-file (keys, or a cluster without a secret)',
      ];
    case 404:
      return [EXIT.refused, undefined];
    case 412:
    case 409:
      return [EXIT.refused, undefined];
    case 421:
      return [EXIT.refused, 'send it to the leader, which paxosctl status shows'];
    case 500:
    case 502:
      // The request may have reached the replica.
      return [EXIT.unknown, undefined];
    case 501:
      return [EXIT.refused, 'use a paxosctl of the same release as the replica'];
    case 503:
      return [
        EXIT.refused,
        'repeat the command in a second; paxosctl status shows whether there is a leader',
      ];
    default:
      return [EXIT.refused, undefined];
  }
}

/** Returns undefined if the body is not a JSON object. */
export function jsonObject(body: Buffer): Record<string, unknown> | undefined {
  const value = parseJsonBody(body);
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : undefined;
}
