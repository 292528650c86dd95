/**
 * `docs/reference/limits.md` has the limits as they are in the sources, and each limit in the sources has its
 * reason beside it.
 */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { BODY_BYTES_MAX } from '../../node/src/servers/http/transport/body.ts';
import { LARGE_REQUESTS, TIMEOUTS, BODIES_BYTES_MAX } from '../../node/src/flow/memory/limits.ts';
import { CALLS_WAITING_BYTES_MAX } from '../../node/src/servers/http/request-queue.ts';
import { KEY_BYTES_MAX } from '../../node/src/servers/http/keys/key.ts';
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

const root = path.join(import.meta.dirname, '../..');

/** For each heading, the limits in its table, from top to bottom. */
const LIMITS: Readonly<Record<string, readonly string[]>> = {
  'Work and memory': [
    `${count(data.WORK_BUDGET_DEFAULT)} steps`,
    'the [memory budget](../operate/memory.md#the-budget) of the smallest replica',
  ],
  'Redis clients': [
    bytes(BULK_BYTES_MAX),
    bytes(data.EXTENDED_STRING_BYTES_MAX),
    bytes(data.CREATED_KEY_BYTES_MAX),
    bytes(REQUEST_BYTES_MAX),
    count(ARGUMENTS_MAX),
    count(data.TRANSACTION_COMMANDS_MAX),
    count(data.COMMAND_KEYS_MAX),
    `${count(data.SCAN_KEYS_MAX)} keys, or ${bytes(data.LIST_BYTES_MAX)}`,
    bytes(data.PATTERN_BYTES_MAX),
    count(data.MATCH_STEPS_MAX),
    count(data.COMPARED_PAIRS_MAX),
    count(redis.CLIENTS_MAX),
    `${count(redis.OUTSTANDING_REQUESTS_MAX)}, or ${bytes(redis.OUTSTANDING_BYTES_MAX)}`,
    `${count(LARGE_REQUESTS.countMax)}, each received within ${time(TIMEOUTS.largeRequest.limitMs)}`,
    `half of client memory, left unread for ${time(TIMEOUTS.unreadReplies.limitMs)}`,
    bytes(UNREAD_PUSHES_BYTES_MAX),
  ],
  'HTTP clients': [
    bytes(KEY_BYTES_MAX),
    bytes(BULK_BYTES_MAX),
    bytes(BULK_BYTES_MAX),
    bytes(BODY_BYTES_MAX),
    bytes(HEADER_BYTES_MAX),
    count(PAGE_KEYS_MAX),
    time(TIMEOUTS.bodyPart.limitMs),
    time(TIMEOUTS.unreadResponse.limitMs),
    count(CONNECTIONS_MAX),
    bytes(BODIES_BYTES_MAX),
    bytes(CALLS_WAITING_BYTES_MAX),
    count(UNANSWERED_MAX),
    count(WAITING_MAX),
  ],
  'All clients': [
    time(LEADERLESS_GRACE_MS),
    time(STALL_MS_MAX),
    time(IN_FLIGHT_MS_MAX),
    time(QUORUM_LOSS_TIMEOUT_MS),
    time(START_GRACE_MS),
  ],
};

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

test('docs/reference/limits.md has the limits of the sources', () => {
  const [, ...sections] = readFileSync(path.join(root, 'docs/reference/limits.md'), 'utf8').split(/^## /m);
  const tables = sections
    .filter((section) => section.includes('\n| what | limit |'))
    .map((section) => {
      const rows = section.split('\n').filter((line) => line.startsWith('| '));
      return [section.split('\n')[0], rows.slice(2).map((row) => row.split(' | ')[1])];
    });
  assert.deepEqual(Object.fromEntries(tables), LIMITS);
});

const FOR_TESTS = /(?:\.test|\.contract|\.fixture|\.arbitrary|-under-test)\.ts$|\/testing\//;
const CONSTANT = /^(?:export )?const \w+(?:: \w+)? = .*;$/;
const LIMIT =
  /^(?:export )?const (\w+(?:_MAX|_MIN|_MS|_BYTES|Max|Min|Ms|Bytes|_SLICE))(?:: \w+)? =\s[\w\s.*+/()-]+;$/gm;
/** These constants are named like limits, but describe byte layouts, protocol words or units. */
const NO_LIMIT =
  /^(?:BALLOT|INITIAL|INT64|MICROSECONDS_PER|NO|PING|SECTOR|ENTRY_FIELDS|\w+_BODY|\w+_HEADER)_(?:BYTES|MAX|MIN|MS)$/;

/** One comment may cover a group of constants. */
function hasComment(text: string, index: number): boolean {
  const lines = text.slice(0, index).split('\n').slice(0, -1);
  return /^(?:\/\*\*.*| )\*\/$|^\/\//.test(lines.findLast((line) => !CONSTANT.test(line)) ?? '');
}

test('every limit in the sources has its reason beside it', () => {
  const files = globSync('node/{src,lib}/**/*.ts', { cwd: root }).filter((file) => !FOR_TESTS.test(file));
  const limits = files.flatMap((file) => {
    const text = readFileSync(path.join(root, file), 'utf8');
    return [...text.matchAll(LIMIT)]
      .filter(([, name = '']) => !NO_LIMIT.test(name))
      .map(({ 1: name, index }) => ({ name: `${file}: ${name}`, explained: hasComment(text, index) }));
  });
  assert.ok(limits.length > 200, `only ${limits.length} limits found`);
  assert.deepEqual(
    limits.filter(({ explained }) => !explained).map(({ name }) => name),
    [],
  );
});
