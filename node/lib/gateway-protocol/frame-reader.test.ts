import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GatewayFrameReader, ReplicaFrameReader } from './frame-reader.ts';
import { GatewayFrameWriter, ReplicaFrameWriter } from './frame-writer.ts';
import type { GatewayFrames } from './frames.ts';
import { NEW_OPENING, type RecordedFrame, recorder } from './testing/recorder.ts';

const LARGEST = 2 ** 48 - 1;
const CHECKPOINT = {
  answered: 2 ** 32 + 1,
  replayFrom: 2 ** 31,
  state: undefined,
  wantsConfirmation: false,
  awaitsReceipt: false,
  isBlocked: true,
  isPinned: false,
  isResumable: true,
};
const STATUS = {
  id: LARGEST,
  cluster: '',
  role: 'giving' as const,
  lineage: 'origin',
  term: { promotions: 1, handover: 2 },
  version: 0,
  leader: undefined,
  ballot: { round: 3, replica: 4 },
  isServing: false,
  hasQuorum: true,
  busyPeers: [],
  members: undefined,
};
const CREDIT: RecordedFrame[] = [
  ['credit', 1, 70_000],
  ['reclaim', 2],
  ['release', 3, 0],
];
const FROM_GATEWAY: RecordedFrame[] = [
  ['open', LARGEST, { ...NEW_OPENING, attempt: 2, replayFrom: 3, answered: 4, state: '\0ÿ', blockedMs: 5 }],
  ['data', 1, 2, 'PING ÿ\r\n'],
  ['confirm', 1, 3],
  ['finish', 4],
  ['drain', 5],
  ['abandon', 6],
  ['close', 7],
  ['park', 8],
  ['listen', 8],
  ['invalidate', 8, ['a', '']],
  ['invalidate', 8, null],
  ['enter', 8, { replayFrom: 3, answered: 4, blockedMs: 5, keepsWatches: true, state: '{}' }],
  ['visit', 8, 4],
  [
    'renew',
    9,
    [
      [1, 2],
      [9, 9],
    ],
  ],
  ...CREDIT,
  ['locate', { ip: '10.0.0.1', port: 6379 }],
  ['slowed'],
  ['notes', [{ connection: 3, written: 2 ** 40, isUncertain: true }]],
  ['unrouted', 3],
  ['channels', 3, 1_200],
  ['open', 9, { ...NEW_OPENING, isOutdated: true }],
  ['topics', 9, [['shard', '\0ÿ']]],
  ['topics', 9, []],
  ['probe'],
  ['ping'],
  ['goodbye'],
];
const FROM_REPLICA: RecordedFrame[] = [
  ['locations', [{ ip: 'fd00::1', port: 65_535 }]],
  ['noted', [3, 4]],
  [
    'topicChanges',
    1,
    [
      ['channel', '', true],
      ['pattern', 'ÿ*', false],
    ],
  ],
  ['fetchTopics', 1],
  ['output', 1, '+O', undefined],
  ['output', 1, 'K\r\n', CHECKPOINT],
  [
    'output',
    1,
    '',
    {
      ...CHECKPOINT,
      state: '',
      wantsConfirmation: true,
      awaitsReceipt: true,
      isBlocked: false,
      isPinned: true,
      isResumable: false,
    },
  ],
  ['echo', 100],
  ['condition', { isFit: true, isQuorumWithLeader: false, usesLease: true, applied: LARGEST, voters: [] }],
  [
    'condition',
    {
      isFit: false,
      isQuorumWithLeader: true,
      usesLease: false,
      applied: 0,
      voters: [{ id: 7, roundTripMicroseconds: 2_000 }],
    },
  ],
  ['attached', 2],
  ['detach', 3, 'no quorum'],
  ['end', 4, 'killed'],
  ['redirect', 5, 16_383],
  ['covered', 6, 8191],
  ['status', STATUS],
  ['status', { ...STATUS, version: 7, ordersBySlot: true }],
  ['status', { ...STATUS, version: 7, dividesCommands: true }],
  [
    'status',
    {
      ...STATUS,
      leader: 7,
      isServing: true,
      busyPeers: [7, 8],
      shard: { number: 2, slots: { first: 4096, last: 8191 }, count: 4 },
      members: [{ id: 7, host: '::1', port: 6379 }],
    },
  ],
  ...CREDIT,
];
const DIRECTIONS = [
  [FROM_GATEWAY, GatewayFrameWriter, GatewayFrameReader],
  [FROM_REPLICA, ReplicaFrameWriter, ReplicaFrameReader],
] as const;

