/** The table of members, with the state of each member and what it is waiting for. */
import { byId, make, Rows, setAttribute, setText } from './elements.js';
import { counted, lapse, milliseconds, size } from './numbers.js';

/** @import {FeedMessage, ShownReplica} from '../src/servers/admin/console/feed-message.ts' */

const COLUMNS = ['Member', 'Role', 'Waiting for', 'Lag', 'Link', 'Memory', 'Disk', 'Release'];

export class Members {
  /** @type {Rows<ShownReplica>} */
  #rows;

  constructor() {
    const body = make('tbody');
    const heads = COLUMNS.map((column) => make('th', { scope: 'col' }, column));
    byId('members').append(
      make('h2', { id: 'members-title' }, 'Members'),
      make('table', {}, make('thead', {}, make('tr', {}, ...heads)), body),
    );
    this.#rows = new Rows(body, row);
  }

  /** @param {FeedMessage} frame */
  show({ replicas }) {
    this.#rows.show(replicas, ({ id }) => id);
  }
}

/** @param {ShownReplica} replica */
function row({ id }) {
  const [name, address] = [make('span.host'), make('small.host')];
  const [memory, disk] = [usageCell('Memory'), usageCell('Disk')];
  const badge = make('span.badge');
  const [waits, lag, link, release, uptime] = [
    make('span'),
    make('span'),
    make('span'),
    make('span'),
    make('small'),
  ];
  const element = make(
    'tr',
    { 'data-replica': id },
    make('td.wide', { 'data-label': 'Member' }, name, address, make('small.id', {}, id)),
    make('td', { 'data-label': 'Role' }, badge),
    make('td', { 'data-label': 'Waiting for' }, waits),
    make('td.amount', { 'data-label': 'Lag' }, lag),
    make('td', { 'data-label': 'Link' }, link),
    memory.element,
    disk.element,
    make('td.amount', { 'data-label': 'Release' }, release, uptime),
  );
  return {
    element,
    /** @param {ShownReplica} next */
    show(next) {
      const { report } = next;
      setWords(name, next.isHere ? [next.name, ' ', '(this one)'] : [next.name]);
      setWords(address, next.name === next.address ? [] : next.address.split(/(?<=\.)/));
      const [role, tone] = roleOf(next);
      setText(badge, role);
      setAttribute(badge, 'data-tone', tone);
      setText(waits, next.waitsFor.join('; ') || 'nothing');
      setText(lag, next.lagSlots === undefined ? '–' : counted(next.lagSlots, 'slot'));
      setText(link, linkText(next));
      memory.show(report?.usage.memoryBytes, report?.usage.memoryLimitBytes);
      disk.show(report?.usage.diskUsedBytes, report?.usage.diskTotalBytes);
      setText(release, report === undefined ? '–' : report.release);
      setText(uptime, report === undefined ? '' : `up for ${lapse(report.uptimeMs)}`);
    },
  };
}

/**
 * Lets a line break only between the words. A browser would break a host name at its hyphens, but not its
 * dots.
 * @param {HTMLElement} element @param {readonly string[]} words
 */
function setWords(element, words) {
  if (element.textContent === words.join('')) return;
  element.replaceChildren(...words.map((word) => (word === ' ' ? word : make('span', {}, word))));
}

/** @param {string} label */
function usageCell(label) {
  const [used, total] = [make('span'), make('small')];
  return {
    element: make('td.amount', { 'data-label': label }, used, total),
    show(usedBytes = 0, totalBytes = 0) {
      setText(used, totalBytes === 0 ? '–' : size(usedBytes));
      setText(total, totalBytes === 0 ? '' : `of ${size(totalBytes)}`);
    },
  };
}

/** @param {ShownReplica} replica @returns {readonly [string, string]} */
function roleOf({ state, report, voter }) {
  if (state === 'lost') return ['disk lost', 'away'];
  if (state === 'refuses') return ['refuses', 'away'];
  if (report === undefined) return ['no answer', 'away'];
  if (report.role === 'leader') return ['leader', 'leader'];
  if (report.role === 'follower') return [voter ? 'follower' : 'learner', 'settled'];
  return [report.role, 'unsettled'];
}

/** @param {ShownReplica} replica */
function linkText({ isHere, linked, roundTripMs }) {
  if (isHere) return linked === false ? 'not connected to the leader' : '–';
  const roundTrip = roundTripMs === undefined ? '' : `${milliseconds(roundTripMs)} round trip`;
  return linked === false ? 'not connected to the leader' : roundTrip || '–';
}
