/**
 * Draws the log of each replica as bars that show its accepted, chosen and applied positions within the
 * cluster's most recent slots. Tick marks are tied to slot numbers, so they move with the log.
 */
import { byId, make, Rows, setAttribute, setText } from './elements.js';
import { counted, grouped } from './numbers.js';

/** @import {FeedMessage, ShownReplica, ShownStatus} from '../src/servers/admin/console/feed-message.ts' */
/** @typedef {{replica: ShownReplica, isLeader: boolean, first: number, last: number}} Shown */

const KINDS = /** @type {const} */ (['accepted', 'chosen', 'applied']);
/** The minimum number of slots that a bar spans. At this scale, a single slot is still visible. */
const SPAN_MIN = 100;
const TICKS = 10;
/** A smaller lag is noise, because the replicas are not polled at the same instant. */
const LAG_SHOWN_MIN = 64;

export class LogBars {
  /** @type {Rows<Shown>} */
  #rows;
  #scale = make('span');
  #from = make('span');
  #to = make('span');

  constructor() {
    const rows = make('div');
    byId('log').append(
      make('h2', { id: 'log-title' }, 'Log of each replica', make('small', {}, this.#scale)),
      make('ul.legend', {}, ...KINDS.map((kind) => make('li', {}, make(`i.${kind}`), kind))),
      rows,
      make('div.replica-log', { 'aria-hidden': 'true' }, make('div.scale', {}, this.#from, this.#to)),
    );
    this.#rows = new Rows(rows, row);
  }

  /** @param {FeedMessage} frame */
  show({ replicas, leader }) {
    const reports = replicas.flatMap(({ report }) => (report === undefined ? [] : [report]));
    const last = Math.max(1, ...reports.map(({ durable, chosen }) => Math.max(durable, chosen)));
    const lowest = Math.min(last, ...reports.map(({ applied, chosen }) => Math.min(applied, chosen)));
    const span = spanFor(last - lowest);
    const first = Math.max(0, last - span);
    setText(this.#scale, `the last ${counted(span, 'slot')}`);
    setText(this.#from, `slot ${grouped(first)}`);
    setText(this.#to, `slot ${grouped(first + span)}`);
    this.#rows.show(
      replicas.map((replica) => ({ replica, isLeader: replica.id === leader, first, last: first + span })),
      ({ replica }) => replica.id,
    );
  }
}

/**
 * Returns a round number of slots that includes the replica furthest behind. It rarely changes, so the bars
 * move while the scale stays fixed.
 * @param {number} spread
 */
function spanFor(spread) {
  let span = SPAN_MIN;
  while (span < spread * 1.25) span *= 10;
  return span;
}

/** @param {Shown} shown */
function row({ replica }) {
  const ticks = make('div.ticks');
  const bars = KINDS.map((kind) => make(`div.bar.${kind}`));
  const track = make('div.track', { role: 'img' }, ticks, ...bars);
  const [who, slots] = [make('span.who'), make('span.slots')];
  const element = make('div.replica-log', { 'data-replica': replica.id }, who, track, slots);
  /**
   * The last reported positions, which are kept if the replica stops responding. @type {readonly number[]}
   */
  let marks = [0, 0, 0];
  return {
    element,
    /** @param {Shown} next */
    show({ replica: { name, report, lagSlots, why }, isLeader, first, last }) {
      if (report !== undefined) marks = [report.durable, report.chosen, report.applied];
      setText(who, isLeader ? `${name} (leads)` : name);
      setAttribute(element, 'data-state', report === undefined ? 'away' : 'here');
      for (const [index, bar] of bars.entries()) show(bar, marks[index] ?? 0, first, last);
      ticks.style.backgroundPositionX = `${tickOffset(track.clientWidth, first, last - first).toFixed(1)}px`;
      setText(slots, report === undefined ? why : slotsText(report, lagSlots ?? 0));
      const [accepted, chosen, applied] = marks;
      const said = `accepted to slot ${accepted}, chosen to ${chosen}, applied to ${applied}`;
      setAttribute(track, 'aria-label', `${name}: ${report === undefined ? why : said}`);
    },
  };
}

/** @param {HTMLElement} bar @param {number} slot @param {number} first @param {number} last */
function show(bar, slot, first, last) {
  const share = Math.min(1, Math.max(0, (slot - first) / (last - first)));
  bar.style.width = `${(share * 100).toFixed(2)}%`;
  bar.dataset['slot'] = String(slot);
}

/** @param {ShownStatus} report @param {number} lagSlots */
function slotsText({ chosen, applied }, lagSlots) {
  const done = applied === chosen ? 'chosen and applied' : `chosen, ${grouped(applied)} applied`;
  const lag = lagSlots > LAG_SHOWN_MIN ? `, ${counted(lagSlots, 'slot')} behind` : '';
  return `${grouped(chosen)} ${done}${lag}`;
}

/**
 * Returns the offset of the evenly spaced tick marks.
 * @param {number} width @param {number} first @param {number} span
 */
function tickOffset(width, first, span) {
  return -((((first / span) * TICKS) % 1) * width) / TICKS;
}
