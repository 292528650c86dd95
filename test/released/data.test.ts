/** The data directories, backups and archives that each release wrote are read completely. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { readRecords } from '../../node/ctl/offline/log-records.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import { isBuilding } from '../../node/src/kv/search/storage/search-index.ts';
import { cursorPage } from '../../node/src/kv/testing/aggregations.ts';
import { Caller } from '../../node/src/kv/testing/caller.ts';
import { VERSION } from '../../node/src/paxos/cluster-version.ts';
import type { Entry } from '../../node/src/paxos/entry.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { addressesFor, paxosctl, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { type Release, RELEASES, releasesSupporting } from '../testing/releases.ts';
import { recordedCommands } from './testing/command-list.ts';
import { type Content, contentOf, definitionsOf } from './testing/content.ts';
import { unpackDirectory, unpackFile } from './testing/packed-directory.ts';
import { recorded } from './testing/recorded.ts';
import { commandsOf, logTailOf, snapshotStateOf } from './testing/stored-state.ts';
import { BLOCKED_CLIENTS } from './testing/stored-types.ts';
import { CACHE_BYTES, CACHED_KEYS, CACHES, type Part, partsOf } from './testing/stored-version-4.ts';
import { INDEXED, useIndexes } from './testing/stored-version-6.ts';
import { CURSORS, DATABASE_OF, NUMBERS, useVersion7 } from './testing/stored-version-7.ts';

const DIRECTORIES = ['log-alone', 'trimmed', 'from-a-peer'];

/**
 * Every kind of record and value that a log has had so far, except batch records, which the reader consumes
 * itself.
 */
const RECORD_KINDS = 'chosen commands configuration header joined noop promise skipped start trimmed'.split(
  ' ',
);

/** In a wrapper, 200 is the code of `kv.exec`, 487 that of `PXKV.ROLLBACKONERROR`, and 576 that of `EVAL`. */
const VERSION_4_ENTRIES = {
  'piece of an upload': /^kv.upload.piece /,
  'completed upload': /^kv.upload.run /,
  'candidates for eviction': /^kv.evict /,
  'subscriber count': /^kv.subscribers /,
  'content check': /^kv.check/,
  'packed transaction': /^kv.in 1 200 .* tail:packed 0 3 /,
  'transaction that fails': /^kv.in 1 200 .* 487 .*tail:undone/,
  'transaction that reaches a limit': /^kv.in 1 200 .*tail:undone.*while true/,
  'script that reaches a limit': /^kv.in 1 576 .*tail:undone.*while true/,
};

/** In a wrapper, the code 229 means `kv.buildindex`, 745 `kv.purgeindex`, and 741 `FT.SEARCH`. */
const VERSION_6_ENTRIES = {
  'step of a build': /^kv.in 8 229$/,
  'step of a purge': /^kv.in 8 745$/,
  'search in a transaction': /^kv.in 8 200 .* 741 /,
};

/** In a wrapper, the code 747 means `FT.AGGREGATE` with a cursor. */
const VERSION_7_ENTRIES = {
  'opening of a cursor': /^kv.in 13 747 /,
  'verdict on a delivery': /^kv.delivery.settle /,
};

/** 0.1.0 had only strings. */
const hasTypes = ({ name }: Release): boolean => name !== '0.1.0';

/** The other directories are slow to open, so only the release check opens those of the older releases. */
const directoriesOf = (release: Release): string[] =>
  DIRECTORIES.filter((kept) => kept === 'log-alone' || THOROUGH || release === RELEASES.at(-1));

const dataOf = ({ name }: Release, kept: string): string =>
  path.join(import.meta.dirname, name, 'data', kept);

function temporaryDirectory(t: TestContext): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-released-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

for (const release of RELEASES) {
  for (const kept of directoriesOf(release)) {
    test(`data that ${release.name} stored opens whole: ${kept}`, async (t) => {
      const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-released-'));
      unpackDirectory(dataOf(release, kept), path.join(directory, 'replica-0'));
      const was = recorded(release.name, `data/${kept}.json`) as Content;
      await assertReplay(path.join(directory, 'replica-0'), release, was.digest);
      const cluster = await RealCluster.start(t, 1, { directory });

      const is = await contentOf(cluster, 0);
      assert.deepEqual(
        { ...is, keys: undefined },
        { ...was, keys: undefined, revision: is.revision, digest: is.digest },
      );
      assert.deepEqual(is.keys, withoutEnded(was.keys));
      if (hasTypes(release)) await assertTypesWork(cluster, release, kept);
    });
  }

  test(`the data of ${release.name} has every kind of record`, (t) => {
    const kinds = new Set<string>();
    for (const kept of DIRECTORIES) {
      const directory = temporaryDirectory(t);
      unpackDirectory(dataOf(release, kept), directory);
      for (const found of readRecords(directory)) {
        assert.notEqual(found.kind, 'damage');
        if (found.kind === 'record')
          kinds.add(found.record.kind === 'entry' ? found.record.entry.value.kind : found.record.kind);
      }
    }
    assert.deepEqual([...kinds].toSorted(), RECORD_KINDS);
  });
}

