/**
 * What a release stores from 0.6.0 on, in addition to `stored-version-6.ts`: Bloom filters, the newer state of
 * streams, further kinds of fields, and cursors.
 */
import assert from 'node:assert/strict';
import { run } from '../../testing/indexed-documents.ts';
import type { RealCluster } from '../../testing/real-cluster.ts';
import { type RawReply, RespConnection } from '../../testing/resp-connection.ts';
import { requests } from './redis-program.ts';
import type { Part } from './stored-version-4.ts';

export const DATABASE_OF: Readonly<Record<Part, number>> = { snapshot: 12, tail: 13 };

/** The documents have these numbers. Each cursor has returned the first, and its id is in the key of its name. */
export const NUMBERS = ['1', '2', '3', '4'];
export const CURSORS = { position: 'LOAD 1 n', rows: 'SORTBY 1 @n' } as const;

const SCHEMA =
  'n NUMERIC t TEXT INDEXEMPTY g TAG INDEXMISSING p GEO a GEOSHAPE FLAT v VECTOR FLAT 6 TYPE FLOAT16 DIM 1 DISTANCE_METRIC L2';

export async function storeVersion7(cluster: RealCluster, index: number, part: Part): Promise<void> {
  const connection = await RespConnection.open(cluster.address(index).redisPort);
  const documents = NUMBERS.map(
    (n) => `HSET d:${n} n ${n} t word${n} p ${n},50 a POINT(${n}\t1) v A${n} late l${n}`,
  );
  await run(
    connection,
    ...requests(
      `SELECT ${DATABASE_OF[part]} | CONFIG SET db${DATABASE_OF[part]}-unconfirmed-pops return
      BF.RESERVE grown 0.01 2 EXPANSION 2 | BF.MADD grown a b c d e f g | BF.RESERVE long 0.001 200000 NONSCALING
      BF.MADD long a b | XADD jobs 4102444800000-1 f a | XCFGSET jobs IDMP-DURATION 86400 | XADD jobs IDMP p m * f b
      XADD jobs IDMPAUTO p * f c | XGROUP CREATE jobs g 0 | XREADGROUP GROUP g c STREAMS jobs >
      XNACK jobs g FAIL IDS 1 4102444800000-1 RETRYCOUNT 7 | XREADGROUP GROUP g c CLAIM 9000000000000 STREAMS jobs >
      XNACK jobs g SILENT IDS 1 4102444800000-2 | RPUSH queue first second | BLPOP queue 0
      FT.CREATE places PREFIX 1 d: SCHEMA ${SCHEMA} | ${documents.join('|')} | HSET d:2 g tagged
      FT.ALTER places SCHEMA ADD late TAG | FT.SEARCH places @late:{l1}`,
    ),
  );
  for (const [name, steps] of Object.entries(CURSORS)) {
    const [, id] = (await run(connection, `FT.AGGREGATE places * ${steps} WITHCURSOR COUNT 1`)) as [
      unknown,
      number,
    ];
    await run(connection, `SET ${name} ${id}`);
  }
  connection.close();
}

const READS = requests(
  `BF.MEXISTS grown a g z | BF.MADD grown h i j k l m n o | BF.INFO grown | BF.MEXISTS long a z | XPENDING jobs g
  XACK jobs g 4102444800000-2 | LRANGE queue 0 -1 | FT.SEARCH places @p:[2\t50\t80\tkm] NOCONTENT
  FT.SEARCH places @a:[WITHIN\t$a] PARAMS 2 a POLYGON((0\t0,0\t2,2.5\t2,2.5\t0,0\t0)) DIALECT 3 NOCONTENT
  FT.SEARCH places ismissing(@g) DIALECT 2 NOCONTENT | FT.SEARCH places @late:{l3} NOCONTENT
  FT.SEARCH places *=>[KNN\t2\t@v\t$v\tAS\td] RETURN 1 d PARAMS 2 v A3 DIALECT 2
  FT.AGGREGATE places * GROUPBY 1 @g REDUCE SUM 1 @n AS sum`,
);

/** Returns the raw replies to requests that use the data of these parts. */
export async function useVersion7(cluster: RealCluster, parts: readonly Part[]): Promise<RawReply[]> {
  const connection = await RespConnection.open(cluster.address(0).redisPort);
  const lines = parts.flatMap((part) => [
    `SELECT ${DATABASE_OF[part]}`,
    `CONFIG GET db${DATABASE_OF[part]}-unconfirmed-pops`,
    ...READS,
  ]);
  const replies = await connection.pipeline(lines.map((line) => line.split(' ')));
  connection.close();
  for (const [at, reply] of replies.entries()) assert.doesNotMatch(reply ?? '-lost', /^-/, lines[at]);
  return replies;
}
