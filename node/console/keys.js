/** Lists the keys of a database by prefix, page by page. Sends no request until the user asks for keys. */
import { byId, make, setHidden, setText } from './elements.js';
import { keyText } from './byte-text.js';
import { TYPE_NAMES } from './collection-view.js';
import { bytesOf, KeyStore, Unauthorized } from './key-store.js';
import { KeyValue } from './key-value.js';
import { grouped, size } from './numbers.js';
import { forget, secretOf } from './session.js';
import { signInForm } from './sign-in.js';

/** @import {FeedMessage} from '../src/servers/admin/console/feed-message.ts' */
/** @import {ListedKey} from './key-store.js' */

export class Keys {
  #store = new KeyStore();
  /** @type {HTMLInputElement} */
  #prefix = input({
    type: 'text',
    spellcheck: 'false',
    autocapitalize: 'off',
    autocomplete: 'off',
    name: 'prefix',
  });
  #database = input({ type: 'number', name: 'db', min: '0', value: '0', required: '' });
  #sizes = make('p.databases');
  #stale = input({ type: 'checkbox', name: 'stale' });
  #note = make('small');
  #list = make('ul.key-list');
  #said = make('p.quiet', { role: 'status' });
  #back = button('Back');
  #next = button('More');
  #exact = button('Open this key');
  #sign = make('div');
  #form;
  #value;
  /** The `after` key of each previous page. @type {string[]} */
  #trail = [];
  #after = '';
  /** @type {string | undefined} */
  #nextAfter;
  /** Counts the listings that were requested or abandoned, so that a late response is ignored. */
  #listings = 0;

  constructor() {
    this.#value = new KeyValue(this.#store, {
      isStale: () => this.#stale.checked,
      changed: () => this.#load(),
      failed: (error) => this.#failed(error),
    });
    this.#form = make(
      'form.row',
      { role: 'search' },
      make('label.database', {}, make('span', {}, 'Database'), this.#database),
      make('label', {}, make('span', {}, 'Keys that begin with'), this.#prefix),
      make('label.check', {}, this.#stale, 'stale read from this replica'),
      make('button.main', { type: 'submit' }, 'Show'),
      this.#exact,
    );
    byId('keys').append(
      make('h2', { id: 'keys-title' }, 'Keys', this.#note),
      this.#sizes,
      this.#sign,
      this.#form,
      this.#said,
      make(
        'div.key-columns',
        {},
        make('div', {}, this.#list, make('div.row', {}, this.#back, this.#next)),
        this.#value.element,
      ),
    );
    this.#form.addEventListener('submit', (event) => {
      event.preventDefault();
      this.#selectDatabase();
      this.#trail = [];
      this.#after = '';
      void this.#load();
    });
    this.#database.addEventListener('input', () => this.#selectDatabase());
    this.#exact.addEventListener('click', () => {
      if (!this.#database.reportValidity()) return;
      this.#selectDatabase();
      this.#mark(undefined);
      void this.#value.open(bytesOf(this.#prefix.value));
    });
    this.#next.addEventListener('click', () => this.#forward());
    this.#back.addEventListener('click', () => this.#backward());
    this.#turn(undefined);
  }

  /** @param {FeedMessage} frame */
  show({ keys: { open, wants, writes }, databases = [], shard }) {
    this.#store.wants = wants;
    this.#value.writes = writes;
    setHidden(this.#form, !open);
    const sizes = databases.map(({ db, keys, bytes }) => `Database ${db}: ${grouped(keys)} (${size(bytes)})`);
    setText(this.#sizes, sizes.join(' · '));
    setHidden(
      this.#sizes,
      databases.every(({ db }) => db === 0),
    );
    const scope = shard === undefined ? '' : `; shows only the keys of shard ${shard}`;
    setText(
      this.#note,
      open
        ? `${writes ? 'editable' : 'read-only'}${scope}`
        : 'unavailable: this cluster requires client certificates, which the admin port does not check',
    );
  }

  /** Adopts the number in the field, and removes what is shown of the previous database. */
  #selectDatabase() {
    const database = this.#database.valueAsNumber;
    if (!this.#database.validity.valid || database === this.#store.database) return;
    this.#store.database = database;
    this.#listings += 1;
    this.#trail = [];
    this.#after = '';
    this.#list.replaceChildren();
    this.#value.close();
    setText(this.#said, '');
    this.#turn(undefined);
  }

  #forward() {
    if (this.#nextAfter === undefined) return;
    this.#trail.push(this.#after);
    this.#after = this.#nextAfter;
    void this.#load();
  }

  #backward() {
    this.#after = this.#trail.pop() ?? '';
    void this.#load();
  }

  async #load() {
    const { wants } = this.#store;
    const listing = (this.#listings += 1);
    if (wants !== null && secretOf(wants) === undefined) return this.#signIn(false);
    try {
      const page = await this.#store.page(bytesOf(this.#prefix.value), this.#after, this.#stale.checked);
      if (listing !== this.#listings) return;
      this.#list.replaceChildren(...page.keys.map((key) => this.#row(key)));
      const count = page.keys.length === 0 ? 'No such keys' : `${grouped(page.keys.length)} shown`;
      setText(this.#said, `${count}, at revision ${grouped(page.revision)}`);
      this.#said.className = 'quiet';
      this.#turn(page.next);
    } catch (error) {
      if (listing === this.#listings) this.#failed(error);
    }
  }

  /** @param {string | undefined} next */
  #turn(next) {
    this.#nextAfter = next;
    /** @type {HTMLButtonElement} */ (this.#next).disabled = next === undefined;
    /** @type {HTMLButtonElement} */ (this.#back).disabled = this.#trail.length === 0;
    const isOnePage = next === undefined && this.#trail.length === 0;
    this.#next.hidden = isOnePage;
    this.#back.hidden = isOnePage;
  }

  /** @param {ListedKey} listed */
  #row({ key, revision, type }) {
    const open = make(
      'button',
      { type: 'button' },
      make('span', {}, keyText(key)),
      make('small', {}, `${type === undefined ? 'string' : TYPE_NAMES[type]}, revision ${grouped(revision)}`),
    );
    open.addEventListener('click', () => {
      this.#mark(open);
      void this.#value.open(key);
    });
    return make('li', {}, open);
  }

  /** Marks the row of the open key, if it has one. @param {HTMLElement | undefined} row */
  #mark(row) {
    this.#list.querySelector('[aria-current]')?.removeAttribute('aria-current');
    row?.setAttribute('aria-current', 'true');
  }

  /** @param {unknown} error */
  #failed(error) {
    const { wants } = this.#store;
    if (error instanceof Unauthorized && wants !== null) {
      const wasTried = secretOf(wants) !== undefined;
      forget(wants);
      this.#signIn(wasTried);
      return;
    }
    this.#said.className = 'problem';
    setText(this.#said, error instanceof Error ? error.message : String(error));
  }

  /** @param {boolean} wasTried */
  #signIn(wasTried) {
    const kind = this.#store.wants;
    if (kind === null) return;
    const { form, input: field } = signInForm(kind, wasTried, () => {
      this.#sign.replaceChildren();
      void this.#load();
    });
    this.#sign.replaceChildren(form);
    field.focus();
  }
}

/** @param {Record<string, string>} attributes */
function input(attributes) {
  return /** @type {HTMLInputElement} */ (make('input', attributes));
}

/** @param {string} text */
function button(text) {
  return make('button', { type: 'button' }, text);
}