for (const release of RELEASES.filter(hasTypes)) {
  test(`a backup that ${release.name} wrote is restored whole`, async (t) => {
    const file = path.join(temporaryDirectory(t), 'backup');
    unpackFile(dataOf(release, 'backup.zst'), file);
    await assertRestored(t, release, [file]);
  });

  test(`an archive that ${release.name} wrote is restored whole`, async (t) => {
    await assertRestored(t, release, ['--from', dataOf(release, 'archive')]);
  });
}

for (const release of releasesSupporting(4)) {
  for (const kept of directoriesOf(release)) {
    test(`the data of ${release.name} has the features of version 4: ${kept}`, async (t) => {
      const directory = temporaryDirectory(t);
      unpackDirectory(dataOf(release, kept), directory);
      const { keys } = recorded(release.name, `data/${kept}.json`) as Content;
      const state = await snapshotStateOf(directory);
      const { store } = state.applier;
      assertPartStored(keys, 'tail', store.state.revision);
      if (kept !== 'log-alone') {
        assertPartStored(keys, 'snapshot', store.state.revision);
        assert.ok(store.state.uploads.receivedBytes() > 0, 'the snapshot has an unfinished upload');
        assert.ok('across the snapshot' in keys);
      }

      const tail = await logTailOf(directory);
      assertLogged(release, tail, VERSION_4_ENTRIES);
      for (const entry of tail) state.apply(entry);
      assert.ok(store.evictor.evictedKeys > CACHED_KEYS, 'the replay evicts keys from both caches');
    });
  }
}

for (const release of releasesSupporting(6)) {
  for (const kept of directoriesOf(release)) {
    test(`the data of ${release.name} has finished and unfinished indexes: ${kept}`, async (t) => {
      const directory = temporaryDirectory(t);
      unpackDirectory(dataOf(release, kept), directory);
      const { store } = (await snapshotStateOf(directory)).applier;
      const indexes = store.databases.all.flatMap(({ storage, keyspace }) =>
        keyspace.indexes.all.map((index) => `${storage.index} ${index.name} ${isBuilding(index)}`),
      );
      const { built, halfBuilt } = INDEXED.snapshot;
      const expected = [
        ...['documents', 'hashes', 'purged'].map((name) => `${built} ${name} false`),
        `${halfBuilt} unfinished true`,
      ];
      if (release.version >= 7) expected.push(`${DATABASE_OF.snapshot} places false`);
      assert.deepEqual(new Set(indexes), new Set(kept === 'log-alone' ? [] : expected));
      assertLogged(release, await logTailOf(directory), VERSION_6_ENTRIES);
    });
  }
}

for (const release of releasesSupporting(7)) {
  for (const kept of directoriesOf(release)) {
    test(`the cursors of ${release.name} continue after an upgrade: ${kept}`, async (t) => {
      const directory = temporaryDirectory(t);
      unpackDirectory(dataOf(release, kept), directory);
      const state = await snapshotStateOf(directory);
      const tail = await logTailOf(directory);
      assertLogged(release, tail, VERSION_7_ENTRIES);
      for (const entry of tail) state.apply(entry);
      // A running replica would find that the cursors have expired.
      const caller = new Caller(state.applier.store);
      caller.nowMs = caller.store.state.timeMs;
      caller.store.state.agreedVersion = VERSION;
      for (const part of partsOf(kept)) {
        caller.store.databases.select(DATABASE_OF[part]);
        for (const name of Object.keys(CURSORS)) {
          const id = caller.call(`GET ${name}`) as string;
          const { rows } = cursorPage(caller.call(`FT.CURSOR READ places ${id} COUNT 9`));
          assert.deepEqual(
            rows,
            NUMBERS.slice(1).map((n) => ({ n })),
          );
        }
      }
      assert.equal(caller.store.databases.cursorBytes, 0);
    });
  }
}

