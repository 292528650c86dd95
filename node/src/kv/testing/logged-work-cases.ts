/**
 * Requests that a script cannot make: those that wrap other commands or run scripts, and those that work on
 * the state of the cluster. `work-bounds.test.ts` executes them in this order on the keys of `work-cases.ts`.
 *
 * `#GET` stands for the code of a command, and `9*(a,b)` for nine times these words. The text after `=>` is a
 * part of the expected error.
 */
import { createHash } from 'node:crypto';
import { compressed, sealed, text } from '../../../lib/redis/testing/rdb-values.ts';
import { SEARCH_REQUESTS, SEARCH_WORDS } from './search-work-cases.ts';
import { numbered, requests } from './work-cases.ts';

const COMMENT = `--${'x'.repeat(200_000)}\n`;
const SCRIPT = `${COMMENT}return #ARGV`;
const FUNCTIONS = numbered(500, (index) => [`redis.register_function('f${index}', f)`]).join('\n');

export const LOGGED_WORDS: Readonly<Record<string, readonly string[]>> = {
  ...SEARCH_WORDS,
  $SCRIPT: [SCRIPT],
  $SHA: [createHash('sha1').update(SCRIPT).digest('hex')],
  $DENSE_SCRIPT: [`local a = 0 ${'a = a + 1 '.repeat(2000)}`],
  $BROKEN_SCRIPT: [`${COMMENT}(`],
  $READER: ["for i = 1, 20 do redis.call('HEXISTS', KEYS[1], 'e1') end return redis.call('HVALS', KEYS[1])"],
  $FAILING: ['error(ARGV[1])'],
  $LIBRARY: [
    `#!lua name=large\n${COMMENT}local function f(keys, args) return #args end ${FUNCTIONS}
    redis.register_function{function_name = 'reader', callback = f, flags = {'no-writes'}}`,
  ],
  $REDIS_LIBRARY: [
    sealed(`\xf5${text(`#!lua name=dumped\n${COMMENT}redis.register_function('g', function() end)`)}`),
  ],
  $REDIS_COMPRESSED: [sealed(`\xf5${compressed('ab', 1900)}`.repeat(2))],
  $REDIS_EMPTY: [sealed('\xf5\0'.repeat(5000))],
  $PATTERNS: numbered(200, (index) => [`~prefix${index}:*`]),
  $SUBSCRIBERS: numbered(500, (index) => ['channel', `c${index}`, '1', 'pattern', `*[a-c]${index}`, '2']),
  $PUBLISHER: ["return redis.call('PUBLISH', ARGV[1], 'message')"],
  $TAGS: [`=${numbered(2000, (index) => [String(index)]).join(',')}|`],
};

export const LOGGED_REQUESTS: readonly string[] = requests(`
  ${SEARCH_REQUESTS.join(';')}

  kv.script.load LOAD $SCRIPT; kv.script.load LOAD $SCRIPT; kv.script.exists EXISTS $A $NAMES
  EVAL $SCRIPT 0; EVAL $SCRIPT 500 $NAMES $A; EVAL_RO $SCRIPT 0; EVALSHA $SHA 0; EVALSHA_RO $SHA 0 $A $NAMES
  EVAL $DENSE_SCRIPT 0; EVAL $DENSE_SCRIPT 0; EVAL $BROKEN_SCRIPT 0 => compiling; EVALSHA $A 0 => NOSCRIPT
  EVAL $READER 1 hash:long; EVAL $READER 1 hash:many; EVAL $FAILING 0 $A => user_script
  kv.function.load LOAD $LIBRARY; kv.function.load LOAD REPLACE $LIBRARY; FCALL f1 0; FCALL f2 0 $A $NAMES
  FCALL_RO reader 0; FCALL $A 0 => not found; kv.function.list LIST WITHCODE; kv.function.stats STATS
  kv.function.dump DUMP; kv.function.restore RESTORE $A => payload
  kv.function.restore RESTORE $REDIS_LIBRARY; kv.function.restore RESTORE $REDIS_COMPRESSED => too large
  kv.function.restore RESTORE $REDIS_EMPTY => too large

  kv.exec 0 0 500*(#SET,2,new,v); kv.exec 0 0 500*(#HEXISTS,2,hash:long,e1); kv.exec 0 0 9*(#GET,1,string)
  kv.exec 0 0 9*(#SET,2,new,$A); kv.exec 0 0 9*(#LRANGE,3,list:many,0,-1); kv.exec 0 0 500*(#SETBIT,3,other,9,1)
  kv.exec 0 0 50*(#EVALSHA,2,$SHA,0); kv.exec 0 0 9*(#EVAL,2,$SCRIPT,0); kv.exec 0 2000 2000*(key1,2)
  kv.exec.read 0 0 500*(#HEXISTS,2,hash:long,e1); kv.exec.read 0 0 9*(#LRANGE,3,list:many,0,-1)
  kv.exec 99999 2000 2000*(absent,0); kv.exec 99999 9 9*($KEY,0)
  kv.exec 0 0 #PXKV.STOPONERROR 0 #INCR 1 word 2000*(#GET,1,k)
  kv.exec 0 0 #PXKV.ROLLBACKONERROR 0 #DEL 500 $NAMES #SET 2 string v #FLUSHALL 0 #INCR 0 => rolled back

  kv.put new $A '' '' 1000; kv.put new v tags $TAGS ''; kv.delete new exists ''; kv.delete $KEY match $A
  kv.txn 2000 2000*(key1,exists,'') 0; kv.txn 9 9*(absent,tags,$TAGS) 0; kv.txn 0 2 2*(#kv.get,1,string)
  kv.txn 0 0 2000*(#kv.get,1,key1); kv.txn 0 500 500*(#kv.put,5,new,v,'','','')
  kv.session.open 0123456789abcdef; kv.once 0123456789abcdef 1 print #SET new $A
  kv.once 0123456789abcdef 2 print #LRANGE list:many 0 -1; kv.once 0123456789abcdef 2 print #LRANGE list:many 0 -1
  kv.once 0123456789abcdef 3 print #GET string; kv.session.end 0123456789abcdef

  kv.wait.begin process 1 0 #BLPOP $ABSENT 0; kv.wait.take process 1; kv.wait.end process 1
  kv.wait.begin process 2 0 #BLPOP list:long 0; kv.wait.begin process 3 0 #BLPOP $KEY 0 => WRONGTYPE
  kv.wait.begin process 4 0 #BZPOPMIN $NAMES 0; kv.wait.end.process process
  kv.wait.begin process 5 0 #BLMPOP 0 1 list:many LEFT COUNT 500; kv.delivery.settle process 0 5
  kv.delivery.settle process 2000 2000*(9); kv.delivery.settle process 0 2
  kv.delivery.pop process 7 #LPOP list:many 500; kv.delivery.pop process 8 #ZPOPMIN zset:many 500
  kv.delivery.pop process 9 #SPOP set:many 500; kv.delivery.settle process 0 7-9
  kv.wait.begin process 6 0 #BRPOP list:many 0; kv.delivery.expire process 0
  kv.upload.begin upload 600000 600000; kv.upload.piece upload 0 $A; kv.upload.drop upload
  kv.upload.run upload #SET => missing

  kv.acl.setuser SETUSER user on nopass +@all $PATTERNS ~[ehkn]*; kv.acl.setuser SETUSER user -get +get
  kv.as user - #EXISTS $NAMES; kv.as user - #SET $KEY $A; kv.as.read user - #EVALSHA_RO $SHA 0
  kv.as user - #EVAL $READER 1 hash:many; kv.as user - #kv.exec 0 0 500*(#SET,2,new,v)
  kv.in 1 #SET $KEY $A; kv.in 1 #kv.exec 0 0 500*(#SET,2,new,v); kv.in.read 1 #EXISTS $NAMES; kv.select 1
  kv.user.manage absent ''; kv.acl.deluser DELUSER user $NAMES

  kv.gateway.open g 1 1 default 7 30000; kv.gateway.resume g 1 2 default 1 0; kv.gateway.confirm 500*(2,9)
  kv.gateway.renew g 1 1 1; kv.gateway.end g 1 2 0; kv.gateway.close g 500*(1,0,0); kv.gateway.drop g 0

  kv.pause announce all; kv.pause enforce all 1; kv.pause expire; kv.pause end
  kv.logmessages 1; kv.publish 0 $KEY $A; kv.relay 1 none next 0 $KEY $A
  kv.subscribers $SUBSCRIBERS; kv.subscribers shard $A 1; EVAL $PUBLISHER 0 c1; EVAL $PUBLISHER 0 $KEY
  kv.pubsub CHANNELS *1; kv.pubsub SHARDCHANNELS *1; kv.pubsub NUMSUB $NAMES $A; kv.pubsub NUMPAT

  kv.function.delete DELETE large; kv.function.flush FLUSH; kv.script.flush FLUSH; kv.nop; kv.check
  kv.settings manage 200*(maxmemory-samples,5); kv.settings manage
  kv.config.set SET 200*(notify-keyspace-events,KEA); kv.scriptmemory 33554432; kv.safequota 999999999 1
  kv.replicate {}; kv.evict 0 $A; kv.growth 999999999 0`);
