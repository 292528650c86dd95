/**
 * The two promises to everybody who uses a release: programs written against it keep working, and the data that it stored opens whole. What each
 * release offered and stored stands in a folder of its name; `testing/record.ts` made it.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { readRecords } from '../../node/ctl/offline/log-records.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { type Answers, answersOf } from './testing/answers.ts';
import { type Content, contentOf } from './testing/content.ts';
import { MENDED } from './testing/mended.ts';
import { type Names, namesOf } from './testing/names.ts';
import { unpackDirectory } from './testing/packed-directory.ts';

const RELEASES = ['0.1.0'] as const;

/** Every kind of record, and of value, that a log has had so far; those of batches are what the reader itself goes by. */
const RECORD_KINDS = 'chosen commands configuration header joined noop promise skipped start trimmed'.split(
  ' ',
);

function recorded(release: string, name: string): unknown {
  return JSON.parse(readFileSync(path.join(import.meta.dirname, release, name), 'utf8'));
}

for (const release of RELEASES) {
  test(`programs written against ${release} get the answers that they got`, async (t) => {
    const was = recorded(release, 'answers.json') as Answers;
    const is = await answersOf(t);
    const wrong: string[] = [];
    for (const port of ['redis', 'redisCluster', 'http', 'paxosctl'] as const) {
      for (const [request, answer] of Object.entries(was[port])) {
        const name = `${port} ${request}`;
        const holds = isKept(answer, is[port][request]);
        if (holds === name in MENDED)
          wrong.push(`${name}: ${JSON.stringify(answer)} -> ${JSON.stringify(is[port][request])}`);
      }
    }
    assert.deepEqual(wrong, []);
  });

  test(`names that programs, charts and alerts of ${release} go by are there`, () => {
    const is = namesOf(path.join(import.meta.dirname, '../..'));
    for (const [kind, names] of Object.entries(recorded(release, 'names.json') as Names)) {
      const missing = names.filter((name) => is[kind]?.includes(name) !== true);
      assert.deepEqual(missing, [], kind);
    }
  });

  for (const kept of ['log-alone', 'trimmed', 'from-a-peer']) {
    test(`data that ${release} stored opens whole: ${kept}`, async (t) => {
      const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-released-'));
      unpackDirectory(
        path.join(import.meta.dirname, release, 'data', kept),
        path.join(directory, 'replica-0'),
      );
      const was = recorded(release, `data/${kept}.json`) as Content;
      const cluster = await RealCluster.start(t, 1, { directory });

      const is = await contentOf(cluster, 0);
      const { digests } = (await (
        await fetch(`http://127.0.0.1:${cluster.address(0).adminPort}/v1/digests`)
      ).json()) as { digests: Content['digest'][] };
      assert.deepEqual(
        digests.find(({ slot }) => slot === was.digest.slot),
        was.digest,
      );
      assert.deepEqual(
        { ...is, keys: undefined },
        { ...was, keys: undefined, revision: is.revision, digest: is.digest },
      );
      assert.deepEqual(is.keys, withoutEnded(was.keys));
    });
  }

  test(`the data of ${release} has every kind of record`, (t) => {
    const kinds = new Set<string>();
    for (const kept of ['log-alone', 'trimmed', 'from-a-peer']) {
      const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-released-'));
      t.after(() => rmSync(directory, { recursive: true }));
      unpackDirectory(path.join(import.meta.dirname, release, 'data', kept), directory);
      for (const found of readRecords(directory)) {
        assert.notEqual(found.kind, 'damage');
        if (found.kind === 'record')
          kinds.add(found.record.kind === 'entry' ? found.record.entry.value.kind : found.record.kind);
      }
    }
    assert.deepEqual([...kinds].toSorted(), RECORD_KINDS);
  });
}

/** Fields and names may come, none may go; everything else is the same. */
function isKept(was: unknown, is: unknown, areFields = false): boolean {
  if (Array.isArray(was) && areFields) return Array.isArray(is) && was.every((each) => is.includes(each));
  if (typeof was !== 'object' || was === null) return was === is;
  if (typeof is !== 'object' || is === null) return false;
  return Object.entries(was).every(([name, value]) =>
    isKept(value, (is as Record<string, unknown>)[name], name === 'fields' || name === 'body'),
  );
}

function withoutEnded(keys: Content['keys']): Content['keys'] {
  const nowMs = Date.now();
  return Object.fromEntries(
    Object.entries(keys).filter(([, told]) => {
      const deadlineMs = Number(/deadline (-?\d+)/.exec(told)?.[1]);
      return deadlineMs < 0 || deadlineMs > nowMs;
    }),
  );
}
