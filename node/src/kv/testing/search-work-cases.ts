/** The requests on search indexes for `logged-work-cases.ts`, in its notation. */
import { numbered, requests } from './work-cases.ts';

const WORDS = numbered(1000, (index) => [`word${index}ing`]);

export const SEARCH_WORDS: Readonly<Record<string, readonly string[]>> = {
  $SCHEMA: numbered(500, (index) => [`e${index}`, 'TEXT']),
  $PROSE: [WORDS.join(' ')],
  $PHRASE: [`"${WORDS.join(' ')}"`],
  $ANY_TAG: [`@g:{${WORDS.join('|')}}`],
  $STOP_WORDS: ['a '.repeat(5000)],
  $PUNCTUATION: [','.repeat(20_000)],
  $ACCENTS: ['\u00c3\u0089\\-'.repeat(10_000)],
  $ALTERNATIVES: [WORDS.map((word) => `@g=='${word}'`).join('||')],
  $TIMES: [`timefmt(1e9,'${'%c%V'.repeat(500)}')`],
  $OTHER_VECTOR: ['dcba'.repeat(4096)],
  $WILDCARDS: [`w'${'*?'.repeat(100)}x'`],
  $POLYGON: [`POLYGON((${numbered(100, (index) => [`${index / 10} ${index % 2}`]).join(',')},5 9))`],
  $VECTOR: ['abcd'.repeat(4096)],
};

export const SEARCH_REQUESTS: readonly string[] = requests(`
  FT.CREATE wide PREFIX 2 hash:many hash:packed SCHEMA $SCHEMA; FT.CREATE slow PREFIX 1 key SCHEMA t TEXT
  ${'kv.buildindex; '.repeat(6)}FT.INFO wide; FT._LIST; FT.CREATE x SCHEMA $A TAG => too many
  FT.SEARCH wide *; FT.SEARCH wide *vv RETURN 500 $NAMES; FT.SEARCH wide absent; FT.SEARCH wide $A => too many
  FT.CREATE i PREFIX 1 text: SCHEMA t TEXT g TAG v VECTOR FLAT 6 TYPE FLOAT32 DIM 4096 DISTANCE_METRIC COSINE
  HSET text:1 t $PROSE g $TAGS v $VECTOR; HSET text:2 t $ACCENTS g $PUNCTUATION; HSET text:3 t $STOP_WORDS
  HINCRBY text:1 other 1; HSET text:2 g $TAGS; HSET text:1 v $OTHER_VECTOR; HSET hash:many e1 changed
  FT.SEARCH i $PROSE; FT.SEARCH i $PHRASE; FT.SEARCH i $ANY_TAG; FT.SEARCH i $STOP_WORDS; FT.SEARCH i *ord*
  FT.SEARCH i $PUNCTUATION; FT.SEARCH i $ACCENTS; FT.SEARCH i $p PARAMS 2 p $ACCENTS DIALECT 2
  FT.SEARCH i * SORTBY t NOCONTENT; FT.SEARCH i *=>[KNN,1,@v,$v] PARAMS 2 v $VECTOR DIALECT 2 NOCONTENT
  FT.SEARCH i %%%word5000ing%%%; FT.SEARCH i $WILDCARDS DIALECT 2; FT.ALTER i SCHEMA ADD t AS u TEXT
  FT.CREATE geo PREFIX 1 zone: SCHEMA s GEOSHAPE p GEO h VECTOR FLAT 6 TYPE FLOAT16 DIM 8192 DISTANCE_METRIC L2
  HSET zone:1 s $POLYGON p 1,2 h $VECTOR; FT.SEARCH geo @s:[WITHIN,$s] PARAMS 2 s $POLYGON DIALECT 2 NOCONTENT
  FT.SEARCH geo @p:[1,2,9,km] NOCONTENT; FT.SEARCH geo *=>[KNN,1,@h,$v] PARAMS 2 v $VECTOR DIALECT 2 NOCONTENT
  FT.AGGREGATE wide * LOAD 500 $NAMES; FT.AGGREGATE wide * LOAD *; FT.AGGREGATE i * FILTER $ALTERNATIVES
  FT.AGGREGATE i * APPLY split(@g) AS p GROUPBY 1 @p REDUCE TOLIST 1 __key REDUCE QUANTILE 2 p 0.5 SORTBY 1 @p
  FT.AGGREGATE i * APPLY upper(format('%s%s',@t,@g)) AS u APPLY contains(@t,'a') AS c APPLY $TIMES AS d
  FT.AGGREGATE i * LOAD * WITHCURSOR COUNT 1; FT.CURSOR READ i 1 => not found; FT.CURSOR DEL i 1 => not exist
  FT.AGGREGATE i * APPLY split(@g) AS p GROUPBY 1 @p WITHCURSOR COUNT 1; kv.expirecursor
  prepareCursor i * APPLY split(@g) AS p GROUPBY 1 @p WITHCURSOR COUNT 1; kv.stagerows i 0 '' $POLYGON $POLYGON
  kv.stagerows i 1 rest => not opened; openCursor i 1 1 1 1 => not opened
  FT.DROPINDEX geo DD; DEL text:1; kv.purgeindex; FT.DROPINDEX wide; FT.DROPINDEX slow; FT.DROPINDEX i DD`);
