/**
 * Keeps long values out of `JSON.stringify`, which together with the conversions around it would copy each of
 * them four times. The JSON is built with short random placeholders, and the values replace them in the body.
 */
import { randomBytes } from 'node:crypto';
import type { ServerResponse } from 'node:http';
import { JSON_TEXT_BYTES_MAX } from '../../../kv/limits.ts';
import { sendJsonBody } from '../transport/responses.ts';

/** A multiple of three, so that the base64 of consecutive pieces can be concatenated. */
const PIECE_BYTES = 48 * 1024;

export class LongValues {
  /** The long values, keyed by the base64 encoding of their placeholders. */
  readonly #values = new Map<string, string>();

  /** Returns a short value unchanged. A placeholder is invalid UTF-8, so it is encoded like a long value. */
  readonly hide = (latin1: string): string => {
    if (latin1.length <= JSON_TEXT_BYTES_MAX) return latin1;
    const placeholder = Buffer.concat([Buffer.of(0xff), randomBytes(17)]);
    this.#values.set(placeholder.toString('base64'), latin1);
    return placeholder.toString('latin1');
  };

  /** Responds with JSON, in which the placeholders appear in the order of the calls to `hide`. */
  send(response: ServerResponse, value: unknown): void {
    sendJsonBody(response, 200, this.#body(`${JSON.stringify(value)}\n`));
  }

  #body(json: string): Buffer[] {
    const pieces: Buffer[] = [];
    let from = 0;
    for (const [placeholder, value] of this.#values) {
      const at = json.indexOf(placeholder, from);
      pieces.push(Buffer.from(json.slice(from, at)));
      for (let start = 0; start < value.length; start += PIECE_BYTES)
        pieces.push(Buffer.from(btoa(value.slice(start, start + PIECE_BYTES)), 'latin1'));
      from = at + placeholder.length;
    }
    pieces.push(Buffer.from(json.slice(from)));
    return pieces;
  }
}
