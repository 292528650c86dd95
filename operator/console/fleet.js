/**
 * Shows all clusters as the operator last saw them. The page polls every second and updates only the parts
 * that changed. If the operator does not respond, or its data is stale, the page says so instead of reporting
 * that the clusters are healthy.
 */

/** @import {ClusterSummary, Fleet, ShardSummary} from '../src/fleet/fleet-view.ts' */

const REFRESH_MS = 1_000;
/** The operator responds from memory, so a connection that is silent for this long is considered dead. */
const ANSWER_MS_MAX = 3_000;
/** The longest time for one request, plus the pause before it. */
const AGE_MS_MAX = ANSWER_MS_MAX + REFRESH_MS;
/** The operator hears from the API server about once a minute, even if nothing changes. */
const HEARD_MS_AGO_MAX = 120_000;
const WORDS = {
  serves: '✓ serves',
  impaired: '! serves, impaired',
  down: '✕ unavailable',
  unknown: '? not known',
  hibernated: '– hibernated',
};

const list = /** @type {HTMLElement} */ (document.getElementById('clusters'));
const sentence = /** @type {HTMLElement} */ (document.getElementById('sentence'));
const age = /** @type {HTMLElement} */ (document.getElementById('age'));
const otherRelease = /** @type {HTMLElement} */ (document.getElementById('other-release'));
const page = document.getElementById('page')?.getAttribute('content');
/** @type {Fleet | undefined} the last response */
let latest;
let latestAtMs = performance.now();
/** Why the last request failed, or undefined if it succeeded. @type {string | undefined} */
let failure;
let isAsking = false;
let shown = '';

/** @param {HTMLElement} element @param {string} text */
function say(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/** @param {string} tag @param {string} className @param {...(Node | string)} content */
function make(tag, className, ...content) {
  const element = document.createElement(tag);
  element.className = className;
  element.append(...content);
  return element;
}

/** @param {ClusterSummary['standing']} standing */
function isFine(standing) {
  return standing === 'serves' || standing === 'hibernated';
}

/** @param {ClusterSummary} cluster */
function consoleLink({ namespace, name }) {
  const link = /** @type {HTMLAnchorElement} */ (make('a', '', name));
  link.href = `clusters/${namespace}/${name}/console/`;
  return link;
}

/** @param {ClusterSummary} cluster */
function standingText({ standing, reason }) {
  return isFine(standing) || reason === ''
    ? WORDS[standing]
    : `${WORDS[standing]}: ${reason.replaceAll(',', ', ')}`;
}

/** @param {ClusterSummary} cluster @param {string} more */
function factLines({ ready, leader, usage }, more) {
  const facts = [`${ready || '?'} ready`, leader === '' ? 'no known leader' : `leader: ${leader}`, more];
  return [
    make('p', 'facts', facts.filter((fact) => fact !== '').join(', ')),
    ...(usage.length === 0 ? [] : [make('p', 'facts', usage.join(', '))]),
  ];
}

/** @param {ClusterSummary} cluster */
function conditionLines({ conditions }) {
  return conditions.map(({ type, status, reason, message }) =>
    make('p', '', `${type}=${status}, ${reason} `, make('small', '', message)),
  );
}

/**
 * The status of the first shard is that of the whole cluster, which the card already shows.
 * @param {ShardSummary} shard @param {number} index
 */
function shardItem(shard, index) {
  const isOfCluster = index === 0 && shard.standing === 'impaired';
  return make(
    'li',
    '',
    make('p', '', consoleLink(shard), ` ${isOfCluster ? 'serves' : standingText(shard)}`),
    ...factLines(shard, shard.slots === '' ? 'no hash slots yet' : `hash slots ${shard.slots}`),
    ...(shard.isHot ? [make('p', '', 'Hot: it gets far more writes than the other shards.')] : []),
    ...(index === 0 ? [] : conditionLines(shard)),
  );
}

/** @param {ClusterSummary} cluster */
function card(cluster) {
  const { namespace, standing, image, shards } = cluster;
  const element = make(
    'li',
    'cluster',
    make('h2', '', consoleLink(cluster)),
    make('p', 'facts', namespace),
    make('p', 'standing', standingText(cluster)),
    ...(shards === undefined ? factLines(cluster, image) : [make('p', 'facts', image)]),
    ...conditionLines(cluster),
    ...(shards === undefined ? [] : [make('ul', 'shards', ...shards.map(shardItem))]),
  );
  element.dataset['standing'] = standing;
  return element;
}

/** @param {readonly ClusterSummary[]} clusters */
function overall(clusters) {
  const wrong = clusters.filter(({ standing }) => !isFine(standing)).length;
  if (clusters.length === 0)
    return 'There are no PaxosClusters in the namespaces that this operator manages.';
  if (wrong === 0)
    return `${clusters.length === 1 ? 'The cluster is' : `All ${clusters.length} clusters are`} healthy.`;
  return `${wrong} of ${clusters.length} clusters ${wrong === 1 ? 'needs' : 'need'} attention, shown first.`;
}

/** @param {number} ms */
function lapse(ms) {
  const minutes = Math.floor(ms / 60_000);
  return minutes < 2
    ? `${Math.floor(ms / 1_000)} s`
    : minutes < 120
      ? `${minutes} min`
      : `${Math.floor(minutes / 60)} h`;
}

/** The age changes every second, so it is kept out of the text that screen readers announce. */
function tell() {
  const ageMs = performance.now() - latestAtMs;
  const isStale = failure !== undefined || ageMs > AGE_MS_MAX;
  say(age, isStale && latest !== undefined ? `Last updated ${lapse(ageMs)} ago.` : '');
  if (isStale) say(sentence, `The operator is not responding, so the data below is stale. ${failure ?? ''}`);
  else if (latest !== undefined && latest.heardMsAgo > HEARD_MS_AGO_MAX) {
    const since = lapse(latest.heardMsAgo);
    say(
      sentence,
      `The operator has had no response from the API server for ${since}, so the data below may be stale.`,
    );
  } else if (latest !== undefined) say(sentence, overall(latest.clusters));
}

/** @param {readonly ClusterSummary[]} clusters */
function show(clusters) {
  const text = JSON.stringify(clusters);
  if (text === shown) return;
  const focused = document.activeElement?.getAttribute('href');
  list.replaceChildren(...clusters.map(card));
  const again = [...list.querySelectorAll('a')].find((link) => link.getAttribute('href') === focused);
  again?.focus();
  shown = text;
}

async function ask() {
  const signal = AbortSignal.timeout(ANSWER_MS_MAX);
  const response = await fetch('clusters', { cache: 'no-store', signal });
  const answer = await response.json();
  if (!response.ok) throw new Error(answer.detail);
  // The page may stay open while the operator is upgraded.
  const named = response.headers.get('PaxosKV-Page');
  otherRelease.hidden = named === null || named === page;
  latest = /** @type {Fleet} */ (answer);
  latestAtMs = performance.now();
  show(latest.clusters);
}

/**
 * Sends one request at a time. A browser opens only six connections per host, and requests to an unresponsive
 * operator would occupy all of them.
 */
async function refresh() {
  if (isAsking) return;
  isAsking = true;
  try {
    await ask();
    failure = undefined;
  } catch (error) {
    failure = error instanceof Error ? error.message : String(error);
  }
  isAsking = false;
  tell();
}

setInterval(() => {
  tell();
  void refresh();
}, REFRESH_MS);
void refresh();
