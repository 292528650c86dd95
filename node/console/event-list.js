/** The recent events of all replicas, newest first. */
import { byId, make, Rows, setText } from './elements.js';

/** @import {FeedMessage, ShownEvent} from '../src/servers/admin/console/feed-message.ts' */
/** @typedef {{key: string, time: string, stamp: string, text: string}} Line */

const TIME = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', second: '2-digit' });
const DAY = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });
/** The page uses the browser's time zone, whereas logs use UTC. */
const ZONE = TIME.resolvedOptions().timeZone;
/**
 * Matches the peer id in the sentences that `recent-events.ts` composes. All other text is quoted from log
 * messages, whose ids must not be replaced with names because they may be arguments of a command.
 */
const PEER = /(?<=^(?:has a new leader:|connected to|lost its connection to) )[0-9a-f]{12}\b/;

export class EventList {
  /** @type {Rows<Line>} */
  #rows;

  constructor() {
    const list = make('ol.happenings', { tabindex: '0', 'aria-labelledby': 'happenings-title' });
    const heading = make(
      'h2',
      { id: 'happenings-title' },
      'Recent events ',
      make('small', {}, `times in ${ZONE}`),
    );
    byId('happenings').append(heading, list);
    this.#rows = new Rows(list, row);
  }

  /** @param {FeedMessage} frame */
  show({ happenings, replicas }) {
    const names = new Map(replicas.map(({ id, name }) => [id, name]));
    this.#rows.show(
      happenings.map((each) => lineOf(each, names)),
      ({ key }) => key,
    );
  }
}

/** @param {ShownEvent} event @param {ReadonlyMap<string, string>} names @returns {Line} */
function lineOf({ atMs, by, text }, names) {
  const words = text.replace(PEER, (id) => (id === by ? 'itself' : (names.get(id) ?? id)));
  const at = new Date(atMs);
  return {
    key: `${by} ${atMs} ${text}`,
    time: timeText(at, new Date()),
    stamp: at.toISOString(),
    text: `${names.get(by) ?? by} ${words}`,
  };
}

/** Includes the date unless it is today. @param {Date} at @param {Date} now */
function timeText(at, now) {
  return DAY.format(at) === DAY.format(now) ? TIME.format(at) : `${DAY.format(at)} ${TIME.format(at)}`;
}

/** @param {Line} line */
function row({ stamp }) {
  const [time, text] = [make('time', { datetime: stamp }), make('span')];
  return {
    element: make('li', {}, time, text),
    /** @param {Line} next */
    show(next) {
      setText(time, next.time);
      setText(text, next.text);
    },
  };
}
