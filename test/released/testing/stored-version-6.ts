/** What a release stores from 0.5.0 on, in addition to `stored-version-4.ts`: documents and indexes. */
import assert from 'node:assert/strict';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { run } from '../../testing/indexed-documents.ts';
import type { RealCluster } from '../../testing/real-cluster.ts';
import { LATER_MS } from '../../testing/redis-contents.ts';
import { type RawReply, type ReplyValue, RespConnection } from '../../testing/resp-connection.ts';
import { requests } from './redis-program.ts';
import type { Part } from './stored-version-4.ts';

/** The quota of the database `halfBuilt` keeps the build of its index within the first document. */
export const INDEXED: Readonly<Record<Part, Readonly<Record<'built' | 'halfBuilt', number>>>> = {
  snapshot: { built: 7, halfBuilt: 10 },
  tail: { built: 8, halfBuilt: 11 },
};

const DOCUMENTS = 8;
/** A build or a purge needs several steps for so many words. */
const MANY_WORDS = Array.from({ length: 600 }, (_, index) => `w${index}`).join(',');
const HALF_BUILT_BYTES = 16_000;
/** A document of this size is stored in pieces. */
const LONG_DOCUMENT = JSON.stringify(Array.from({ length: 40_000 }, (_, index) => index % 11));
const TEXTS = ['running,dogs', 'the,dog,runs', 'Caf\xc3\xa9,of,cats', 'dogs,and,cats,and,dogs'];

const vector = (algorithm: string, type: string, metric: string): string =>
  `VECTOR ${algorithm} 6 TYPE ${type} DIM 2 DISTANCE_METRIC ${metric}`;

const HASH_SCHEMA = `t TEXT WEIGHT 2 SORTABLE u TEXT NOSTEM g TAG SEPARATOR ; n NUMERIC SORTABLE v ${vector('FLAT', 'FLOAT32', 'L2')}`;
const JSON_SCHEMA = `$.t AS t TEXT $.g[*] AS g TAG CASESENSITIVE $.n AS n NUMERIC $.v AS v ${vector('HNSW', 'FLOAT32', 'COSINE')} $.v AS wide ${vector('FLAT', 'FLOAT64', 'IP')}`;

/** Binary vectors have printable components, so that they are single words. */
function documentsOf(part: Part): string[] {
  return Array.from({ length: DOCUMENTS }, (_, n) => {
    const t = TEXTS[n % TEXTS.length];
    const json = JSON.stringify({ t, g: ['All', `T${n % 3}`], n: n / 2, v: [n, 1] });
    return [
      `HSET ${part}:h:${n} t ${t} u ${t} g All;T${n % 3} n ${n / 2} v AA${n}AAAAA`,
      `JSON.SET ${part}:j:${n} $ ${json}`,
    ];
  }).flat();
}

export async function storeVersion6(cluster: RealCluster, index: number, part: Part): Promise<void> {
  const connection = await RespConnection.open(cluster.address(index).redisPort);
  const send = (program: string): Promise<unknown> => run(connection, ...requests(program));
  const { built, halfBuilt } = INDEXED[part];
  // Writes fill the first index, and a build fills the second.
  await send(
    `SELECT ${built} | FT.CREATE hashes PREFIX 1 ${part}:h: STOPWORDS 1 of SCORE 0.5 SCHEMA ${HASH_SCHEMA}
    ${documentsOf(part).join('|')} | JSON.SET ${part}:j:words $ {"t":"${MANY_WORDS}"}
    FT.CREATE documents ON JSON PREFIX 1 ${part}:j: SCHEMA ${JSON_SCHEMA} | FT.SEARCH documents *
    HSET ${part}:h:wrong n one | JSON.SET ${part}:j:wrong $ {"n":"one"} | HPEXPIREAT ${part}:h:1 ${LATER_MS} FIELDS 1 t
    PEXPIREAT ${part}:j:1 ${LATER_MS} | RENAME ${part}:h:2 ${part}:h:renamed | JSON.MERGE ${part}:j:2 $ {"g":null}
    JSON.SET ${part}:exact $ {"2":1.0,"1":9007199254740993,"\xc3\xa9":[null,"\\n"]}
    JSON.SET ${part}:pieces $ ${LONG_DOCUMENT} | JSON.ARRINSERT ${part}:pieces $ 20000 "middle"
    MULTI | JSON.NUMINCRBY ${part}:j:3 $.n 10 | FT.SEARCH documents dog WITHSCORES | EXEC
    EVAL return(redis.call('SET','${part}:found',cjson.encode(redis.call('FT.SEARCH','hashes','cats','WITHSCORES')))) 0
    FT.CREATE dropped SCHEMA t TEXT | FT.DROPINDEX dropped
    FT.CREATE purged PREFIX 1 ${part}:p SCHEMA t TEXT | HSET ${part}:p t ${MANY_WORDS} | DEL ${part}:p`,
  );
  await untilInfo(connection, 'purged', 'num_records', (records) => records === 0);

  await send(
    `SELECT ${halfBuilt} | HSET ${part}:first t ${MANY_WORDS} | HSET ${part}:second t w599,last
    CONFIG SET db${halfBuilt}-maxmemory ${HALF_BUILT_BYTES} | FT.CREATE unfinished SCHEMA t TEXT
    CONFIG SET pipeline-order slot cross-slot-commands refuse json-and-search yes`,
  );
  await untilInfo(connection, 'unfinished', 'Index Errors', (errors) => String(errors).includes('OOM'));
  connection.close();
}

