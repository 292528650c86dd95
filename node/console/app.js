/** The page's entry point. It passes each message from the live channel to all panels. */
import { byId, setAttribute, setHidden, setText } from './elements.js';
import { EventList } from './event-list.js';
import { Keys } from './keys.js';
import { LatencyPanel } from './latency-panel.js';
import { LiveChannel } from './live.js';
import { LogBars } from './log-bars.js';
import { Members } from './members.js';
import { identityText, Overview } from './overview.js';
import { SearchIndexes } from './search-indexes.js';
import { ShardCheck } from './shard-check.js';
import { Shards } from './shards.js';
import { signInForm } from './sign-in.js';
import { Verdict } from './verdict.js';

/** @import {FeedMessage} from '../src/servers/admin/console/feed-message.ts' */
/** @import {Connection} from './live.js' */
/** @import {SecretKind} from './session.js' */

const REFRESH_MS = 1_000;

const verdict = new Verdict();
const panels = [
  new Shards(),
  new Overview(),
  new LogBars(),
  new LatencyPanel(),
  new Members(),
  new SearchIndexes(),
  new EventList(),
  new ShardCheck(),
  new Keys(),
];
const signIn = byId('sign-in');
const connection = byId('connection');

/** @param {FeedMessage} frame */
function show(frame) {
  setHidden(byId('panels'), false);
  setText(byId('identity'), identityText(frame));
  verdict.show(frame);
  for (const panel of panels) panel.show(frame);
}

/**
 * A page may stay open while its replica is upgraded. It does not reload by itself, since the user may be
 * typing.
 * @param {string | null} name
 */
function pageNamed(name) {
  const isOwn = name === null || name === byId('page').getAttribute('content');
  setHidden(byId('other-release'), isOwn);
}

/** @param {Connection} next */
function connectionChanged(next) {
  setText(connection, TEXTS[next.kind]);
  setAttribute(connection, 'data-state', next.kind === 'live' ? 'live' : 'stale');
  if (next.kind === 'away') verdict.lost(next.why);
  if (next.kind === 'unauthorized') askForSecret(next.wants, next.wasTried);
  else if (next.kind === 'live') setHidden(signIn, true);
}

const TEXTS = { live: 'live', away: 'stale', unauthorized: 'signed out' };

/** @param {SecretKind} kind @param {boolean} wasTried */
function askForSecret(kind, wasTried) {
  // The panels show data that requires the secret.
  byId('panels').hidden = true;
  verdict.clear();
  const { form, input } = signInForm(kind, wasTried, () => live.hurry());
  const title = document.createElement('h2');
  title.id = 'sign-in-title';
  title.textContent = 'Sign in';
  signIn.replaceChildren(title, form);
  signIn.hidden = false;
  input.focus();
}

const live = new LiveChannel(show, connectionChanged, pageNamed);
setInterval(() => verdict.refresh(), REFRESH_MS);
void live.run();
