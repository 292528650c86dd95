/**
 * What people read about each command, in `COMMAND DOCS` and `docs/commands.md`, by Redis's groups. A line is
 *
 *     NAME arguments -- what it does -- how it differs from Redis, if it does
 *
 * `syntax.ts` explains the arguments. Subcommands that the connection answers bring their own texts.
 */

const LIMIT = '[LIMIT offset count]';
const WHEN = '[NX|XX|GT|LT]';
const FIELDS = 'FIELDS numfields field ...';
const LIFETIME = 'EX seconds|PX milliseconds|EXAT unix-seconds|PXAT unix-milliseconds';
const SCAN = 'cursor [MATCH pattern] [COUNT count]';
const SORT = `key [BY pattern] ${LIMIT} [GET pattern] ... [ASC|DESC] [ALPHA]`;
const AGGREGATE = 'numkeys key ... [WEIGHTS weight ...] [AGGREGATE (SUM|MIN|MAX)]';
const UNIT = '(M|KM|FT|MI)';
const NEAREST = '[ASC|DESC] [COUNT count [ANY]]';
const WITH = '[WITHCOORD] [WITHDIST] [WITHHASH]';
const AREA = `(FROMMEMBER member|FROMLONLAT longitude latitude) (BYRADIUS radius ${UNIT}|BYBOX width height ${UNIT}) ${NEAREST}`;
const RADIUS = `radius ${UNIT} ${WITH} ${NEAREST}`;
const STORE = '[STORE destination|STOREDIST destination]';
const TRIM = '(MAXLEN|MINID) [=|~] threshold [LIMIT count]';
const CALL = 'numkeys [key ...] [arg ...]';
const NEWER = 'From Redis 7.4';

