/**
 * The commands that came with 0.2.0, in the form of `redis-program.ts`. `SET w x` prepares a key of the wrong
 * type.
 */
import { requests } from './redis-program.ts';

const LATER = '4102444800';
/** Of `return(ARGV[1])`. */
const SHA = 'c5bb426fae3cfbe52508dff16057f911d4eaa1df';

export const DATA_TYPES_PROGRAM: readonly string[] = requests(`
  FLUSHALL | SET w x | HSET h a 1 b 2 | HMSET h c 3 | HSETNX h a 9 | HGET h a | HMGET h a none | HLEN h | HSTRLEN h a
  HEXISTS h b | HINCRBY h a 2 | HINCRBYFLOAT h a 0.5 | HDEL h b c | HKEYS h | HVALS h | HGETALL h | HRANDFIELD h
  HSCAN h 0 | HEXPIRE h 1000 FIELDS 1 a | HPEXPIRE h 1000000 GT FIELDS 1 none | HEXPIREAT h ${LATER} FIELDS 1 a
  HPEXPIREAT h ${LATER}000 XX FIELDS 1 a | HEXPIRETIME h FIELDS 1 a | HPEXPIRETIME h FIELDS 1 a
  HPERSIST h FIELDS 1 a | HTTL h FIELDS 1 a | HPTTL h FIELDS 1 a | HGET w a
  RPUSH l a b c d e f g h i j | LPUSH l z | LPUSHX none a | RPUSHX l k | LLEN l | LINDEX l 1 | LSET l 0 y
  LINSERT l BEFORE c x | LPOS l c | LREM l 0 x | LTRIM l 0 10 | LRANGE l 0 -1 | LPOP l | RPOP l 1
  LMOVE l m LEFT RIGHT | RPOPLPUSH l m | LMPOP 1 l LEFT | BLPOP l 1 | BRPOP l 1 | BLMOVE l m LEFT LEFT 1
  BRPOPLPUSH l m 1 | BLMPOP 1 1 l LEFT COUNT 2 | BLPOP none 0.01 | SORT m ALPHA DESC | SORT_RO m ALPHA LIMIT 0 1
  SORT m ALPHA STORE sorted | LPUSH w a
  SADD s 1 2 3 | SADD t 3 4 | SREM s 1 | SCARD s | SISMEMBER s 2 | SMISMEMBER s 2 9 | SINTER s t | SINTERCARD 2 s t
  SDIFF s t | SUNION none t | SINTERSTORE u s t | SUNIONSTORE v s t | SDIFFSTORE v s t | SMEMBERS u | SRANDMEMBER u
  SSCAN u 0 | SMOVE s t 2 | SPOP u | SADD w a
  ZADD z 1 a 2 b 3 c 4 d 5 e 6 f | ZADD z GT CH 0 a | ZINCRBY z 0.5 a | ZCARD z | ZSCORE z a | ZMSCORE z a none
  ZRANK z b | ZREVRANK z b | ZCOUNT z 2 (4 | ZRANGE z 0 1 WITHSCORES | ZRANGE z 4 2 BYSCORE REV | ZREVRANGE z 0 1
  ZRANGEBYSCORE z -inf 2 | ZREVRANGEBYSCORE z +inf 5 | ZRANGESTORE y z 0 0 | ZRANDMEMBER y | ZSCAN y 0
  ZUNION 2 y z WITHSCORES | ZINTER 2 y z | ZDIFF 2 z y | ZINTERCARD 2 y z | ZUNIONSTORE x 2 y z WEIGHTS 0 0
  ZRANGEBYLEX x [b (d | ZREVRANGEBYLEX x + [e | ZLEXCOUNT x - + | ZREMRANGEBYLEX x - [a | ZREMRANGEBYRANK x 0 0
  ZREMRANGEBYSCORE x 0 0 | ZINTERSTORE x 2 y z | ZDIFFSTORE x 2 z y | ZREM z f | ZPOPMIN z | ZPOPMAX z
  ZMPOP 1 z MIN | BZPOPMIN x 1 | BZPOPMAX x 1 | BZMPOP 1 1 x MAX | ZADD w 1 a
  XADD e 1-1 a 1 | XADD e 2-* a 2 | XADD e MAXLEN 9 3-1 a 3 | XADD e 1-1 a 1 | XLEN e | XRANGE e - + COUNT 2
  XREVRANGE e + - COUNT 1 | XREAD COUNT 1 STREAMS e 0 | XGROUP CREATE e g 0 | XGROUP CREATE e g 0
  XREADGROUP GROUP g c COUNT 2 STREAMS e > | XPENDING e g | XCLAIM e g d 0 1-1 | XAUTOCLAIM e g d 0 0 JUSTID
  XACK e g 1-1 | XDEL e 3-1 | XSETID e 9-9 | XTRIM e MINID 2 | XINFO GROUPS e | XINFO STREAM e | XGROUP DESTROY e g
  SETBIT b 9 1 | GETBIT b 9 | BITCOUNT b | BITPOS b 1 | BITOP NOT c b | BITFIELD b INCRBY u8 0 3
  BITFIELD_RO b GET u8 0 | PFADD p a b c | PFMERGE q p | PFCOUNT p q | PFCOUNT w | LCS w w
  GEOADD g 13.4 52.5 berlin 2.35 48.85 paris | GEODIST g berlin paris km | GEOHASH g paris | GEOPOS g paris
  GEOSEARCH g FROMMEMBER paris BYRADIUS 900 km ASC | GEOSEARCHSTORE f g FROMLONLAT 2 48 BYBOX 300 300 km
  GEORADIUS g 13 52 100 km | GEORADIUSBYMEMBER g paris 1 km | DUMP none | RESTORE r 0 nonsense
  SCRIPT LOAD return(ARGV[1]) | SCRIPT EXISTS ${SHA} | EVALSHA ${SHA} 0 a | EVALSHA_RO ${SHA} 0 a
  EVAL return{redis.call('INCR',KEYS[1]),'a',true} 1 n | EVAL_RO return(redis.call('DEL','n')) 0 | EVAL error('x') 0
  SCRIPT FLUSH | EVALSHA ${SHA} 0 | FCALL none 0 | FUNCTION LIST | FUNCTION FLUSH
  PUBLISH c m | SPUBLISH c m | PUBSUB CHANNELS | PUBSUB NUMSUB c | CONFIG SET slowlog-max-len 64
  MULTI | PXKV.STOPONERROR | INCR w | INCR n | EXEC | MULTI | INCR w | INCR n | EXEC
  ACL SETUSER reader on >secret ~h +@read | ACL USERS | ACL LIST | ACL GETUSER reader | ACL WHOAMI
  ACL DRYRUN reader HGET h a | AUTH reader wrong | AUTH reader secret | HLEN h | GET w | DEL h
`);
