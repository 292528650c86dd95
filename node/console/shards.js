/** The table of all shards. It is hidden unless the cluster is sharded. */
import { byId, make, setHidden, setText } from './elements.js';
import { addLiveTable } from './live-table.js';
import { grouped, size } from './numbers.js';

/** @import {FeedMessage} from '../src/servers/admin/console/feed-message.ts' */
/** @import {ShardHealth, ShownShard} from '../src/servers/admin/console/shard-meter.ts' */
/** @import {Rows} from './elements.js' */
/** @typedef {ShownShard & {isHere: boolean}} Line */

/** Each cell has a value and an optional note. @type {Record<string, (line: Line) => string[]>} */
const COLUMNS = {
  Shard: ({ shard, isHere }) => [`${shard}${isHere ? ' (this one)' : ''}`],
  State: ({ health }) => [health],
  'Hash slots': ({ slots, split }) => [slots, split ? `${split.slots} moving to shard ${split.target}` : ''],
  Leader: ({ leader }) => (leader === null ? [] : [leader]),
  Voters: ({ figures }) => (figures ? [`${figures.healthyVoters} of ${figures.voters}`] : []),
  Keys: ({ figures }) => (figures ? [grouped(figures.keys)] : []),
  Data: ({ figures }) =>
    figures
      ? [size(figures.dataBytes), figures.quotaBytes === 0 ? '' : `of ${size(figures.quotaBytes)}`]
      : [],
  Changes: ({ changesPerSecond }) => (changesPerSecond === null ? [] : [`${grouped(changesPerSecond)} /s`]),
};

/** @type {Partial<Record<ShardHealth, string>>} */
const TONES = { serving: 'settled', unreachable: 'away', 'no leader': 'away', 'not joined': 'away' };

export class Shards {
  #panel = byId('shards');
  #note = make('small');
  /** @type {Rows<Line> | undefined} */
  #rows;

  /** @param {FeedMessage} frame */
  show({ shard: own, shards = [] }) {
    setHidden(this.#panel, own === undefined);
    if (own === undefined) return;
    this.#rows ??= this.#addTable();
    setText(this.#note, `the panels below this table show only shard ${own}`);
    this.#rows.show(
      shards.map((each) => ({ ...each, isHere: each.shard === own })),
      ({ shard }) => String(shard),
    );
  }

  #addTable() {
    this.#panel.append(make('h2', {}, 'Shards', this.#note));
    return addLiveTable(this.#panel, COLUMNS, ({ health }) => TONES[health] ?? 'unsettled');
  }
}
