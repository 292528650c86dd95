/** The commands that came with 0.3.0, in the form of `redis-program.ts`. */
import { requests } from './redis-program.ts';

const LATER = '4102444800';

export const VERSION_4_PROGRAM: readonly string[] = requests(`
  SELECT 2 | SET a 1 | MOVE a 3 | MOVE a 3 | SWAPDB 2 3 | GET a | COPY a b DB 0 | SELECT 16 | SWAPDB 0 16 | FLUSHDB
  MULTI | SELECT 0 | GET b | EXEC | DBSIZE | SET a 1 | SET a 2 IFEQ 1 | SET a 3 IFEQ 1 | SET a 3 IFNE 1 GET | DIGEST a
  SET a 4 IFDEQ 0000000000000000 | SET a 4 IFDNE 0000000000000000 | DELEX a IFEQ 1 | DELEX a IFNE 1 | DELIFEQ b 2
  DELIFEQ b 1 | MSETEX 2 a 1 b 2 NX EXAT ${LATER} | MSETEX 1 a 5 XX KEEPTTL | EXPIRETIME a
  BITOP DIFF c a b | GET c | BITOP DIFF1 c a b | GET c | BITOP ANDOR c a b | GET c | BITOP ONE c a b | GET c
  HSETEX h FNX EXAT ${LATER} FIELDS 2 f 1 g 2 | HSETEX h FXX KEEPTTL FIELDS 1 none 1 | HGETEX h PERSIST FIELDS 1 f
  HEXPIRETIME h FIELDS 2 f g | HGETDEL h FIELDS 2 f none | HGETDEL a FIELDS 1 f
  XADD e 1-1 a 1 | XADD e 2-1 a 2 | XADD e KEEPREF MAXLEN 9 3-1 a 3 | XGROUP CREATE e g 0
  XREADGROUP GROUP g c STREAMS e > | XDELEX e ACKED IDS 2 1-1 9-9 | XACKDEL e g DELREF IDS 1 1-1
  XTRIM e MAXLEN 1 DELREF | XPENDING e g | SETRANGE long 9000000 end | GETRANGE long -3 -1 | DEL long
  MULTI | PXKV.ROLLBACKONERROR | INCR a | INCR h | EXEC | GET a
  EVAL return(server.call('PUBSUB','NUMSUB','c')) 0 | EVAL return(redis.call('BLPOP','none',0)) 0
  SAVE | BGSAVE | CLIENT PAUSE 1 WRITE | CLIENT UNPAUSE | CONFIG SET timeout 0 work-budget 4000000000
  SELECT 5 | CONFIG SET db5-maxmemory 1000 | SETRANGE a 2000 x | SET b 1 | DEL a
  CONFIG SET db5-maxmemory-policy volatile-ttl | SETRANGE a 600 x | EXPIREAT a ${LATER} | SETRANGE b 600 x | EXISTS a
  ACL SETUSER tenant on >secret ~* +@all db=5 | ACL GETUSER tenant | AUTH tenant secret | STRLEN b | SELECT 0 | FLUSHALL
`);

export const SENTINEL_PROGRAM: readonly string[] = requests(`
  PING | ROLE | INFO | HELLO | SENTINEL GET-MASTER-ADDR-BY-NAME mymaster | SENTINEL GET-MASTER-ADDR-BY-NAME none
  SENTINEL MASTER mymaster | SENTINEL MASTER none | SENTINEL MASTERS | SENTINEL SENTINELS mymaster
  SENTINEL REPLICAS mymaster | SENTINEL SLAVES mymaster | SENTINEL CKQUORUM mymaster | SENTINEL MYID
  SENTINEL FAILOVER mymaster | SENTINEL HELP | CLIENT SETNAME me | GET a | SUBSCRIBE +switch-master
`);
