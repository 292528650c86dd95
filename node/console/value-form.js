/**
 * The forms in which a value is edited. A text field converts every line ending to LF and cannot hold arbitrary
 * bytes, so each value gets the first form that returns it unchanged.
 */
import { isText, textOf } from './byte-text.js';

/**
 * @typedef {object} ValueForm
 * @property {string} note tells the user how the text is saved
 * @property {(bytes: Uint8Array) => string} textOf
 * @property {(text: string) => Uint8Array<ArrayBuffer>} bytesOf throws if the text is not of this form
 */

/** @type {ValueForm} */
const PLAIN = {
  note: '',
  textOf: (bytes) => textOf(bytes).replaceAll(/\r\n?/g, '\n'),
  bytesOf: (text) => new TextEncoder().encode(text),
};

/** @type {ValueForm} */
const CRLF = {
  note: 'Lines end with CRLF, and are saved that way.',
  textOf: PLAIN.textOf,
  bytesOf: (text) => PLAIN.bytesOf(text.replaceAll('\n', '\r\n')),
};

/** @type {ValueForm} */
const HEX = {
  note: 'A text field would change this value, so edit its bytes in hexadecimal.',
  textOf: (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' '),
  bytesOf: (text) => {
    const wrong = text.split(/\s+/).find((word) => !/^(?:[0-9a-f]{2})*$/i.test(word));
    if (wrong === undefined)
      return Uint8Array.from(text.match(/\S\S/g) ?? [], (pair) => Number.parseInt(pair, 16));
    throw new Error(
      `Nothing was saved. Each byte must be two hexadecimal digits: "${wrong.slice(0, 40)}" is not.`,
    );
  },
};

/** @param {Uint8Array} bytes @returns {ValueForm} */
export function formOf(bytes) {
  const forms = isText(bytes) ? [PLAIN, CRLF] : [];
  return forms.find((form) => isSame(form.bytesOf(form.textOf(bytes)), bytes)) ?? HEX;
}

/** @param {Uint8Array} one @param {Uint8Array} other */
function isSame(one, other) {
  return one.length === other.length && one.every((byte, index) => byte === other[index]);
}
