/** Whether a cluster works, according to its replicas. This does not depend on the operator. */
import { CLUSTER_RESPONDS, LEADER_IS_KNOWN, LEADER_RESPONDS } from '../panels/evidence.ts';
import { ONLY_REPLICAS, ofClusters, PER_CLUSTER, PER_POD } from '../panels/label-selectors.ts';
import { CRITICAL, OK, type ValueText, WARNING } from '../panels/thresholds.ts';
import { SERVED_HASH_SLOTS } from './shards.ts';
import { READY_VOTERS, VOTERS } from './shared-queries.ts';

interface State {
  readonly text: string;
  readonly color: string;
  /** Has a result for each cluster in this state. */
  readonly when: string;
}

const DURABLE = ofClusters('paxoskv_durable_slot');
const CHOSEN = ofClusters('paxoskv_chosen_slot');
const SHARDED = `${ofClusters('paxoskv_shards')} > 0`;
const DATA = ofClusters('paxoskv_data_bytes');

function atLeader(expression: string): string {
  return `(${expression}) and ${LEADER_RESPONDS}`;
}

function inRole(role: string): string {
  return `${ofClusters('paxoskv_replication_info', `role="${role}"`)} and on (${PER_POD}) ${LEADER_RESPONDS}`;
}

const ALL_READY = `${READY_VOTERS} >= ${VOTERS} and on (${PER_CLUSTER}) ${LEADER_RESPONDS}`;

/** The first state that applies is shown. Its value is its index. */
const STATES: readonly State[] = [
  {
    text: 'no response',
    color: CRITICAL,
    when: `${ofClusters('up', ONLY_REPLICAS)} unless on (${PER_CLUSTER}) ${CLUSTER_RESPONDS}`,
  },
  {
    text: 'no leader',
    color: CRITICAL,
    when: `${CLUSTER_RESPONDS} unless on (${PER_CLUSTER}) ${LEADER_IS_KNOWN}`,
  },
  {
    text: 'writes stalled',
    color: CRITICAL,
    // A slot has waited a minute for a quorum, or the leader's own disk hangs.
    when: atLeader(
      `${DURABLE} offset 1m > ${CHOSEN} and ${DURABLE} > ${CHOSEN} or ${ofClusters('paxoskv_log_write_under_way_seconds')} > 10`,
    ),
  },
  {
    text: 'shard down',
    color: CRITICAL,
    when: `${SERVED_HASH_SLOTS} < 16384 and on (${PER_CLUSTER}) ${SHARDED}`,
  },
  { text: 'fenced', color: CRITICAL, when: inRole('fenced') },
  { text: 'switching over', color: WARNING, when: inRole('giving') },
  {
    text: 'disk full',
    color: CRITICAL,
    when: atLeader(`${ofClusters('paxoskv_growth_stopped_by_disk')} == 1`),
  },
  {
    text: 'quota reached',
    color: CRITICAL,
    // A cache is meant to be full.
    when: atLeader(
      `(${DATA} - ${ofClusters('paxoskv_data_evictable_bytes')}) >= (${ofClusters('paxoskv_data_quota_bytes')} > 0)`,
    ),
  },
  {
    text: 'standby lags',
    color: WARNING,
    // A new shard begins as a standby, and lags until it has copied its keys.
    when: atLeader(`${ofClusters('paxoskv_standby_lag_seconds')} > 60 unless on (${PER_CLUSTER}) ${SHARDED}`),
  },
  { text: 'standby', color: OK, when: `${ALL_READY} and on (${PER_CLUSTER}) (${inRole('standby')})` },
  { text: 'serving', color: OK, when: ALL_READY },
  { text: 'degraded', color: WARNING, when: CLUSTER_RESPONDS },
];

/** One value for each cluster that has scrape targets. */
export const STATUS: string = STATES.map(
  ({ when }, value) => `${value} * group by (${PER_CLUSTER}) (${when})`,
).join(' or ');

/** For a single cluster, which also counts as not responding if its pods no longer exist. */
export const STATUS_OR_NO_RESPONSE: string = `${STATUS} or on() vector(0)`;

export const STATUS_TEXTS: readonly ValueText[] = STATES.map(({ text, color }, value) => ({
  value,
  text,
  color,
}));
