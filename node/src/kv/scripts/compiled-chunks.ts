/** Scripts and libraries that this process has compiled. No part of the state: neither a reply nor a budget depends on what is here. */
import { hash } from 'node:crypto';
import { type Chunk, compile } from '../../lua/compiler.ts';
import { type ErrorReply, limitError } from '../reply.ts';
import type { Store } from '../store.ts';
import { COMPILED_BYTES, SCRIPT_BYTES_MAX } from './limits.ts';
import { withoutShebang } from './shebang.ts';

/** Of the texts. Compiled they take some tens of times as much. */
const CACHED_BYTES_MAX = 2 * 1024 * 1024;
/** What the shortest text counts as. */
const ENTRY_BYTES = 256;

export class CompiledChunks {
  readonly #chunkName: string;
  /** Not by SHA-1, which two texts can share. */
  readonly #byText = new Map<string, Chunk>();
  #bytes = 0;

  constructor(chunkName: string) {
    this.#chunkName = chunkName;
  }

  /** Throws a `LuaError` if the text is not Lua. */
  get(store: Store, text: string): Chunk {
    const known = this.#byText.get(text);
    if (known !== undefined) return known;
    store.spendLocally(text.length / COMPILED_BYTES);
    const chunk = compile(withoutShebang(text), this.#chunkName);
    this.#byText.set(text, chunk);
    this.#bytes += ENTRY_BYTES + text.length;
    for (const oldest of this.#byText.keys()) {
      if (this.#bytes <= CACHED_BYTES_MAX) break;
      this.#byText.delete(oldest);
      this.#bytes -= ENTRY_BYTES + oldest.length;
    }
    return chunk;
  }
}

export function sha1(text: string): string {
  return hash('sha1', Buffer.from(text, 'latin1'));
}

export function refuseLength(text: string): ErrorReply | undefined {
  if (text.length <= SCRIPT_BYTES_MAX) return undefined;
  return limitError(`ERR the script has ${text.length} bytes, the limit is ${SCRIPT_BYTES_MAX}`);
}
