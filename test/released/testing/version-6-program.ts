/**
 * The commands and settings that came with 0.5.0, in the form of `redis-program.ts`. Tabs separate the parts
 * of a query, and the components of a binary vector are printable.
 */
import { requests } from './redis-program.ts';

const VECTOR = 'VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC';
const NEAR = 'PARAMS 2 v AAAAAAAB DIALECT 2';

export const VERSION_6_PROGRAM: readonly string[] = requests(`
  SET w x | JSON.SET d $ {"n":1.0,"big":9007199254740993,"s":"a","b":true,"l":[1,2,3],"o":{"n":2,"z":null}}
  JSON.SET d $.n 5 NX | JSON.SET d $.n 3 XX | JSON.SET d $.new [] | JSON.SET none $.a 1 | JSON.SET d $ {
  JSON.SET w $ 1 | JSON.GET d | JSON.GET d $..n .s | JSON.GET d o.n | JSON.GET d .none | JSON.GET none
  JSON.GET d INDENT _ NEWLINE / SPACE ~ NOESCAPE $.o | JSON.GET d $.l[?(@>1)] | JSON.GET d $.l[0:3:2] | JSON.GET w
  JSON.MSET e $ {"n":7} f $ [] | JSON.MGET d e w none $.n | JSON.MERGE e $ {"n":null,"m":{"a":1}} | JSON.GET e
  JSON.NUMINCRBY d $..n 0.5 | JSON.NUMMULTBY d .n 2 | JSON.NUMPOWBY d $.n 2 | JSON.NUMINCRBY d .s 1
  JSON.TOGGLE d $.b | JSON.TOGGLE d .b | JSON.STRAPPEND d $.s "bc" | JSON.STRLEN d $.* | JSON.STRLEN d .s
  JSON.ARRAPPEND d $.l 4 "five" | JSON.ARRINSERT d $.l 0 0 | JSON.ARRINDEX d $.l 4 1 9 | JSON.ARRLEN d .l
  JSON.ARRPOP d $.l | JSON.ARRPOP d .l 0 | JSON.ARRTRIM d $.l 1 2 | JSON.TYPE d $.* | JSON.TYPE d | JSON.OBJLEN d
  JSON.OBJKEYS d $.o | JSON.RESP d | JSON.DEBUG MEMORY d | JSON.CLEAR d $.o | JSON.DEL d $.l[0]
  JSON.FORGET d .big | JSON.GET d | JSON.DEL f | TYPE d | GET d | COPY d g | DUMP g | MODULE LIST
  FT.CREATE h ON HASH PREFIX 1 h: STOPWORDS 1 of SCORE 0.5 SCHEMA t TEXT WEIGHT 2 u TEXT NOSTEM g TAG SEPARATOR ; n NUMERIC SORTABLE v ${VECTOR} L2
  HSET h:1 t running,dogs u of,cats g Red;blue n 1 v AAAAAAAA | HSET h:2 t dog,runs,far u dogs g red n 2.5 v AAABAAAA
  HSET h:3 t cat g green n 3 v AAAAAAAC | HSET h:wrong n x | JSON.SET j:1 $ {"t":"tea","g":["A","b"],"v":[1,0]}
  FT.CREATE j ON JSON PREFIX 1 j: SCHEMA $.t AS t TEXT $.g[*] AS g TAG CASESENSITIVE $.v AS v ${VECTOR} COSINE
  FT.CREATE h SCHEMA t TEXT | FT.CREATE other SCHEMA p GEO | FT._LIST | FT.INFO h | FT.INFO j | FT.INFO none
  FT.SEARCH h * | FT.SEARCH h run WITHSCORES NOCONTENT | FT.SEARCH h dogs VERBATIM WITHSCORES SCORER BM25 RETURN 0
  FT.SEARCH h dog WITHSCORES SCORER TFIDF INFIELDS 1 t RETURN 3 n AS number | FT.SEARCH h of NOSTOPWORDS
  FT.SEARCH h ca* NOCONTENT | FT.SEARCH h *ogs NOCONTENT | FT.SEARCH h "dog\truns" NOCONTENT
  FT.SEARCH h @g:{red}\t-@u:cats NOCONTENT | FT.SEARCH h @n:[(1\t+inf] SORTBY n DESC LIMIT 0 1 NOCONTENT
  FT.SEARCH h * FILTER n 2 3 NOCONTENT | FT.SEARCH h @n>=$n PARAMS 2 n 3 DIALECT 2 NOCONTENT
  FT.SEARCH h *=>[KNN\t2\t@v\t$v\tAS\td] RETURN 1 d ${NEAR} | FT.SEARCH h @v:[VECTOR_RANGE\t1500\t$v] NOCONTENT ${NEAR}
  FT.SEARCH j @g:{A} | FT.SEARCH j @g:{a} | FT.SEARCH j *=>[KNN\t1\t@v\t$v] ${NEAR} | FT.SEARCH j tea RETURN 1 $.g
  FT.SEARCH h ( | FT.SEARCH none * | FT.AGGREGATE h * | MULTI | DEL h:1 | FT.SEARCH h dog NOCONTENT | JSON.GET e | EXEC
  MULTI | FT.SEARCH j tea | JSON.TYPE e | EXEC | EVAL return(redis.call('FT.SEARCH','j','tea')) 0
  FT.DROPINDEX j | FT.DROPINDEX h DD | EXISTS j:1 h:2 | CONFIG SET json-and-search no | JSON.GET e
  CONFIG SET json-and-search yes | JSON.GET e | CONFIG SET json-and-search auto | XADD s 1-1 f a | XADD s 2-1 f b
  XREAD STREAMS s + | EVAL return(redis.REDIS_VERSION) 0 | CONFIG SET dump-format redis-8.6 | DUMP s
  CONFIG SET dump-format valkey-9.0 | DUMP s | CONFIG SET dump-format redis | CONFIG SET pipeline-order slot
  CONFIG SET cross-slot-commands refuse | CLIENT KILL MAXAGE 100000
`);
