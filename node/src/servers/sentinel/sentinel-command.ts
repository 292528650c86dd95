/** The replies that describe the cluster as one monitored master: `SENTINEL`, `INFO` and `ROLE`. Pure. */
import { wrongArity } from '../../kv/declaration/command.ts';
import { quotable } from '../../kv/error-replies.ts';
import { ErrorReply, mapOf, NULL_ARRAY, type Reply, Status } from '../../../lib/redis/reply.ts';
import { PAXOSKV_VERSION, REDIS_VERSION } from '../../../lib/release.ts';
import { isInPrimary } from '../resp/replication-roles.ts';
import { nodeId } from '../resp/topology.ts';
import { DOWN_AFTER_MS } from './limits.ts';
import type { ClusterView, Endpoint, ListedReplica, NamedMaster } from './named-master.ts';
import { hostAndPort } from '../../../lib/addresses.ts';

/** What this Sentinel knows at one moment. */
export interface SentinelState {
  readonly name: string;
  /** The port at which clients reach this Sentinel, minus the one at which they reach its Redis port. */
  readonly portOffset: number;
  /** The addresses to list as Sentinels instead of those of the members. */
  readonly sentinels: readonly Endpoint[] | undefined;
  readonly master: NamedMaster | undefined;
  /** Empty unless the other members present themselves as replicas of the master. */
  readonly replicas: readonly ListedReplica[];
  readonly view: ClusterView;
  readonly voters: number;
}

/** A TCP port has 16 bits. */
const PORT_MAX = 65_535;
const NO_SUCH_MASTER = new ErrorReply('ERR No such master with that name');
/** Clients ask the next Sentinel after an error, whereas some take nil for a wrong name and give up. */
const NO_MASTER = new ErrorReply(
  'IDONTKNOW This replica knows no healthy master; ask another Sentinel, or try again',
);
const NOT_PRIMARY = new ErrorReply(
  'IDONTKNOW This cluster is not the primary; ask a Sentinel of the primary cluster',
);

const MANAGED_BY_MEMBERSHIP = 'the cluster monitors itself; use paxosctl member to change its replicas';
const SET_BY_OPTIONS = 'use the --sentinel options of the replicas';
const REFUSED: ReadonlyMap<string, string> = new Map([
  ['failover', 'the cluster elects its own leader; to move clients off a replica, stop that replica'],
  ['monitor', MANAGED_BY_MEMBERSHIP],
  ['remove', MANAGED_BY_MEMBERSHIP],
  ['reset', MANAGED_BY_MEMBERSHIP],
  ['set', SET_BY_OPTIONS],
  ['config', SET_BY_OPTIONS],
  ['flushconfig', SET_BY_OPTIONS],
]);

interface Subcommand {
  /** If true, the only argument is the name of the master. If false, the subcommand takes no arguments. */
  readonly takesName: boolean;
  readonly run: (state: SentinelState) => Reply;
}

const SUBCOMMANDS: ReadonlyMap<string, Subcommand> = new Map<string, Subcommand>([
  ['get-master-addr-by-name', { takesName: true, run: masterAddress }],
  [
    'master',
    { takesName: true, run: (state) => (isUp(state.master) ? entry(state, state.master) : NO_MASTER) },
  ],
  ['masters', { takesName: false, run: (state) => (state.master ? [entry(state, state.master)] : []) }],
  ['replicas', { takesName: true, run: replicaEntries }],
  ['slaves', { takesName: true, run: replicaEntries }],
  ['sentinels', { takesName: true, run: otherSentinels }],
  ['ckquorum', { takesName: true, run: checkQuorum }],
  ['myid', { takesName: false, run: ({ view }) => nodeId(view.id) }],
  ['help', { takesName: false, run: help }],
]);

export function sentinelReply(state: SentinelState, [given, ...args]: readonly string[]): Reply {
  if (given === undefined) return wrongArity('sentinel');
  const name = given.toLowerCase();
  const advice = REFUSED.get(name);
  if (advice !== undefined)
    return new ErrorReply(`ERR SENTINEL ${name.toUpperCase()} is not supported: ${advice}`);
  const subcommand = SUBCOMMANDS.get(name);
  if (subcommand === undefined)
    return new ErrorReply(`ERR unknown subcommand '${quotable(given)}'. Try SENTINEL HELP.`);
  if (args.length !== Number(subcommand.takesName)) return wrongArity(`sentinel|${name}`);
  if (subcommand.takesName && args[0] !== state.name)
    return name === 'get-master-addr-by-name' ? NULL_ARRAY : NO_SUCH_MASTER;
  return subcommand.run(state);
}