function encode(writer: GatewayFrameWriter | ReplicaFrameWriter, frames: readonly RecordedFrame[]): Buffer {
  for (const [name, ...fields] of frames)
    Reflect.apply(Reflect.get(writer, name) as () => void, writer, fields);
  return Buffer.from(writer.take(), 'latin1');
}

test('all frames arrive unchanged, however they are split and although each chunk is reused', () => {
  for (const [frames, Writer, Reader] of DIRECTIONS) {
    const bytes = encode(new Writer(), frames);
    for (const size of [1, 2, 3, 4, 5, 11, 64, bytes.length]) {
      const seen: RecordedFrame[] = [];
      const reader = new Reader(recorder(seen));
      for (let start = 0; start < bytes.length; start += size) {
        const chunk = Buffer.from(bytes.subarray(start, start + size));
        assert.equal(reader.feed(chunk), undefined);
        chunk.fill(0);
      }
      assert.deepEqual(seen, frames);
      assert.equal(reader.heldBytes, 0);
    }
  }
});

test('a frame has the documented encoding', () => {
  assert.equal(
    encode(new GatewayFrameWriter(), [['data', 1, 258, 'hi']]).toString('hex'),
    '02 0e0000 010000000000 020100000000 6869'.replaceAll(' ', ''),
  );
});

test('long output is split, and its checkpoint follows the last part', () => {
  const seen: RecordedFrame[] = [];
  new ReplicaFrameReader(recorder(seen)).feed(
    encode(new ReplicaFrameWriter(), [['output', 1, 'x'.repeat(65_537), CHECKPOINT]]),
  );
  assert.deepEqual(seen, [
    ['output', 1, 'x'.repeat(65_536), undefined],
    ['output', 1, 'x', CHECKPOINT],
  ]);
});

function written(write: (frames: GatewayFrames) => void): string {
  const writer = new GatewayFrameWriter();
  write(writer);
  return writer.take();
}

test('a malformed frame is reported, and neither it nor a later frame is handled', () => {
  for (const [text, problem] of [
    ['\u000F\0\0\0', /type 15/],
    ['\u0002ÿÿÿ', /has 16777215 bytes, but the limit is 1048576/],
    ['\u0007\u0001\0\0x', /in the middle of a field/],
    ['\t\u0001\0\0x', /1 bytes after its last field/],
    [written((frames) => frames.open(1, { ...NEW_OPENING, attempt: 0 })), /attempt/],
    [written((frames) => frames.open(1, { ...NEW_OPENING, replayFrom: 1 })), /replayFrom is 1/],
    [written((frames) => frames.open(1, { ...NEW_OPENING, remoteAddress: 'a\nid=1' })), /remote address/],
    [
      written((frames) => frames.open(1, { ...NEW_OPENING, state: 'x'.repeat(600_000) })),
      /state .* 600000 bytes/,
    ],
    [written((frames) => frames.renew(5, [[4, 6]])), /range 4-6/],
  ] as const) {
    const seen: RecordedFrame[] = [];
    const reader = new GatewayFrameReader(recorder(seen));
    assert.match(reader.feed(Buffer.from(text, 'latin1')) ?? '', problem);
    reader.feed(encode(new GatewayFrameWriter(), [['ping']]));
    assert.deepEqual(seen, []);
  }
});

test('no damaged byte makes a reader throw', () => {
  for (const [frames, Writer, Reader] of DIRECTIONS) {
    const bytes = encode(new Writer(), frames);
    for (const offset of bytes.keys()) {
      for (const value of [0, 1, 255])
        assert.doesNotThrow(() =>
          new Reader(recorder([])).feed(Buffer.from(bytes).fill(value, offset, offset + 1)),
        );
    }
  }
});
