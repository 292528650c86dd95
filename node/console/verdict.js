/** Shows the findings of the replica, and a finding of its own when the page is stale. */
import { byId, make, Rows, setAttribute, setHidden, setText } from './elements.js';
import { lapse } from './numbers.js';

/** @import {FeedMessage} from '../src/servers/admin/console/feed-message.ts' */
/** @import {Finding} from '../src/servers/admin/console/findings.ts' */

const MARKS = { healthy: '✓', notice: 'i', warning: '!', critical: '✕' };
const SPOKEN = { healthy: 'Healthy', notice: 'Notice', warning: 'Warning', critical: 'Critical' };

export class Verdict {
  /** @type {FeedMessage | undefined} */
  #frame;
  #frameAtMs = 0;
  /** @type {string | undefined} why there are no frames; undefined while there are */
  #away;
  #panel = byId('verdict');
  /**
   * The live region for screen readers. It is outside the panel, because content that was hidden is not
   * announced when it is shown.
   */
  #spoken = byId('spoken');
  #spokenOf = '';
  /** @type {Rows<Finding>} */
  #rows;

  constructor() {
    const list = make('div');
    this.#panel.append(list);
    this.#rows = new Rows(list, row);
  }

  /** @param {FeedMessage} frame */
  show(frame) {
    this.#frame = frame;
    this.#frameAtMs = performance.now();
    this.#away = undefined;
    this.refresh();
  }

  /** @param {string} why */
  lost(why) {
    this.#away = why;
    this.refresh();
  }

  /** Clears the panel until the user has signed in. */
  clear() {
    this.#frame = undefined;
    this.#away = undefined;
    this.refresh();
  }

  /** Must be called every second, so that a page that receives no frames shows the age of its data. */
  refresh() {
    const findings = this.#findings();
    setHidden(this.#panel, findings.length === 0);
    this.#rows.show(findings, ({ code, subject = '' }) => `${code} ${subject}`);
    this.#speak(findings);
    const [first] = findings;
    const title = first === undefined ? 'PaxosKV' : `${MARKS[first.level]} ${first.sentence} PaxosKV`;
    if (document.title !== title) document.title = title;
  }

  /**
   * Announces only findings that appear or disappear, because their figures change every second.
   * @param {readonly Finding[]} findings
   */
  #speak(findings) {
    const all = [...new Set(findings.map(({ code, level }) => `${level} ${code}`))].toSorted().join();
    if (all === this.#spokenOf) return;
    this.#spokenOf = all;
    setText(this.#spoken, findings.map(({ level, sentence }) => `${SPOKEN[level]}: ${sentence}`).join(' '));
  }

  /** @returns {readonly Finding[]} */
  #findings() {
    if (this.#away === undefined) return this.#frame?.findings ?? [];
    return [stale(this.#frame, this.#away, performance.now() - this.#frameAtMs)];
  }
}

/** @param {FeedMessage | undefined} frame @param {string} why @param {number} ageMs @returns {Finding} */
function stale(frame, why, ageMs) {
  const here = frame?.replicas.find(({ isHere }) => isHere);
  const others = frame?.replicas.filter(({ isHere, state }) => !isHere && state === 'answers') ?? [];
  const name = here?.name ?? 'the replica that serves this page';
  return {
    code: 'stale',
    level: 'critical',
    sentence:
      frame === undefined
        ? 'The replica that serves this page is not responding.'
        : `This page is stale: ${name} has not responded for ${lapse(ageMs)}.`,
    advice:
      others.length === 0
        ? `The page keeps trying (${why}). paxosctl status shows all replicas.`
        : `The page keeps trying (${why}), and shows the last known state below. Consoles of the other replicas: ${others.map(({ address }) => address).join(', ')}.`,
    document: 'operate/operations.md#a-replica-is-down',
  };
}

/** @param {Finding} finding */
function row(finding) {
  const mark = make('span.mark', { role: 'img', 'aria-label': SPOKEN[finding.level] }, MARKS[finding.level]);
  const [sentence, advice, document] = [make('p.sentence'), make('p.advice'), make('p.document')];
  const element = make('div.finding', {}, mark, sentence, advice, document);
  return {
    element,
    /** @param {Finding} next */
    show(next) {
      setAttribute(element, 'data-level', next.level);
      setAttribute(element, 'data-code', next.code);
      setText(sentence, next.sentence);
      setText(advice, next.advice);
      setHidden(document, next.document === undefined);
      setText(document, next.document === undefined ? '' : `More: docs/${next.document}`);
    },
  };
}