function assertLogged(release: Release, tail: readonly Entry[], patterns: Record<string, RegExp>): void {
  const names = new Map(recordedCommands(release.name).map(({ code, name }) => [code, name]));
  const lines = Array.from(commandsOf(tail), ({ code, args }) => [names.get(code), ...args].join(' '));
  for (const [what, pattern] of Object.entries(patterns))
    assert.ok(
      lines.some((line) => pattern.test(line)),
      `the log has no ${what}`,
    );
}

/** The keys of `storeVersion4` exist, and were last changed on the intended side of the snapshot. */
function assertPartStored(keys: Content['keys'], part: Part, snapshotRevision: number): void {
  const own = Object.keys(keys).filter((key) => key.includes(`/${part}:`));
  for (const key of [
    `db1/${part}:long`,
    `db1/${part}:uploaded`,
    `db1/${part}:elements`,
    `db2/${part}:moved`,
  ]) {
    assert.ok(own.includes(key), `${key} is missing`);
    const revision = Number(/revision (\d+)/.exec(keys[key] ?? '')?.[1]);
    assert.equal(revision <= snapshotRevision ? 'snapshot' : 'tail', part, key);
  }
  assert.deepEqual(
    own.filter((key) => key.endsWith(':undone')),
    [],
  );
  for (const database of Object.keys(CACHES[part])) {
    const { length } = own.filter((key) => key.startsWith(`db${database}/`));
    assert.ok(length > 0 && length < CACHED_KEYS, `database ${database} has ${length} keys`);
  }
}

async function assertRestored(t: TestContext, release: Release, source: readonly string[]): Promise<void> {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-released-'));
  const portBase = await freePortBase(1);
  succeeded(
    await paxosctl([
      'restore',
      ...source,
      '--dir',
      path.join(directory, 'replica-0'),
      ...addressesFor(portBase, 1),
    ]),
  );
  const cluster = await RealCluster.start(t, 1, { directory, portBase });
  const was = recorded(release.name, 'data/log-alone.json') as Content;
  const is = await contentOf(cluster, 0);
  assert.deepEqual(is.keys, withoutEnded(was.keys));
  assert.equal(is.sentAgain, was.sentAgain);
  await assertTypesWork(cluster, release, 'log-alone');
}

/**
 * A running replica cannot show these: it releases the blocked clients, and its configuration changes at
 * startup soon push the slot out of its history of digests.
 */
async function assertReplay(directory: string, release: Release, digest: Content['digest']): Promise<void> {
  const state = await snapshotStateOf(directory);
  const digests = new Map<number, string>();
  for (const entry of await logTailOf(directory)) {
    state.apply(entry);
    digests.set(entry.slot, state.applier.digest);
  }
  assert.equal(digests.get(digest.slot), digest.value);
  assert.equal(state.applier.store.state.waits.size, hasTypes(release) ? BLOCKED_CLIENTS.length : 0);
}

async function assertTypesWork(cluster: RealCluster, release: Release, kept: string): Promise<void> {
  assert.deepEqual(await definitionsOf(cluster, 0), recorded(release.name, `data/${kept}.definitions.json`));
  for (const [database, policy] of Object.entries(release.version >= 4 ? CACHES.tail : {})) {
    const [quotaName, policyName] = [`db${database}-maxmemory`, `db${database}-maxmemory-policy`];
    assert.deepEqual(await execute(cluster, [`CONFIG GET ${quotaName}`, `CONFIG GET ${policyName}`]), [
      [quotaName, CACHE_BYTES],
      [policyName, policy],
    ]);
  }
  // The blocked clients were disconnected when their replica exited, so an element goes to the next client.
  await execute(cluster, ['RPUSH awaited:list job']);
  const [popped] = await eventually('the element is handed out', async () => {
    const replies = await execute(cluster, ['BLPOP awaited:list 0.2']);
    return replies[0] !== null && replies;
  });
  assert.deepEqual(popped, ['awaited:list', 'job']);
  if (release.version >= 6)
    assert.deepEqual(
      comparable(await useIndexes(cluster, partsOf(kept)), release),
      comparable(recorded(release.name, `data/${kept}.searches.json`) as object, release),
    );
  if (release.version >= 7)
    assert.deepEqual(
      await useVersion7(cluster, partsOf(kept)),
      recorded(release.name, `data/${kept}.version-7.json`),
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

/** From version 7 on, a typed word outranks its stem, so the scores of `dog` and `dogs` differ from version 6. */
function comparable(replies: object, { version }: Release): object {
  if (version > 6) return replies;
  return Object.fromEntries(
    Object.entries(replies).map(([request, reply]: [string, string]) => [
      request,
      request.includes('hashes dog WITHSCORES') ? reply.replaceAll(/\$\d+\r\n0\.\d+\r\n/g, '') : reply,
    ]),
  );
}
