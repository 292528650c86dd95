/** Fills a store with indexed documents up to its quota, while clients search it. */
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { encodeCommands } from '../../../node/lib/redis/encode-commands.ts';
import { poll } from '../../testing/poll.ts';
import type { RespConnection } from '../../testing/resp-connection.ts';
import { embedding, embeddingBytes, prose, vectorField, wordOfRank } from '../../testing/sample-documents.ts';
import type { LimitedCluster } from './limited-cluster.ts';

const DIMENSIONS = 64;
const PIPELINE_WRITES = 20;
const SLOW_READERS_PER_REPLICA = 8;
/** Every replica runs all searches once while so many documents are added. */
const STAGE_DOCUMENTS = 2_000;
/** Only a failing run reaches this timeout. */
const BUILD_MS_MAX = 300_000;

const CREATE =
  `FT.CREATE notes ON JSON SCHEMA $.tags[*] AS tag TAG $.text AS text TEXT $.vector AS vector ${vectorField(DIMENSIONS)}`.split(
    ' ',
  );
const COUNT = ['FT.SEARCH', 'notes', '*', 'LIMIT', '0', '0'];
/** Its reply has nearly all documents. */
const LARGE_SEARCH = ['FT.SEARCH', 'notes', '*', 'SORTBY', 'tag', 'LIMIT', '0', '10000'];
const VECTOR = ['PARAMS', '2', 'v', embeddingBytes(0, DIMENSIONS), 'DIALECT', '2'];
const SEARCHES = [
  ['FT.SEARCH', 'notes', '@tag:{user7}'],
  ['FT.SEARCH', 'notes', `${wordOfRank(1)} w1*`, 'WITHSCORES'],
  ['FT.SEARCH', 'notes', '*=>[KNN 1000 @vector $v]', 'LIMIT', '0', '1000', ...VECTOR],
  LARGE_SEARCH,
];

export async function indexedStore(
  cluster: LimitedCluster,
  connectTo: (replica: number) => Promise<RespConnection>,
): Promise<void> {
  const writer = await connectTo(0);
  assert.equal(await writer.ask(...CREATE), '+OK\r\n');
  const readers = await Promise.all(cluster.replicas.map((_, replica) => connectTo(replica)));
  let documents = 0;
  for (let isFull = false; !isFull; documents += STAGE_DOCUMENTS)
    [isFull] = await Promise.all([addDocuments(writer, documents), ...readers.map(search)]);
  console.log(`the store is full with fewer than ${documents} indexed documents`);
  await Promise.all([replaceDuringSnapshots(cluster, writer, documents), ...readers.map(search)]);
  console.log('it has survived snapshots and slow readers');

  // A build stops at the quota, so it needs a little room.
  await writer.ask('DEL', ...Array.from({ length: 100 }, (_, key) => `note:${key}`));
  assert.deepEqual(await writer.pipeline([['FT.DROPINDEX', 'notes'], CREATE]), ['+OK\r\n', '+OK\r\n']);
  const keys = await writer.ask('DBSIZE');
  for (const reader of readers) {
    const isComplete = async (): Promise<boolean> => {
      cluster.assertAlive();
      return (await reader.ask(...COUNT)) === `*1\r\n${keys}`;
    };
    await poll('the new index has all documents', isComplete, BUILD_MS_MAX);
  }
}

/** Returns whether the store is full. */
async function addDocuments(writer: RespConnection, first: number): Promise<boolean> {
  for (let key = first; key < first + STAGE_DOCUMENTS; key += PIPELINE_WRITES) {
    const refusal = await refusalOf(
      writer,
      Array.from({ length: PIPELINE_WRITES }, (_, at) => writeOf(key + at)),
    );
    assert.doesNotMatch(refusal ?? '', /low on memory/, 'the memory has run out below the quota');
    if (refusal !== undefined) return true;
  }
  return false;
}

async function replaceDuringSnapshots(
  cluster: LimitedCluster,
  writer: RespConnection,
  documents: number,
): Promise<void> {
  const readers = cluster.replicas.flatMap(({ addresses }) =>
    Array.from({ length: SLOW_READERS_PER_REPLICA }, () => slowReader(addresses.redisPort)),
  );
  const snapshots = cluster.replicas.map(async ({ addresses: { host, adminPort } }) => {
    const response = await fetch(`http://${host}:${adminPort}/v1/snapshot`, { method: 'POST' });
    assert.ok(response.ok, await response.text());
  });
  await Promise.all([...snapshots, replaceSome(writer, documents)]).finally(() => {
    for (const reader of readers) reader.destroy();
  });
}

async function replaceSome(writer: RespConnection, documents: number): Promise<void> {
  for (let replaced = 0; replaced < documents / 10; replaced += PIPELINE_WRITES) {
    const keys = Array.from({ length: PIPELINE_WRITES }, () => randomInt(documents));
    await refusalOf(writer, [['DEL', ...keys.map((key) => `note:${key}`)], ...keys.map(writeOf)]);
  }
}

function writeOf(key: number): string[] {
  const seed = randomInt(2 ** 30);
  const tags = [`user${key % 100}`, `run${seed}`];
  const document = { tags, text: prose(seed, 500), vector: embedding(seed, DIMENSIONS) };
  return ['JSON.SET', `note:${key}`, '$', JSON.stringify(document)];
}

/** Returns the first `OOM`. No other error may occur. */
async function refusalOf(writer: RespConnection, writes: readonly string[][]): Promise<string | undefined> {
  const replies = await writer.pipeline(writes);
  for (const reply of replies) assert.match(reply ?? 'the connection was closed', /^(?:\+OK|:|-OOM)/);
  return replies.find((reply) => reply?.startsWith('-OOM'));
}

async function search(connection: RespConnection): Promise<void> {
  for (const words of SEARCHES) {
    const reply = (await connection.ask(...words)) ?? 'the connection was closed';
    assert.match(reply.slice(0, 300), /^\*/);
  }
}

/** Asks for large replies, and reads none of them. */
function slowReader(port: number): Socket {
  const socket = connect({ port, host: '127.0.0.1' });
  // A replica may close the connection of a slow reader.
  socket.on('error', () => socket.destroy());
  socket.write(encodeCommands(Array.from({ length: 2 }, () => LARGE_SEARCH)));
  return socket;
}
