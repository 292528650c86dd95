/**
 * Shows one key: its value as text or hexadecimal, or its elements. Includes an editor if the replica allows
 * writes.
 */
import { hexOf, isText, keyText, textOf } from './byte-text.js';
import { collectionView, untilText } from './collection-view.js';
import { make, setText } from './elements.js';
import { size } from './numbers.js';
import { formOf } from './value-form.js';

/** @import {CollectionPage} from '../src/servers/http/keys/collection-page.ts' */
/** @import {KeyStore, Value} from './key-store.js' */
/**
 * @typedef {{isStale: () => boolean, changed: () => unknown, failed: (error: unknown) => void}} Surroundings
 */

export class KeyValue {
  /** Whether the replica allows writes from the console. */
  writes = false;
  element = make('div.value', { hidden: '' });
  #store;
  #surroundings;
  /** Counts how often a key was opened or closed, so that a late response is ignored. */
  #views = 0;

  /** @param {KeyStore} store @param {Surroundings} surroundings */
  constructor(store, surroundings) {
    this.#store = store;
    this.#surroundings = surroundings;
  }

  /** @param {string} key one byte per character @param {readonly string[]} [cursors] see `collectionView` */
  async open(key, cursors = []) {
    const view = (this.#views += 1);
    // The editor of the previous key must not stay while the list already marks this one.
    this.element.replaceChildren(make('p.quiet', {}, `Reading ${keyText(key)} …`));
    this.element.hidden = false;
    try {
      const value = await this.#store.value(key, this.#surroundings.isStale(), cursors.at(-1));
      if (view !== this.#views) return;
      const isCollection = value !== undefined && 'elements' in value;
      this.#show(key, isCollection ? this.#collection(key, value, cursors) : this.#string(key, value));
    } catch (error) {
      if (view !== this.#views) return;
      this.close();
      this.#surroundings.failed(error);
    }
  }

  /** Must be called when the database changes, because the buttons would act on the new one. */
  close() {
    this.#views += 1;
    this.element.replaceChildren();
    this.element.hidden = true;
  }

  /** @param {string} key @param {Value | undefined} value */
  #string(key, value) {
    const parts = [make('p.quiet', {}, value === undefined ? 'There is no such key.' : factsOf(value))];
    if (value !== undefined) parts.push(...views(value.bytes));
    if (this.writes && !(value?.isCut ?? false)) parts.push(...this.#editor(key, value));
    return parts;
  }

  /** @param {string} key @param {CollectionPage} page @param {readonly string[]} cursors */
  #collection(key, page, cursors) {
    const parts = collectionView(page, cursors, (others) => void this.#turn(key, others));
    if (!this.writes) return parts;
    const note = make(
      'p.quiet',
      {},
      'The console can delete this key. To change its elements, use a Redis client.',
    );
    return [...parts, note, make('div.row', {}, this.#deleteButton(key, String(page.revision)))];
  }

  /**
   * Turning the page removes the button that had the focus. @param {string} key @param {readonly string[]}
   * cursors
   */
  async #turn(key, cursors) {
    await this.open(key, cursors);
    this.element.querySelector('h3')?.focus();
  }

  /** @param {string} key @param {HTMLElement[]} parts */
  #show(key, parts) {
    const title = make('h3', { tabindex: '-1' }, keyText(key));
    this.element.replaceChildren(title, ...parts);
    this.element.hidden = false;
    this.#bringIntoView(title);
  }

  /**
   * On a narrow screen, the value is below the list and out of sight. Scrolls to it unless the user is
   * typing.
   * @param {HTMLElement} title
   */
  #bringIntoView(title) {
    const { top, bottom } = title.getBoundingClientRect();
    const listEnds = this.element.previousElementSibling?.getBoundingClientRect().bottom ?? 0;
    const isSeen = top >= 0 && bottom <= innerHeight;
    if (isSeen || top < listEnds || document.activeElement?.matches('input, textarea')) return;
    title.focus({ preventScroll: true });
    title.scrollIntoView({ block: 'start' });
  }

  /** @param {string} key @param {Value | undefined} value */
  #editor(key, value) {
    const { bytes = new Uint8Array(), revision = '', expiresAtMs } = value ?? {};
    const isNew = value === undefined;
    const form = formOf(bytes);
    const area = /** @type {HTMLTextAreaElement} */ (
      make('textarea', { 'aria-label': `New value of ${keyText(key)}`, spellcheck: 'false' })
    );
    const original = form.textOf(bytes);
    area.value = original;
    const save = make('button', { type: 'button' }, isNew ? 'Create' : 'Save');
    const update = () => save.toggleAttribute('disabled', !isNew && area.value === original);
    area.addEventListener('input', update);
    update();
    save.addEventListener('click', () => {
      const isEmptied = !isNew && area.value.trim() === '';
      if (isEmptied && !confirm(`Replace the value of ${keyText(key)} with a blank one?`)) return;
      void this.#change(key, () => this.#store.put(key, form.bytesOf(area.value), { revision, expiresAtMs }));
    });
    const remove = this.#deleteButton(key, revision);
    remove.hidden = isNew;
    const title = make('summary', {}, isNew ? 'Create it' : 'Change it');
    const notes = form.note === '' ? [] : [make('p.quiet', {}, form.note)];
    return [
      make('details', isNew ? { open: '' } : {}, title, ...notes, area, make('div.row', {}, save, remove)),
    ];
  }

  /** @param {string} key @param {string} revision */
  #deleteButton(key, revision) {
    const remove = make('button', { type: 'button' }, 'Delete');
    remove.addEventListener('click', () => {
      if (confirm(`Delete ${keyText(key)}?`)) void this.#change(key, () => this.#store.delete(key, revision));
    });
    return remove;
  }

  /** @param {string} key @param {() => Promise<void>} change */
  async #change(key, change) {
    const view = this.#views;
    try {
      await change();
      this.#surroundings.changed();
      if (view === this.#views) await this.open(key);
    } catch (error) {
      this.#surroundings.failed(error);
    }
  }
}

/** @param {Value} value */
function factsOf({ bytes, isCut, revision, expiresAtMs }) {
  const length = isCut ? `first ${size(bytes.length)} only` : size(bytes.length);
  return [length, `revision ${revision}`, ...untilText(expiresAtMs)].join(', ');
}

/** @param {Uint8Array} bytes */
function views(bytes) {
  const content = make('pre', { tabindex: '0' });
  const text = make('button', { type: 'button' }, 'Text');
  const hex = make('button', { type: 'button' }, 'Hex');
  /** @param {boolean} asText */
  const show = (asText) => {
    text.setAttribute('aria-pressed', String(asText));
    hex.setAttribute('aria-pressed', String(!asText));
    content.className = asText ? '' : 'hex';
    setText(content, asText ? textOf(bytes) : hexOf(bytes));
  };
  text.addEventListener('click', () => show(true));
  hex.addEventListener('click', () => show(false));
  show(isText(bytes));
  return [make('div.row', { role: 'group', 'aria-label': 'How the value is shown' }, text, hex), content];
}