async function untilInfo(
  connection: RespConnection,
  name: string,
  field: string,
  holds: (value: ReplyValue | undefined) => boolean,
): Promise<void> {
  let info: ReplyValue[] = [];
  await eventually(
    () => `"${field}" of the index ${name} satisfies ${String(holds)}: ${JSON.stringify(info)}`,
    async () => {
      info = (await run(connection, `FT.INFO ${name}`)) as ReplyValue[];
      return holds(info[info.indexOf(field) + 1]);
    },
  );
}

const NEAR = 'RETURN 1 d PARAMS 4 v AA3AAAAA wide AAAAAAA@AAAAAAA@ DIALECT 2';

/** Tabs separate the parts of a query. */
const SEARCHES = ['hashes', 'documents'].flatMap((name) =>
  requests(
    `FT.INFO ${name} | FT.SEARCH ${name} run WITHSCORES | FT.SEARCH ${name} caf\xc3\x89 NOCONTENT
    FT.SEARCH ${name} "dog\truns" NOCONTENT | FT.SEARCH ${name} @g:{T1}\t-ca* SORTBY t NOCONTENT
    FT.SEARCH ${name} @n:[1\t+inf] SORTBY n DESC RETURN 1 n | FT.SEARCH ${name} *=>[KNN\t3\t@v\t$v\tAS\td] ${NEAR}`,
  ),
);

/**
 * Searches the indexes of these parts, changes their documents, and lets the paused builds finish. Returns
 * the raw reply to each request.
 */
export async function useIndexes(
  cluster: RealCluster,
  parts: readonly Part[],
): Promise<Record<string, RawReply>> {
  const connection = await RespConnection.open(cluster.address(0).redisPort);
  const replies: [string, RawReply][] = [];
  const send = async (program: string): Promise<void> => {
    for (const line of requests(program)) {
      const reply = await connection.ask(...line.split(' '));
      assert.doesNotMatch(reply ?? '-lost', /^-/, line);
      replies.push([`${replies.length} ${line}`, reply]);
    }
  };
  for (const part of parts) {
    const { built, halfBuilt } = INDEXED[part];
    await send(
      `SELECT ${built} | FT._LIST | ${SEARCHES.join('|')} | FT.SEARCH documents *=>[KNN\t2\t@wide\t$wide\tAS\td] ${NEAR}
      DEL ${part}:h:0 | JSON.SET ${part}:j:0 $.t "cats" | FT.SEARCH hashes dog WITHSCORES NOCONTENT
      FT.SEARCH documents cat WITHSCORES NOCONTENT | SELECT ${halfBuilt} | FT.INFO unfinished
      CONFIG SET db${halfBuilt}-maxmemory 0`,
    );
    await untilInfo(connection, 'unfinished', 'indexing', (indexing) => indexing === 0);
    await send('FT.INFO unfinished | FT.SEARCH unfinished w599 WITHSCORES NOCONTENT');
  }
  await send('CONFIG GET pipeline-order | CONFIG GET cross-slot-commands | CONFIG GET json-and-search');
  connection.close();
  return Object.fromEntries(replies);
}
