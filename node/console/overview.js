/** Key figures of the cluster: role, leader, ballot, voters, data. */
import { byId, make, setText } from './elements.js';
import { counted, grouped, lapse, size } from './numbers.js';

/** @import {FeedMessage} from '../src/servers/admin/console/feed-message.ts' */

/** @type {readonly (readonly [string, string, (frame: FeedMessage) => readonly [string, string]])[]} */
const FIGURES = [
  [
    'role',
    'Role',
    (frame) => {
      const { cluster, replication } = leading(frame);
      const lagMs = replication?.following?.lagMs;
      const role =
        frame.shard === undefined
          ? (replication?.role ?? 'primary')
          : `${replication?.target ? 'new ' : ''}shard ${frame.shard}`;
      return [
        cluster === undefined ? 'none' : role,
        lagMs === undefined ? '' : `lag: ${(lagMs / 1000).toFixed(1)} s`,
      ];
    },
  ],
  [
    'leader',
    'Leader',
    ({ replicas, leader }) => {
      const found = replicas.find(({ id }) => id === leader);
      return found === undefined ? ['none', ''] : [found.name, found.id];
    },
  ],
  [
    'ballot',
    'Ballot',
    (frame) => {
      const { ballot } = leading(frame);
      const promised = frame.replicas.map(({ report }) => report?.promised ?? '').toSorted(byRound);
      const highest = promised.at(-1) ?? ballot;
      return [
        `round ${roundOf(ballot)}`,
        roundOf(highest) > roundOf(ballot) ? `promised: round ${roundOf(highest)}` : 'the highest promised',
      ];
    },
  ],
  [
    'voters',
    'Voters',
    ({ voters, votersAnswering, quorum }) => [
      `${votersAnswering} of ${voters} reachable`,
      `quorum: ${quorum}`,
    ],
  ],
  [
    'slot',
    'Chosen slot',
    (frame) => [grouped(leading(frame).chosen), `revision ${grouped(leading(frame).revision)}`],
  ],
  [
    'keys',
    'Keys',
    (frame) => [
      grouped(leading(frame).keys),
      frame.shard === undefined ? 'in all databases' : 'in this shard',
    ],
  ],
  ['data', 'Data', (frame) => [size(leading(frame).data.bytes), quotaText(frame)]],
  [
    'commands',
    'Commands',
    ({ replicas, shard }) => {
      const rates = replicas.map(({ report }) => report?.latencies?.command.rate ?? 0);
      const sum = rates.reduce((total, rate) => total + rate, 0);
      return [
        `${grouped(Math.round(sum))} /s`,
        shard === undefined ? 'across all replicas' : 'in this shard',
      ];
    },
  ],
];

export class Overview {
  /** @type {Map<string, {value: HTMLElement, note: HTMLElement}>} */
  #figures = new Map();

  constructor() {
    const list = make('dl');
    for (const [name, title] of FIGURES) {
      const [value, note] = [make('span', { 'data-figure': name }), make('small')];
      list.append(make('div', {}, make('dt', {}, title), make('dd', {}, value, note)));
      this.#figures.set(name, { value, note });
    }
    byId('overview').append(list);
  }

  /** @param {FeedMessage} frame */
  show(frame) {
    for (const [name, , textsOf] of FIGURES) {
      const [value, note] = textsOf(frame);
      const figure = this.#figures.get(name);
      if (figure === undefined) continue;
      setText(figure.value, value);
      setText(figure.note, note);
    }
  }
}

/** Returns the leader's status or, if there is no leader, the status of the replica that serves the page. */
function leading(/** @type {FeedMessage} */ { replicas, leader, here }) {
  return replicas.find(({ id }) => id === leader)?.report ?? here;
}

/** @param {FeedMessage} frame */
function quotaText(frame) {
  const { data, usage } = leading(frame);
  const quota = data.quotaBytes === 0 ? 'no quota' : `quota: ${size(data.quotaBytes)}`;
  const isExempt = !usage.budgetEnforced && usage.safeQuotaBytes > 0;
  if (isExempt) return `${quota}; safe: ${size(usage.safeQuotaBytes)}`;
  const { residentBytes = 0, coldBytes = 0, coldWaitedMs = 0 } = usage;
  if (coldBytes === 0) return quota;
  return `${quota}; in memory: ${size(residentBytes)}; on disk: ${size(coldBytes)}; waited for reads: ${lapse(coldWaitedMs)}`;
}

/** @param {string} ballot */
function roundOf(ballot) {
  return Number(ballot.split('.')[0]);
}

/** @param {string} one @param {string} other */
function byRound(one, other) {
  return roundOf(one) - roundOf(other);
}

/** @param {FeedMessage} frame */
export function identityText({ here, replicas, shard }) {
  const own = replicas.find(({ isHere }) => isHere);
  const cluster = here.cluster === undefined ? 'no cluster yet' : `cluster ${here.cluster.slice(0, 8)}`;
  // Each shard has a cluster ID of its own, but all of them have the same lineage.
  const group =
    shard === undefined ? cluster : `cluster ${here.replication?.lineage.slice(0, 8)}, shard ${shard}`;
  return `${group}, ${counted(replicas.length, 'member')}, seen from ${own?.name ?? here.id}`;
}
