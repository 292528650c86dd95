/**
 * Compares the JSON commands with the Redis that `PAXOSKV_TEST_REDIS_MODULES` names. Each exception is a
 * difference that `docs/reference/json.md` lists.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import * as fc from '../../node/lib/testing/fast-check.ts';
import {
  document,
  mutated,
  path,
  RUNS,
  utf8,
  value,
} from '../../node/src/kv/json/testing/documents.arbitrary.ts';
import { StoreReplica } from '../../node/src/replica/testing/store-replica.ts';
import { startRedisProgram } from '../../node/src/servers/resp/testing/redis-server.ts';
import { runServer } from '../../node/src/servers/resp/testing/running-server.ts';
import type { Words } from '../testing/families/family.ts';
import { complianceCases } from '../testing/jsonpath-suite.ts';
import { RespConnection, valueOf } from '../testing/resp-connection.ts';

const PROGRAM = process.env['PAXOSKV_TEST_REDIS_MODULES'] ?? '';
const OPTIONS = { skip: PROGRAM === '' && 'PAXOSKV_TEST_REDIS_MODULES does not name a Redis with JSON' };
const CASES = Math.max(5000, RUNS.numRuns);

/** Sends requests to both servers, and returns the two replies to each. */
type AskBoth = (...requests: Words[]) => Promise<Replies[]>;
type Replies = readonly [ours: string, theirs: string];

async function connectToBoth(t: TestContext, protocol = 2): Promise<AskBoth> {
  const ours = await RespConnection.open((await runServer(t, new StoreReplica())).port);
  const theirs = await RespConnection.open(await startRedisProgram(t, PROGRAM));
  const ask: AskBoth = async (...requests) => {
    const [left, right] = await Promise.all([ours.pipeline(requests), theirs.pipeline(requests)]);
    assert.ok(!ours.isClosed && !theirs.isClosed, JSON.stringify(requests));
    return left.map((reply, index) => [reply as string, right[index] as string]);
  };
  await ask(['HELLO', String(protocol)], ['SET', 'text', 'x']);
  return ask;
}

/** Keeps the spelling of numbers, which tells integers from doubles. */
function decoded(reply: string): unknown {
  if (!/^\$\d/.test(reply)) return reply;
  return JSON.parse(
    valueOf(reply) as string,
    (_, each: unknown, context?: { source?: string }) => context?.source ?? each,
  );
}

const PLACEHOLDERS: Readonly<Record<string, fc.Arbitrary<string>>> = {
  key: fc.oneof({ weight: 20, arbitrary: fc.constant('k') }, fc.constantFrom('absent', 'text')),
  another: fc.constantFrom('$', '$.*', '.', 'a', '[0]'),
  value: value.map((each) => JSON.stringify(each)),
  number: fc.constantFrom('0', '2', '3', '2.0', '"a"'),
  index: fc.integer({ min: -5, max: 5 }).map(String),
};

const FORMS = `SET key path value; SET key path value NX; SET key path value XX; MERGE key path value
  MSET key path value other $ value; GET key; GET key path; GET key path another; MGET key key path
  GET key INDENT _ NEWLINE | SPACE ~ path; DEL key path; FORGET key; CLEAR key path; TOGGLE key path
  NUMINCRBY key path number; NUMMULTBY key path number; NUMPOWBY key path number; STRLEN key path
  STRAPPEND key path "\\n"; ARRAPPEND key path value value; ARRINSERT key path index value; ARRPOP key path
  ARRPOP key path index; ARRTRIM key path index index; ARRLEN key path; ARRINDEX key path value
  ARRINDEX key path number index index; OBJLEN key path; OBJKEYS key path; TYPE key path; RESP key path`;

const READS = /^JSON\.(?:M?GET|...LEN|ARRINDEX|OBJKEYS|TYPE|RESP)$/;
/** These writes can move or replace a match that lies inside another match. */
const MOVES_MATCHES = /^JSON\.(?:M?SET|MERGE|ARRINSERT|ARRPOP|ARRTRIM)$/;

function differsOnPurpose(name: string, text: string): boolean {
  // Errors quote only the beginning of a long path.
  if (text.includes('..[?') || text.length > 100) return true;
  if (READS.test(name)) return false;
  const descents = text.split('..').length - 1;
  return descents > (MOVES_MATCHES.test(name) ? 0 : 1);
}

