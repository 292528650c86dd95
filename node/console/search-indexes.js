/** The table of search indexes. It is hidden unless there is one. */
import { byId, make, setHidden, setText } from './elements.js';
import { addLiveTable } from './live-table.js';
import { grouped, size } from './numbers.js';

/** @import {SearchIndexStatus} from '../lib/admin-api/replica-status.ts' */
/** @import {FeedMessage} from '../src/servers/admin/console/feed-message.ts' */
/** @import {Rows} from './elements.js' */

/** @typedef {SearchIndexStatus & {position: number}} Line */

/** @type {Record<string, (line: Line) => string[]>} */
const COLUMNS = {
  Index: ({ name, keyType }) => [name, keyType === 'json' ? 'on JSON documents' : 'on hashes'],
  Database: ({ db }) => [String(db)],
  State: ({ state }) => [state, state === 'paused' ? 'the build waits for space' : ''],
  Documents: ({ documents }) => [grouped(documents)],
  Failed: ({ failedDocuments }) => [grouped(failedDocuments), failedDocuments > 0 ? 'FT.INFO says why' : ''],
  Size: ({ bytes }) => [size(bytes)],
};

/** @type {Record<string, string>} */
const TONES = { ready: 'settled', paused: 'away' };

export class SearchIndexes {
  #panel = byId('search-indexes');
  #note = make('small');
  /** @type {Rows<Line> | undefined} */
  #rows;

  /** @param {FeedMessage} frame */
  show({ search }) {
    const { count = 0, indexes = [] } = search ?? {};
    setHidden(this.#panel, count === 0);
    if (count === 0) return;
    this.#rows ??= this.#addTable();
    setText(this.#note, count > indexes.length ? `the first ${indexes.length} of ${grouped(count)}` : '');
    // Names may be cut, so they do not identify a row.
    this.#rows.show(
      indexes.map((index, position) => ({ ...index, position })),
      ({ position }) => String(position),
    );
  }

  #addTable() {
    this.#panel.append(make('h2', {}, 'Search indexes', this.#note));
    return addLiveTable(this.#panel, COLUMNS, ({ state }) => TONES[state] ?? 'unsettled');
  }
}
