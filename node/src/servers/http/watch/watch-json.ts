/**
 * Encodes changes as JSON by hand. They are most of what a watched replica sends, and most keys and values
 * are plain text that needs no escaping. An event that goes to several live watches is encoded only once.
 */
import type { ChangeEvent } from '../../../watch/change-event.ts';
import { setBytes } from '../keys/bytes-in-json.ts';

/** The size of the cache of encoded events. It typically holds more than one turn delivers. */
const CACHED_CHARS_MAX = 1024 * 1024;

/** Matches text that needs no JSON escaping and is the same in UTF-8. */
const PLAIN = /^[ !#-[\]-~]*$/;

export class WatchJson {
  readonly #plain = new Map<ChangeEvent, string>();
  readonly #withPrevious = new Map<ChangeEvent, string>();
  #cachedChars = 0;

  /** Encodes the members of a change: `"revision":7,"events":[…]`. */
  change(revision: number, events: readonly ChangeEvent[], previous: boolean): string {
    const texts = events.map((event) => this.#event(event, previous));
    return `"revision":${revision},"events":[${texts.join(',')}]`;
  }

  #event(event: ChangeEvent, previous: boolean): string {
    if (!event.isShared) return eventText(event, previous);
    const kept = previous ? this.#withPrevious : this.#plain;
    const known = kept.get(event);
    if (known !== undefined) return known;
    const text = eventText(event, previous);
    this.#cachedChars += text.length;
    if (this.#cachedChars > CACHED_CHARS_MAX) {
      this.#plain.clear();
      this.#withPrevious.clear();
      this.#cachedChars = text.length;
    }
    kept.set(event, text);
    return text;
  }
}

function eventText(event: ChangeEvent, previous: boolean): string {
  if (event.kind === 'clear') return '{"type":"clear"}';
  let text = `{"type":"${event.kind}",${bytesText('key', event.key)}`;
  if (event.kind === 'put') {
    if (event.valueType !== 'string') text += `,"value":null,"valueType":"${event.valueType}"`;
    else if (event.omittedValueBytes > 0) text += `,"value":null,"valueLength":${event.omittedValueBytes}`;
    else text += `,${bytesText('value', event.value)}`;
    text += `,"createRevision":${event.createRevision},"version":${event.version}`;
    if (event.expiresAtMs !== 0) text += `,"expiresAt":${event.expiresAtMs}`;
  } else if (event.valueType !== 'string') text += `,"valueType":"${event.valueType}"`;
  if (previous)
    text += event.previous === undefined ? ',"previous":null' : `,${bytesText('previous', event.previous)}`;
  if (previous && event.omittedPreviousBytes > 0) text += `,"previousLength":${event.omittedPreviousBytes}`;
  return `${text}}`;
}

/**
 * Encodes like `setBytes`: as text if the bytes are valid UTF-8, otherwise as base64 with an encoding member.
 */
function bytesText(name: string, latin1: string): string {
  if (PLAIN.test(latin1)) return `"${name}":"${latin1}"`;
  const record: Record<string, unknown> = {};
  setBytes(record, name, latin1);
  return JSON.stringify(record).slice(1, -1);
}
