import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { entryRecord } from '../../src/codec/wal-record.ts';
import type { Destination } from '../archive/destination.ts';
import { encodeLog, logName } from '../archive/format.ts';
import { ArchivedLog } from './archived-log.ts';

const PRIMARY = 'a'.repeat(32);

/** A bucket with one log folder, which counts the names that it has listed. */
function bucket() {
  const files = new Map<string, Buffer>();
  const counts = { listed: 0 };
  const destination: Pick<Destination, 'url' | 'list' | 'read'> = {
    url: 'bucket',
    list(_folder, after = '') {
      const names = [...files.keys()].filter((name) => name > after);
      counts.listed += names.length;
      return Promise.resolve(names);
    },
    read: (name) => Readable.from([files.get(name.split('/').at(-1) ?? '')]),
  };
  const log = new ArchivedLog(destination as Destination, PRIMARY, () => undefined);
  const add = (first: number, last: number, damaged?: Buffer): void => {
    const span = { first, last, timeMs: last };
    const records = Array.from({ length: last - first + 1 }, (_, index) =>
      entryRecord({ slot: first + index, ballot: { round: 1, replica: 1 }, value: { kind: 'noop' } }),
    );
    files.set(logName(span), damaged ?? encodeLog(PRIMARY, span, records, { digest: `digest at ${last}` }));
  };
  const digestAtEnd = async (slot: number, checksum: number | null = null): Promise<string | undefined> => {
    const start = {
      primary: PRIMARY,
      slot,
      checksum,
      digest: '',
      verifiedSlot: 0,
      primarySlot: 0,
      completeThroughMs: slot,
      lagMs: 0,
    };
    return (await Array.fromAsync(log.read(start))).at(-1)?.digest;
  };
  for (let last = 5; last <= 1_000; last += 5) add(last - 4, last);
  return { counts, add, digestAtEnd };
}

test('following an archive lists only its last files', async () => {
  const { counts, add, digestAtEnd } = bucket();
  assert.equal(await digestAtEnd(992), 'digest at 1000');
  assert.ok(counts.listed < 100);
  for (let slot = 1_000; slot < 1_100; slot += 5) {
    counts.listed = 0;
    add(slot + 1, slot + 5);
    assert.equal(await digestAtEnd(slot), `digest at ${slot + 5}`);
    assert.ok(counts.listed < 10);
  }
});

test('a long file of a second archiver fills what would be a gap', async () => {
  const { add, digestAtEnd } = bucket();
  add(500, 1_010);
  add(1_011, 1_020);
  assert.equal(await digestAtEnd(1_000), 'digest at 1020');
});

test('a missing or damaged file is a gap, and a different entry is another history', async () => {
  const { add, digestAtEnd } = bucket();
  await assert.rejects(digestAtEnd(1_000, 12_345), { reason: 'history' });
  add(1_006, 1_010);
  await assert.rejects(digestAtEnd(1_000), { reason: 'gap', message: /slot 1001/ });
  add(1_001, 1_005, Buffer.from('damaged'));
  await assert.rejects(digestAtEnd(1_000), { reason: 'gap' });
  add(1_001, 1_007);
  assert.equal(await digestAtEnd(1_000), 'digest at 1010');
});