/** The text of `INFO`. Without arguments it has all sections. */
export function infoText(state: SentinelState, args: readonly string[]): string {
  const { name, master, replicas, view } = state;
  const sections = {
    Server: [
      `redis_version:${REDIS_VERSION}`,
      `paxoskv_version:${PAXOSKV_VERSION}`,
      'redis_mode:sentinel',
      `run_id:${nodeId(view.id)}`,
    ],
    Sentinel: [`sentinel_masters:${master === undefined ? 0 : 1}`, 'sentinel_tilt:0'],
  };
  if (master !== undefined) {
    const status = master.isDown ? 'sdown' : 'ok';
    sections.Sentinel.push(
      `master0:name=${name},status=${status},address=${master.host}:${master.port},slaves=${replicas.length},sentinels=${view.members.length}`,
    );
  }
  const wanted = args.map((each) => each.toLowerCase());
  const wantsAll =
    wanted.length === 0 || wanted.some((each) => ['all', 'default', 'everything'].includes(each));
  return Object.entries(sections)
    .filter(([title]) => wantsAll || wanted.includes(title.toLowerCase()))
    .map(([title, lines]) => `# ${title}\r\n${lines.join('\r\n')}\r\n`)
    .join('\r\n');
}

function isUp(master: NamedMaster | undefined): master is NamedMaster {
  return master !== undefined && !master.isDown;
}

/**
 * Like Redis, it names a master that is down until another replaces it. The exception is this replica itself,
 * which may be cut off from the others while it still accepts connections.
 */
function masterAddress({ master, view }: SentinelState): Reply {
  if (!isInPrimary(view)) return NOT_PRIMARY;
  if (master === undefined || (master.isDown && master.id === view.id)) return NO_MASTER;
  return [master.host, String(master.port)];
}

function entry({ name, view, voters, replicas }: SentinelState, master: NamedMaster): Reply {
  return mapOf({
    name,
    ip: master.host,
    port: String(master.port),
    runid: master.id === undefined ? '' : nodeId(master.id),
    flags: master.isDown ? 's_down,master' : 'master',
    'down-after-milliseconds': String(DOWN_AFTER_MS),
    'role-reported': 'master',
    'num-slaves': String(replicas.length),
    'num-other-sentinels': String(Math.max(0, view.members.length - 1)),
    quorum: String(Math.floor(voters / 2) + 1),
  });
}

function replicaEntries({ master, replicas }: SentinelState): Reply {
  if (master === undefined) return [];
  return replicas.map(({ id, host, port }) =>
    mapOf({
      name: hostAndPort(host, port),
      ip: host,
      port: String(port),
      runid: nodeId(id),
      flags: 'slave',
      'down-after-milliseconds': String(DOWN_AFTER_MS),
      'role-reported': 'slave',
      'master-link-status': master.isDown ? 'err' : 'ok',
      'master-host': master.host,
      'master-port': String(master.port),
      'slave-priority': '100',
    }),
  );
}

/**
 * The configuration does not store Sentinel ports, so each is derived from the member's Redis port. Behind a
 * fixed address, clients may be unable to reach single members, so only configured addresses are listed.
 */
function otherSentinels({ master, view, portOffset, sentinels }: SentinelState): Reply {
  if (sentinels !== undefined) {
    return sentinels.map(({ host, port }) =>
      mapOf({ name: hostAndPort(host, port), ip: host, port: String(port), runid: '', flags: 'sentinel' }),
    );
  }
  if (master !== undefined && master.id === undefined) return [];
  return view.members.flatMap(({ id, addresses: { host, redisPort }, connected }) => {
    const port = redisPort + portOffset;
    if (id === view.id || redisPort === 0 || port < 1 || port > PORT_MAX) return [];
    const flags = connected ? 'sentinel' : 's_down,sentinel,disconnected';
    return [mapOf({ name: nodeId(id), ip: host, port: String(port), runid: nodeId(id), flags })];
  });
}

function checkQuorum({ view }: SentinelState): Reply {
  if (!view.ready) return new ErrorReply('NOQUORUM This replica is not ready; paxosctl status shows why');
  const usable = view.members.filter(({ id, connected }) => connected || id === view.id).length;
  return new Status(`OK ${usable} usable Sentinels. Quorum and failover authorization can be reached`);
}

function help(): Reply {
  const lines = [...SUBCOMMANDS].map(
    ([name, { takesName }]) => `${name.toUpperCase()}${takesName ? ' <master-name>' : ''}`,
  );
  return ['SENTINEL <subcommand> [<arg>]. Subcommands are:', ...lines].map((line) => new Status(line));
}
