/** Generates the tables of `docs/reference/limits.md` from the constants that the replica enforces. */
import { BODY_BYTES_MAX } from '../../node/src/servers/http/transport/body.ts';
import { LARGE_REQUESTS, TIMEOUTS, BODIES_BYTES_MAX } from '../../node/src/flow/memory/limits.ts';
import { CALLS_WAITING_BYTES_MAX } from '../../node/src/servers/http/request-queue.ts';
import { CONNECTIONS_MAX, HEADER_BYTES_MAX } from '../../node/src/servers/http/transport/listener.ts';
import { PAGE_KEYS_MAX } from '../../node/src/servers/http/keys/listing.ts';
import { UNANSWERED_MAX, WAITING_MAX } from '../../node/src/servers/http/transport/request-scheduler.ts';
import * as data from '../../node/src/kv/limits.ts';
import { UNREAD_PUSHES_BYTES_MAX } from '../../node/src/pubsub/limits.ts';
import { STALL_MS_MAX } from '../../node/src/flow/limits.ts';
import {
  LEADERLESS_GRACE_MS,
  QUORUM_LOSS_TIMEOUT_MS,
  START_GRACE_MS,
} from '../../node/src/replica/limits.ts';
import { ARGUMENTS_MAX, BULK_BYTES_MAX, REQUEST_BYTES_MAX } from '../../node/src/replica/request-limits.ts';
import * as redis from '../../node/src/servers/resp/limits.ts';
import { IN_FLIGHT_MS_MAX } from '../../node/src/process/shutdown.ts';
import type { Draft, GeneratedFile } from './draft.ts';
import { withGeneratedParts } from './generated-parts.ts';

type Row = readonly [what: string, limit: string, remark: string];

const WORK_AND_MEMORY: readonly Row[] = [
  [
    'work (`CONFIG SET work-budget`)',
    `${count(data.WORK_BUDGET_DEFAULT)} steps`,
    '2,000,000 simple calls in a script, 1,000,000 commands in a transaction, or a `SUNIONSTORE` of 4,000,000 short members',
  ],
  [
    'memory (see below)',
    '[what is free](memory.md#the-account)',
    'with 512Mi, 200 MiB beside little data, and about 50 MiB beside a full store',
  ],
];

const REDIS_CLIENTS: readonly Row[] = [
  ['a value or other argument', bytes(BULK_BYTES_MAX), '`ERR … is too large: …`'],
  [
    'a string built by `APPEND`, `SETRANGE`, `SETBIT` or `BITFIELD`',
    bytes(data.EXTENDED_STRING_BYTES_MAX),
    '`ERR string exceeds maximum allowed size`',
  ],
  ['a new key', bytes(data.CREATED_KEY_BYTES_MAX), '`ERR the key is too long: …`'],
  ['a request or transaction', bytes(REQUEST_BYTES_MAX), '`ERR … is too large: …`'],
  ['arguments per request (Redis 7 allows 2^31 − 1)', count(ARGUMENTS_MAX), '`ERR … is too large: …`'],
  [
    'commands per transaction',
    count(data.TRANSACTION_COMMANDS_MAX),
    '`ERR the transaction has too many commands: …`',
  ],
  [
    'keys per command or transaction, or keys that one connection watches',
    count(data.COMMAND_KEYS_MAX),
    '`ERR too many keys: …`',
  ],
  [
    'a page of `SCAN`, `HSCAN`, `SSCAN` or `ZSCAN`',
    `${count(data.SCAN_KEYS_MAX)} keys, or ${bytes(data.LIST_BYTES_MAX)}`,
    'The scan continues at the next cursor.',
  ],
  [
    'a glob pattern',
    `${bytes(data.PATTERN_BYTES_MAX)}, and ${count(data.MATCH_STEPS_MAX)} steps to match one key`,
    '`ERR`',
  ],
  [
    'the product of the string lengths in `LCS`',
    count(data.COMPARED_PAIRS_MAX),
    '`ERR Insufficient memory, …`',
  ],
  ['connections per port', count(redis.CLIENTS_MAX), '`ERR max number of clients reached`'],
  [
    'requests in flight per connection',
    `${count(redis.OUTSTANDING_REQUESTS_MAX)}, or ${bytes(redis.OUTSTANDING_BYTES_MAX)}`,
    'Further requests wait in the socket.',
  ],
  [
    'requests larger than 1 MiB that are being received or executed',
    `${count(LARGE_REQUESTS.countMax)}, each received within ${time(TIMEOUTS.largeRequest.limitMs)}`,
    'Further large requests wait, and only then is a slower sender disconnected.',
  ],
  [
    'unread replies per client',
    `half of client memory, left unread for ${time(TIMEOUTS.unreadReplies.limitMs)}`,
    'The client is [disconnected](#slow-readers).',
  ],
  [
    'unread [pub/sub messages](../develop/pubsub.md#limits) and [invalidations](../develop/client-side-caching.md#limits) per client',
    bytes(UNREAD_PUSHES_BYTES_MAX),
    'The client is disconnected.',
  ],
];

