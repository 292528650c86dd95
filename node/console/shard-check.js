/** The requests that shards would refuse, divide or slow down. They are fetched when the user asks. */
import { byId, make, setText } from './elements.js';
import { counted, grouped } from './numbers.js';
import { adminKind, authorization } from './session.js';

/** @import {FeedMessage} from '../src/servers/admin/console/feed-message.ts' */
/** @import {ClusterFindings, ShardingFinding} from '../lib/admin-api/sharding-findings.ts' */

/** Each cell has a value and a note. @type {Record<string, (finding: ShardingFinding) => [string, string]>} */
const COLUMNS = {
  Reason: ({ reason, remedy }) => [reason, remedy],
  Command: ({ isOverflow, command, call, script }) =>
    isOverflow
      ? ['others', 'the table had no room for them']
      : [call ? `${command} › ${call}` : command, script],
  Client: ({ host, via, clientName, library }) => [
    host,
    [via === 'gateway' || via === '' ? via : `${via} port`, clientName, library].filter(Boolean).join(', '),
  ],
  User: ({ user }) => [user, ''],
  Count: ({ count }) => [grouped(count), ''],
  'Last seen': ({ firstAtMs, lastAtMs }) => [timeText(lastAtMs), `first: ${timeText(firstAtMs)}`],
};

export class ShardCheck {
  #scope = make('small');
  #summary = make('p', { role: 'status' });
  #table = make('div');

  constructor() {
    const button = make('button', { type: 'button' }, 'Check the applications');
    button.addEventListener('click', () => void this.#load());
    byId('shard-check').append(
      make('h2', { id: 'shard-check-title' }, 'Readiness for shards', this.#scope),
      button,
      this.#summary,
      this.#table,
    );
  }

  /** @param {FeedMessage} frame */
  show({ shard }) {
    setText(
      this.#scope,
      shard === undefined
        ? 'the requests that shards would refuse, divide or slow down'
        : `the requests to shard ${shard} that are refused, divided or slowed down`,
    );
  }

  async #load() {
    this.#table.replaceChildren();
    setText(this.#summary, 'Asking the replicas…');
    try {
      const response = await fetch('findings', {
        headers: authorization(adminKind()),
        cache: 'no-store',
      });
      if (!response.ok) throw new Error(`the replica returned HTTP status ${response.status}`);
      /** @type {ClusterFindings} */
      const found = await response.json();
      setText(this.#summary, summaryOf(found));
      if (found.findings.length > 0) this.#table.replaceChildren(tableOf(found.findings));
    } catch (error) {
      setText(this.#summary, `The check failed: ${error instanceof Error ? error.message : String(error)}.`);
    }
  }
}

/** @param {ClusterFindings} found */
function summaryOf({ findings, replicas, missing }) {
  const sinceMs = Math.max(...replicas.map((each) => each.sinceMs));
  return [
    `${counted(findings.length, 'finding')} from ${counted(replicas.length, 'replica')}.`,
    ...(replicas.length === 0 ? [] : [`All have been counting since ${timeText(sinceMs)}.`]),
    ...missing.map(({ replica, problem }) => `The clients of ${replica} are missing: ${problem}.`),
  ].join(' ');
}

/** @param {readonly ShardingFinding[]} findings */
function tableOf(findings) {
  const heads = Object.keys(COLUMNS).map((column) => make('th', { scope: 'col' }, column));
  const rows = findings.map((finding) => {
    const cells = Object.entries(COLUMNS).map(([label, textsOf]) => {
      const [value, note] = textsOf(finding);
      return make('td', { 'data-label': label }, make('span', {}, value || '–'), make('small', {}, note));
    });
    return make('tr', {}, ...cells);
  });
  return make('table', {}, make('thead', {}, make('tr', {}, ...heads)), make('tbody', {}, ...rows));
}

/** @param {number} atMs */
function timeText(atMs) {
  return new Date(atMs).toLocaleString();
}
