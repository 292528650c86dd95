import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import type { Entry } from '../paxos/entry.ts';
import { allocateCommands, decodeRecord, entryChecksum, entryRecord } from './wal-record.ts';

test('the checksum that is derived from a record equals that of the batch', () => {
  for (let length = 1; length < 2_000_000; length = Math.ceil(length * 1.3)) {
    const value = allocateCommands(length);
    for (let at = 0; at < length; at += 1) value.bytes[at] = Math.imul(at, length) >>> 7;
    const entry: Entry = { slot: length, ballot: { round: 3, replica: 2 ** 40 }, value };
    const expected = crc32(value.bytes);
    assert.equal(entryChecksum(entry), expected);
    const received = decodeRecord(Buffer.from(entryRecord(entry)), 0);
    assert.ok(received.kind === 'entry');
    assert.deepEqual([entryChecksum(entry), entryChecksum(received.entry)], [expected, expected]);
  }
});