/** Redis cannot write to the members of an object that a filter selects. */
async function filtersObject(ask: AskBoth, text: string): Promise<boolean> {
  for (const { index } of text.matchAll(/\[\?/g)) {
    const [types] = await ask(['JSON.TYPE', 'k', text.slice(0, index)]);
    if (types?.[1].includes('object') === true) return true;
  }
  return false;
}

const form = fc.oneof(
  ...FORMS.split(/[;\n]\s*/).map((each) =>
    fc.tuple(...`JSON.${each}`.split(' ').map((word) => PLACEHOLDERS[word] ?? fc.constant(word))),
  ),
);

/** Most paths that match only the root, or nothing, are rejected. */
const target = fc
  .tuple(document, path, fc.nat(7))
  .filter(([stored, { text, select }, lot]) => lot === 3 || (text !== '$' && select(stored).length > 0));

const documentAndRequest = fc
  .tuple(form, target, fc.boolean())
  .filter(([[name = ''], [, { text }]]) => !differsOnPurpose(name, text))
  .map(([words, [stored, { text }], isLegacy]) => {
    const spelled = isLegacy ? text.slice(1) || '.' : text;
    return [stored, words.map((word) => (word === 'path' ? spelled : word)), text] as const;
  });

function agree([name, ...args]: Words, [ours, theirs]: Replies): boolean {
  if (ours === theirs) return true;
  if (ours.includes('does not contains a number')) return /^\*\d+\r\n(?:_\r\n)*$/.test(theirs);
  if (name !== 'JSON.GET' || args.length !== 3) return false;
  // Redis takes several paths in a random order.
  return ours.startsWith('-ERR Path')
    ? theirs.startsWith('-ERR Path')
    : isDeepStrictEqual(decoded(ours), decoded(theirs));
}

function assertNone(differences: readonly unknown[]): void {
  const shortest = differences
    .map((each) => JSON.stringify(each))
    .toSorted((left, right) => left.length - right.length);
  assert.equal(differences.length, 0, shortest.slice(0, 30).join('\n'));
}

for (const protocol of [2, 3]) {
  test(`random commands have the same replies and effects in RESP${protocol}`, OPTIONS, async (t) => {
    const ask = await connectToBoth(t, protocol);
    const differences = [];
    for (const [stored, words, text] of await fc.sample(documentAndRequest, { numRuns: CASES })) {
      await ask(['DEL', 'absent'], ['JSON.SET', 'k', '$', JSON.stringify(stored)]);
      if (!READS.test(words[0] as string) && (await filtersObject(ask, text))) continue;
      const [reply, after] = (await ask(words, ['JSON.GET', words[1] as string])) as [Replies, Replies];
      // Redis keeps what it has changed before an error.
      const hasSameEffect =
        reply[0].startsWith('-') || isDeepStrictEqual(decoded(after[0]), decoded(after[1]));
      if (!agree(words, reply) || !hasSameEffect) differences.push([stored, words, reply, after]);
    }
    assertNone(differences);
  });
}

test('damaged documents get the same errors', OPTIONS, async (t) => {
  const ask = await connectToBoth(t);
  const differences = [];
  for (const text of await fc.sample(
    mutated(
      document.map((each) => JSON.stringify(each)),
      '"\\,:[]{}0-.e \n',
    ),
    { numRuns: CASES },
  )) {
    const replies = await ask(['JSON.SET', 'k', '$', text], ['JSON.GET', 'k'], ['DEL', 'k']);
    if (replies[0]?.[0].startsWith('-trailing characters') === true) continue;
    if (replies.some(([ours, theirs]) => ours !== theirs)) differences.push([text, replies]);
  }
  assertNone(differences);
});

/** An operand with mixed selectors that has several matches. */
const DIFFERENT_PATHS = new Set(["$[?@[0, 0, 'a']]"]);

test('each path of the compliance suite selects what Redis or the standard selects', OPTIONS, async (t) => {
  const ask = await connectToBoth(t);
  const differences = [];
  for (const { selector, document: stored = [0, 1], result, results = [result] } of await complianceCases()) {
    // An index beyond 64 bits ends some releases of Redis.
    if (/\d{19}/.test(selector) || DIFFERENT_PATHS.has(selector)) continue;
    const replies = await ask(
      ['JSON.SET', 'k', '$', utf8(JSON.stringify(stored))],
      ['JSON.GET', 'k', utf8(selector)],
    );
    const [ours, theirs] = replies[1] as Replies;
    const isStandard = results.some(
      (each) => each !== undefined && utf8(JSON.stringify(each)) === valueOf(ours),
    );
    const areRefused = ours.startsWith('-') && theirs.startsWith('-');
    const isExtension = theirs.startsWith('-') && results[0] === undefined;
    if (ours !== theirs && !isStandard && !areRefused && !isExtension)
      differences.push([selector, stored, ours, theirs.slice(0, 80)]);
  }
  assertNone(differences);
});

test('each server restores the payloads of the other', OPTIONS, async (t) => {
  const ask = await connectToBoth(t);
  for (const text of ['12', utf8('{"é":[1.0,1e16,18446744073709551615]}'), `[${'"abc",'.repeat(90_000)}0]`]) {
    const [, payloads] = await ask(['JSON.SET', 'k', '$', text], ['DUMP', 'k']);
    for (const payload of payloads as Replies) {
      const [, , copies] = await ask(
        ['DEL', 'k'],
        ['RESTORE', 'k', '0', valueOf(payload) as string],
        ['JSON.GET', 'k'],
      );
      assert.deepEqual(copies?.map(valueOf), [text, text]);
    }
  }
});
