/**
 * What people read about each command, in `COMMAND DOCS` and `docs/commands.md`, by Redis's groups. A line is
 *
 *     NAME arguments -- what it does -- how it differs from Redis, if it does
 *
 * `syntax.ts` explains the arguments. Subcommands that the connection answers bring their own texts.
 */

export const COMMAND_TEXTS = {
  generic: `
WAIT numreplicas timeout -- Count the other replicas that have the writes -- Never waits: a majority has them already
WAITAOF numlocal numreplicas timeout -- Count the disks that have the writes -- Never waits: a majority has them already
`,
  scripting: `
SCRIPT -- Manage scripts
SCRIPT|LOAD script -- Load a script -- For all replicas, and across restarts
SCRIPT|EXISTS sha1 ... -- Tell which scripts are loaded
SCRIPT|FLUSH [ASYNC|SYNC] -- Forget all scripts
SCRIPT|DEBUG NO -- Leave the debugger off -- There is no debugger
SCRIPT|KILL -- End the running script -- Never finds one: a budget ends scripts
FUNCTION -- Manage libraries of functions
FUNCTION|LOAD [REPLACE] code -- Load a library
FUNCTION|DELETE library -- Delete a library
FUNCTION|FLUSH [ASYNC|SYNC] -- Delete all libraries
FUNCTION|LIST [LIBRARYNAME pattern] [WITHCODE] -- List libraries
FUNCTION|DUMP -- Serialize all libraries -- In a format that Redis does not read
FUNCTION|RESTORE payload [FLUSH|APPEND|REPLACE] -- Load libraries from a dump -- Takes dumps of PaxosKV only
FUNCTION|STATS -- Count libraries and functions
FUNCTION|KILL -- End the running function -- Never finds one: a budget ends functions
`,
  pubsub: `
SUBSCRIBE channel ... -- Listen to channels
PSUBSCRIBE pattern ... -- Listen to the channels that match
SSUBSCRIBE shardchannel ... -- Listen to shard channels
UNSUBSCRIBE [channel ...] -- Stop listening to channels
PUNSUBSCRIBE [pattern ...] -- Stop listening to patterns
SUNSUBSCRIBE [shardchannel ...] -- Stop listening to shard channels
PUBSUB -- Inspect subscriptions -- counts for the whole cluster
`,
  transactions: `
MULTI -- Begin to queue commands
EXEC -- Execute the queue atomically -- Commands about the connection or the server run after all others
DISCARD -- Drop the queue and the watches
WATCH key ... -- Let EXEC fail if a key changes
UNWATCH -- Drop the watches
PXKV.SESSION -- Manage sessions for PXKV.ONCE -- Not in Redis
PXKV.SESSION|OPEN -- Return the id of a new session
PXKV.SESSION|END session -- End a session
PXKV.ONCE session sequence command [arg ...] -- Execute a command, or EXEC, once however often it is sent -- Not in Redis
`,
  connection: `
PING [message] -- Test the connection
ECHO message -- Return the message
HELLO [protover [AUTH username password] [SETNAME clientname]] -- Choose the protocol, and describe the server
AUTH [username] password -- Log in
SELECT index -- Choose a database -- Database 0 only
QUIT -- Close the connection
RESET -- Make the connection as new
CLIENT -- Manage connections -- Sees those of one port of one replica; no PAUSE
`,
  server: `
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
DEBUG subcommand [arg ...] -- Reach into the server -- Always refused
`,
  cluster: `
CLUSTER -- Describe the cluster -- On the cluster port only: one shard with all slots
READONLY -- Accept stale reads -- On both ports
READWRITE -- Return to linearizable reads -- On both ports
ASKING -- Follow an ASK redirection -- Without effect: slots never move
`,
} as const;