export const COMMAND_TEXTS = {
  string: `
GET key -- Return a value
SET key value [NX|XX] [GET] [${LIFETIME}|KEEPTTL] -- Set a value
SETNX key value -- Set a value if the key is absent
SETEX key seconds value -- Set a value with a lifetime
PSETEX key milliseconds value -- Set a value with a lifetime
GETSET key value -- Set a value and return the old one
GETDEL key -- Return a value and delete it
DELIFEQ key value -- Delete a key if it has this value -- From Valkey 9.0
GETEX key [${LIFETIME}|PERSIST] -- Return a value and change its deadline
MGET key ... -- Return several values
MSET (key value) ... -- Set several values
MSETNX (key value) ... -- Set several values if all keys are absent
APPEND key value -- Add to the end of a value
STRLEN key -- Return the length of a value
GETRANGE key start end -- Return a part of a value
SUBSTR key start end -- Return a part of a value
SETRANGE key offset value -- Overwrite a part of a value
INCR key -- Add 1
INCRBY key increment -- Add an integer
DECR key -- Subtract 1
DECRBY key decrement -- Subtract an integer
INCRBYFLOAT key number -- Add a number
LCS key1 key2 [LEN] [IDX] [MINMATCHLEN length] [WITHMATCHLEN] -- Find the longest common subsequence`,
  generic: `
DEL key ... -- Delete keys
UNLINK key ... -- Delete keys -- The same as DEL: both free memory in the background
EXISTS key ... -- Count the keys that exist
TYPE key -- Return the type of a key
RENAME key newkey -- Rename a key
RENAMENX key newkey -- Rename a key if the new name is free
COPY source destination [DB db] [REPLACE] -- Copy a key -- Database 0 only
MOVE key db -- Move a key to another database -- Refused: there is only one
DUMP key -- Serialize a value -- In a format that Redis does not read
RESTORE key ttl payload [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ frequency] -- Create a key from a dump -- Takes dumps of PaxosKV only
TOUCH key ... -- Count the keys that exist -- Keys have no access time
RANDOMKEY -- Return any key
SCAN ${SCAN} [TYPE type] -- List keys in parts -- The newest first; none twice, and none that is created meanwhile
KEYS pattern -- List the keys that match -- In byte order, without holding up other clients
SORT ${SORT} [STORE destination] -- Sort the elements of a collection
SORT_RO ${SORT} -- Sort without storing
OBJECT -- Inspect a key -- MULTI queues a wrong subcommand
OBJECT|ENCODING key -- Return how Redis would store the value -- Derived from the value
OBJECT|REFCOUNT key -- Count the references to a value -- Always 1
OBJECT|IDLETIME key -- Return the time since the last access -- Always 0
OBJECT|FREQ key -- Return how often a key is used -- Refused, as by Redis without LFU eviction
EXPIRE key seconds ${WHEN} -- Set a lifetime
PEXPIRE key milliseconds ${WHEN} -- Set a lifetime
EXPIREAT key unix-seconds ${WHEN} -- Set a deadline
PEXPIREAT key unix-milliseconds ${WHEN} -- Set a deadline
TTL key -- Return the seconds that are left
PTTL key -- Return the milliseconds that are left
EXPIRETIME key -- Return the deadline in seconds
PEXPIRETIME key -- Return the deadline in milliseconds
PERSIST key -- Remove the deadline
WAIT numreplicas timeout -- Count the other replicas that have the writes -- Never waits: a majority has them already
WAITAOF numlocal numreplicas timeout -- Count the disks that have the writes -- Never waits: a majority has them already`,
  hash: `
HSET key (field value) ... -- Set fields
HMSET key (field value) ... -- Set fields
HSETNX key field value -- Set a field if it is absent
HGET key field -- Return the value of a field
HMGET key field ... -- Return the values of several fields
HDEL key field ... -- Delete fields
HLEN key -- Count the fields
HSTRLEN key field -- Return the length of a value
HEXISTS key field -- Tell whether a field exists
HKEYS key -- Return all fields
HVALS key -- Return all values
HGETALL key -- Return all fields with their values
HINCRBY key field increment -- Add an integer to a field
HINCRBYFLOAT key field number -- Add a number to a field
HRANDFIELD key [count [WITHVALUES]] -- Return random fields
HSCAN key ${SCAN} [NOVALUES] -- List fields in parts -- NOVALUES is from Redis 7.4
HEXPIRE key seconds ${WHEN} ${FIELDS} -- Set the lifetime of fields -- ${NEWER}
HPEXPIRE key milliseconds ${WHEN} ${FIELDS} -- Set the lifetime of fields -- ${NEWER}
HEXPIREAT key unix-seconds ${WHEN} ${FIELDS} -- Set the deadline of fields -- ${NEWER}
HPEXPIREAT key unix-milliseconds ${WHEN} ${FIELDS} -- Set the deadline of fields -- ${NEWER}
HTTL key ${FIELDS} -- Return the seconds that fields have left -- ${NEWER}
HPTTL key ${FIELDS} -- Return the milliseconds that fields have left -- ${NEWER}
HEXPIRETIME key ${FIELDS} -- Return deadlines in seconds -- ${NEWER}
HPEXPIRETIME key ${FIELDS} -- Return deadlines in milliseconds -- ${NEWER}
HPERSIST key ${FIELDS} -- Remove the deadlines of fields -- ${NEWER}`,
  list: `
LPUSH key element ... -- Add at the head
RPUSH key element ... -- Add at the tail
LPUSHX key element ... -- Add at the head if the list exists
RPUSHX key element ... -- Add at the tail if the list exists
LPOP key [count] -- Take from the head
RPOP key [count] -- Take from the tail
LLEN key -- Count the elements
LRANGE key start stop -- Return a range
LINDEX key index -- Return one element
LSET key index element -- Replace one element
LINSERT key (BEFORE|AFTER) pivot element -- Add beside another element
LREM key count element -- Delete equal elements
LTRIM key start stop -- Keep only a range
LPOS key element [RANK rank] [COUNT count] [MAXLEN length] -- Find the positions of an element
LMOVE source destination (LEFT|RIGHT) (LEFT|RIGHT) -- Move an element to another list
RPOPLPUSH source destination -- Move the tail to the head of another list
LMPOP numkeys key ... (LEFT|RIGHT) [COUNT count] -- Take from the first list that exists
BLPOP key ... timeout -- Take from a head, or wait
BRPOP key ... timeout -- Take from a tail, or wait
BLMOVE source destination (LEFT|RIGHT) (LEFT|RIGHT) timeout -- LMOVE, or wait
BRPOPLPUSH source destination timeout -- RPOPLPUSH, or wait
BLMPOP timeout numkeys key ... (LEFT|RIGHT) [COUNT count] -- LMPOP, or wait`,
  set: `
SADD key member ... -- Add members
SREM key member ... -- Delete members
SMEMBERS key -- Return all members
SISMEMBER key member -- Tell whether a member exists
SMISMEMBER key member ... -- Tell which members exist
SCARD key -- Count the members
SPOP key [count] -- Take random members
SRANDMEMBER key [count] -- Return random members
SMOVE source destination member -- Move a member to another set
SINTER key ... -- Return the intersection
SINTERSTORE destination key ... -- Store the intersection
SINTERCARD numkeys key ... [LIMIT count] -- Count the intersection
SUNION key ... -- Return the union
SUNIONSTORE destination key ... -- Store the union
SDIFF key ... -- Return the difference
SDIFFSTORE destination key ... -- Store the difference
SSCAN key ${SCAN} -- List members in parts`,
  'sorted-set': `
ZADD key [NX|XX] [GT|LT] [CH] [INCR] (score member) ... -- Add members, or change their scores
ZINCRBY key number member -- Add to a score
ZREM key member ... -- Delete members
ZCARD key -- Count the members
ZSCORE key member -- Return a score
ZMSCORE key member ... -- Return several scores
ZRANK key member [WITHSCORE] -- Return a rank, from the lowest score
ZREVRANK key member [WITHSCORE] -- Return a rank, from the highest score
ZRANGE key start stop [BYSCORE|BYLEX] [REV] ${LIMIT} [WITHSCORES] -- Return a range
ZRANGESTORE destination source start stop [BYSCORE|BYLEX] [REV] ${LIMIT} -- Store a range
ZREVRANGE key start stop [WITHSCORES] -- Return a range of ranks, backwards
ZRANGEBYSCORE key min max [WITHSCORES] ${LIMIT} -- Return a range of scores
ZREVRANGEBYSCORE key max min [WITHSCORES] ${LIMIT} -- Return a range of scores, backwards
ZRANGEBYLEX key min max ${LIMIT} -- Return a range of names
ZREVRANGEBYLEX key max min ${LIMIT} -- Return a range of names, backwards
ZCOUNT key min max -- Count a range of scores
ZLEXCOUNT key min max -- Count a range of names
ZREMRANGEBYRANK key start stop -- Delete a range of ranks
ZREMRANGEBYSCORE key min max -- Delete a range of scores
ZREMRANGEBYLEX key min max -- Delete a range of names
ZPOPMIN key [count] -- Take the lowest
ZPOPMAX key [count] -- Take the highest
ZMPOP numkeys key ... (MIN|MAX) [COUNT count] -- Take from the first sorted set that exists
BZPOPMIN key ... timeout -- Take the lowest, or wait
BZPOPMAX key ... timeout -- Take the highest, or wait
BZMPOP timeout numkeys key ... (MIN|MAX) [COUNT count] -- ZMPOP, or wait
ZRANDMEMBER key [count [WITHSCORES]] -- Return random members
ZSCAN key ${SCAN} -- List members in parts
ZUNION ${AGGREGATE} [WITHSCORES] -- Return the union
ZINTER ${AGGREGATE} [WITHSCORES] -- Return the intersection
ZDIFF numkeys key ... [WITHSCORES] -- Return the difference
ZUNIONSTORE destination ${AGGREGATE} -- Store the union
ZINTERSTORE destination ${AGGREGATE} -- Store the intersection
ZDIFFSTORE destination numkeys key ... -- Store the difference
ZINTERCARD numkeys key ... [LIMIT count] -- Count the intersection`,
  stream: `
XADD key [NOMKSTREAM] [${TRIM}] (*|id) (field value) ... -- Add an entry
XLEN key -- Count the entries
XRANGE key start end [COUNT count] -- Return a range
XREVRANGE key end start [COUNT count] -- Return a range, backwards
XDEL key id ... -- Delete entries
XTRIM key ${TRIM} -- Delete the oldest entries -- Blocks for ~ are counted in entries, not in bytes
XREAD [COUNT count] [BLOCK milliseconds] STREAMS key ... id ... -- Return later entries, or wait
XSETID key id [ENTRIESADDED count] [MAXDELETEDID id] -- Set the last id
XGROUP -- Manage consumer groups
XGROUP|CREATE key group (id|$) [MKSTREAM] [ENTRIESREAD count] -- Create a group
XGROUP|SETID key group (id|$) [ENTRIESREAD count] -- Set where a group reads on
XGROUP|DESTROY key group -- Delete a group
XGROUP|CREATECONSUMER key group consumer -- Create a consumer
XGROUP|DELCONSUMER key group consumer -- Delete a consumer
XREADGROUP GROUP group consumer [COUNT count] [BLOCK milliseconds] [NOACK] STREAMS key ... id ... -- Deliver entries to a consumer, or wait
XACK key group id ... -- Acknowledge entries
XPENDING key group [[IDLE milliseconds] start end count [consumer]] -- List entries that are not acknowledged
XCLAIM key group consumer min-idle-time id ... [IDLE milliseconds] [TIME unix-milliseconds] [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID id] -- Take over pending entries
XAUTOCLAIM key group consumer min-idle-time start [COUNT count] [JUSTID] -- Find idle entries and take them over
XINFO -- Inspect a stream
XINFO|STREAM key [FULL [COUNT count]] -- Describe a stream
XINFO|GROUPS key -- Describe the groups of a stream
XINFO|CONSUMERS key group -- Describe the consumers of a group`,
  bitmap: `
GETBIT key offset -- Return a bit
SETBIT key offset bit -- Set a bit
BITCOUNT key [start end [BYTE|BIT]] -- Count the ones
BITPOS key bit [start [end [BYTE|BIT]]] -- Find the first one or zero
BITOP (AND|OR|XOR|NOT) destination key ... -- Combine values bit by bit
BITFIELD key [GET type offset|SET type offset value|INCRBY type offset increment|OVERFLOW (WRAP|SAT|FAIL)] ... -- Read and change integers within a value
BITFIELD_RO key [GET type offset] ... -- Read integers within a value`,
  hyperloglog: `
PFADD key [element ...] -- Add elements
PFCOUNT key ... -- Estimate the number of distinct elements -- Does not write the estimate into the value. An estimate above 2^63 - 1 is returned as 2^63 - 1, not as a negative number
PFMERGE destination [source ...] -- Store the union
PFDEBUG subcommand key -- Inspect the registers
PFSELFTEST -- Check the estimates`,
  geo: `
GEOADD key [NX|XX] [CH] (longitude latitude member) ... -- Add places
GEOPOS key [member ...] -- Return coordinates
GEOHASH key [member ...] -- Return geohashes
GEODIST key member1 member2 [M|KM|FT|MI] -- Return a distance
GEOSEARCH key ${AREA} ${WITH} -- Find the places in an area
GEOSEARCHSTORE destination source ${AREA} [STOREDIST] -- Store the places in an area
GEORADIUS key longitude latitude ${RADIUS} ${STORE} -- Find places around a point
GEORADIUSBYMEMBER key member ${RADIUS} ${STORE} -- Find places around a member
GEORADIUS_RO key longitude latitude ${RADIUS} -- Find places around a point
GEORADIUSBYMEMBER_RO key member ${RADIUS} -- Find places around a member`,
  scripting: `
EVAL script ${CALL} -- Run a Lua script -- A script over its budget is ended and undone
EVALSHA sha1 ${CALL} -- Run a loaded script
EVAL_RO script ${CALL} -- Run a script that only reads
EVALSHA_RO sha1 ${CALL} -- Run a loaded script that only reads
SCRIPT -- Manage scripts
SCRIPT|LOAD script -- Load a script -- For all replicas, and across restarts
SCRIPT|EXISTS sha1 ... -- Tell which scripts are loaded
SCRIPT|FLUSH [ASYNC|SYNC] -- Forget all scripts
SCRIPT|DEBUG NO -- Leave the debugger off -- There is no debugger
SCRIPT|KILL -- End the running script -- Never finds one: a budget ends scripts
FCALL function ${CALL} -- Call a function
FCALL_RO function ${CALL} -- Call a function that only reads
FUNCTION -- Manage libraries of functions
FUNCTION|LOAD [REPLACE] code -- Load a library
FUNCTION|DELETE library -- Delete a library
FUNCTION|FLUSH [ASYNC|SYNC] -- Delete all libraries
FUNCTION|LIST [LIBRARYNAME pattern] [WITHCODE] -- List libraries
FUNCTION|DUMP -- Serialize all libraries -- In a format that Redis does not read
FUNCTION|RESTORE payload [FLUSH|APPEND|REPLACE] -- Load libraries from a dump -- Takes dumps of PaxosKV only
FUNCTION|STATS -- Count libraries and functions
FUNCTION|KILL -- End the running function -- Never finds one: a budget ends functions`,
  pubsub: `
PUBLISH channel message -- Send a message -- returns 0 in a script
SPUBLISH shardchannel message -- Send a message to a shard channel -- returns 0 in a script
SUBSCRIBE channel ... -- Listen to channels
PSUBSCRIBE pattern ... -- Listen to the channels that match
SSUBSCRIBE shardchannel ... -- Listen to shard channels
UNSUBSCRIBE [channel ...] -- Stop listening to channels
PUNSUBSCRIBE [pattern ...] -- Stop listening to patterns
SUNSUBSCRIBE [shardchannel ...] -- Stop listening to shard channels
PUBSUB -- Inspect subscriptions -- counts for the whole cluster`,
  transactions: `
MULTI -- Begin to queue commands
EXEC -- Execute the queue atomically -- Commands about the connection or the server run after all others
DISCARD -- Drop the queue and the watches
WATCH key ... -- Let EXEC fail if a key changes
UNWATCH -- Drop the watches
PXKV.STOPONERROR -- Skip the rest of a transaction after its next error -- Not in Redis
PXKV.ROLLBACKONERROR -- Roll back a transaction at its next error -- Not in Redis
PXKV.SESSION -- Manage sessions for PXKV.ONCE -- Not in Redis
PXKV.SESSION|OPEN -- Return the id of a new session
PXKV.SESSION|END session -- End a session
PXKV.ONCE session sequence command [arg ...] -- Execute a command, or EXEC, once however often it is sent -- Not in Redis`,
  connection: `
PING [message] -- Test the connection
ECHO message -- Return the message
HELLO [protover [AUTH username password] [SETNAME clientname]] -- Choose the protocol, and describe the server
AUTH [username] password -- Log in
SELECT index -- Choose a database -- Database 0 only
QUIT -- Close the connection
RESET -- Make the connection as new
CLIENT -- Manage connections -- Sees those of one port of one replica; no PAUSE`,
  server: `
DBSIZE -- Count the keys -- Counts expired keys until they are deleted
FLUSHALL [ASYNC|SYNC] -- Delete all keys
FLUSHDB [ASYNC|SYNC] -- Delete all keys
SWAPDB index1 index2 -- Swap two databases -- Database 0 only
TIME -- Return the time -- That of the cluster, which deadlines follow
ACL -- Manage users -- For the whole cluster
COMMAND -- Describe all commands
CONFIG -- Read and change parameters -- Few can be changed, and those for the whole cluster
INFO [section ...] -- Describe the replica -- The fields that apply, and a section paxoskv
ROLE -- Return the role in replication -- Every replica is a master, since all take writes
LASTSAVE -- Return when the data was last saved -- Always now
MONITOR -- Show commands as they are executed -- Those of the Redis clients of one replica
SLOWLOG -- Inspect slow commands -- Durations include disks and quorum
LATENCY -- Inspect spikes of latency -- Durations include disks and quorum
MEMORY -- Inspect memory -- USAGE is what a key takes of the data quota
MODULE -- Inspect modules -- There are none
DEBUG subcommand [arg ...] -- Reach into the server -- Always refused`,
  cluster: `
CLUSTER -- Describe the cluster -- On the cluster port only: one shard with all slots
READONLY -- Accept stale reads -- On both ports
READWRITE -- Return to linearizable reads -- On both ports
ASKING -- Follow an ASK redirection -- Without effect: slots never move`,
} as const;

export type CommandGroup = keyof typeof COMMAND_TEXTS;
