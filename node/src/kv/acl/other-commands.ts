/**
 * The commands of Redis 7.2 that the state machine does not execute: those that a connection answers, and
 * those that PaxosKV lacks. ACL rules may name all of them, so that rules written for Redis are valid.
 * Replicas consult this list while they apply the log, which is why it cannot be derived from the servers,
 * and why it must not change within a cluster version. A declaration in `kv/commands` takes precedence over
 * it.
 */
import { keyAt, keysFrom, type KeySpec } from '../declaration/key-specs.ts';

/** The names by their categories, with a subcommand after a bar. A command that is not `fast` is `slow`. */
export const OTHER_COMMANDS: Readonly<Record<string, string>> = {
  slow: `acl|cat acl|genpass acl|help acl|whoami cluster|countkeysinslot cluster|getkeysinslot cluster|help
    cluster|info cluster|keyslot cluster|links cluster|myid cluster|myshardid cluster|nodes cluster|shards
    cluster|slots config|help latency|help memory|doctor memory|help memory|malloc-stats memory|purge
    memory|stats module|help pubsub|help slowlog|help`,
  read: 'memory|usage',
  'read fast': 'lolwut',
  'admin dangerous': `acl|deluser acl|dryrun acl|getuser acl|list acl|load acl|log acl|save acl|setuser
    acl|users bgrewriteaof bgsave cluster|addslots cluster|addslotsrange cluster|bumpepoch
    cluster|count-failure-reports cluster|delslots cluster|delslotsrange cluster|failover cluster|flushslots
    cluster|forget cluster|meet cluster|replicas cluster|replicate cluster|reset cluster|saveconfig
    cluster|set-config-epoch cluster|setslot cluster|slaves config|get config|resetstat config|rewrite
    config|set debug failover latency|doctor latency|graph latency|histogram latency|history latency|latest
    latency|reset module|list module|load module|loadex module|unload monitor psync replconf replicaof save
    shutdown slaveof slowlog|get slowlog|len slowlog|reset sync`,
  'admin fast dangerous': 'lastsave role',
  'admin dangerous connection': `client|kill client|list client|no-evict client|pause client|unblock
    client|unpause`,
  connection: `client|caching client|getname client|getredir client|help client|id client|info
    client|no-touch client|reply client|setinfo client|setname client|tracking client|trackinginfo command
    command|count command|docs command|getkeys command|getkeysandflags command|help command|info
    command|list wait waitaof`,
  'fast connection': 'asking auth echo hello ping quit readonly readwrite reset select',
  dangerous: 'info',
  'keyspace write dangerous': 'migrate restore-asking',
  pubsub: `psubscribe pubsub|channels pubsub|numpat pubsub|numsub pubsub|shardchannels pubsub|shardnumsub
    punsubscribe ssubscribe subscribe sunsubscribe unsubscribe`,
  scripting: `function|dump function|help function|kill function|list function|stats script|debug
    script|exists script|flush script|help script|kill script|load`,
  'write scripting': 'function|delete function|flush function|load function|restore',
  'fast transaction': 'discard multi unwatch watch',
  transaction: 'exec pxkv.session|help',
  'admin dangerous search': 'ft.config|get ft.config|set',
  search: 'ft.config|help',
  'write transaction': 'pxkv.once pxkv.session|end pxkv.session|open',
};

/** The commands of that list which ACL rules could not name from the start. */
export const LATER_COMMANDS: ReadonlySet<string> = new Set(['ft.config']);

export const OTHER_KEY_SPECS: Readonly<Record<string, readonly KeySpec[]>> = {
  watch: [keysFrom(1, 'RO')],
  'memory|usage': [keyAt(2, 'RO')],
};

/** All arguments of these commands are channels or patterns. */
export const SUBSCRIBE_COMMANDS: ReadonlySet<string> = new Set(['subscribe', 'psubscribe', 'ssubscribe']);