const HTTP_CLIENTS: readonly Row[] = [
  ['a key', bytes(data.CREATED_KEY_BYTES_MAX), '414'],
  ['a value', bytes(BULK_BYTES_MAX), '413'],
  ['a JSON body (see below for a second limit)', bytes(BULK_BYTES_MAX), '413'],
  ['a form', bytes(BODY_BYTES_MAX), '413'],
  [
    'the request line and headers ([long keys](http.md#long-keys-post-v1query) go into a body)',
    bytes(HEADER_BYTES_MAX),
    '431',
  ],
  ['keys per page of a key listing', count(PAGE_KEYS_MAX), '400'],
  ['time to send each MiB of a body', time(TIMEOUTS.bodyPart.limitMs), 'The connection is closed.'],
  [
    'time to read a response, or each part of a streamed response',
    time(TIMEOUTS.unreadResponse.limitMs),
    'The connection is closed.',
  ],
  ['connections per port', count(CONNECTIONS_MAX), '503, and the connection is closed.'],
  [
    'total size of the bodies being received (lower on a replica with little memory)',
    bytes(BODIES_BYTES_MAX),
    'A large body (over 64 KiB) waits until there is room. A small or compressed body that does not fit gets 503.',
  ],
  ['total size of the small bodies in queued requests', bytes(CALLS_WAITING_BYTES_MAX), '503'],
  ['requests in flight per connection', count(UNANSWERED_MAX), 'Further requests wait in the socket.'],
  [
    'requests waiting to be processed, on all connections together',
    count(WAITING_MAX),
    'The connection whose request exceeds the limit is closed.',
  ],
];

const ALL_CLIENTS: readonly Row[] = [
  [
    'time without a leader (applies to requests that the replica has not yet sent to a leader)',
    time(LEADERLESS_GRACE_MS),
    '[`CLUSTERDOWN`](commands.md#errors) (HTTP 503)',
  ],
  [
    'time without a quorum or [progress](#timeouts)',
    time(STALL_MS_MAX),
    '[`CLUSTERDOWN` or `UNKNOWNOUTCOME`](commands.md#errors) (HTTP 503 or 504)',
  ],
  [
    'time to finish requests during shutdown ([longer if a replica is busy](../operate/restarts.md#the-steps-of-a-shutdown))',
    time(IN_FLIGHT_MS_MAX),
    '`UNKNOWNOUTCOME` (HTTP 504)',
  ],
  [
    'time that a connection or a blocking command [waits for a quorum](../concepts/guarantees.md#without-a-quorum) (`--quorum-loss-timeout`)',
    time(QUORUM_LOSS_TIMEOUT_MS),
    'The connection is closed.',
  ],
  [
    'time that Redis requests wait for a replica that has just started and makes no progress',
    time(START_GRACE_MS),
    '[`CLUSTERDOWN`](commands.md#errors)',
  ],
];

export function limitsPage(draft: Draft): GeneratedFile {
  const tables = {
    work: tableOf('in practice', WORK_AND_MEMORY),
    redis: tableOf('when exceeded', REDIS_CLIENTS),
    http: tableOf('when exceeded', HTTP_CLIENTS),
    all: tableOf('when exceeded', ALL_CLIENTS),
  };
  return draft.updated('docs/reference/limits.md', (page) => withGeneratedParts(page, tables));
}

function tableOf(remarkHeading: string, rows: readonly Row[]): string {
  const lines: readonly Row[] = [['what', 'limit', remarkHeading], ['---', '---', '---'], ...rows];
  return lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function count(value: number): string {
  return value.toLocaleString('en');
}

function bytes(value: number): string {
  const mebibytes = value / 1024 ** 2;
  return mebibytes < 1 ? `${value / 1024} KiB` : `${mebibytes} MiB`;
}

function time(ms: number): string {
  return ms < 60_000 ? `${ms / 1_000} s` : `${ms / 60_000} min`;
}
