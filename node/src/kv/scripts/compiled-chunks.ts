/**
 * Caches the scripts and libraries that this process has compiled. No reply or budget depends on the cache.
 */
import { hash } from 'node:crypto';
import { type Chunk, compile } from '../lua/compiler/compiler.ts';
import { type ErrorReply, limitError } from '../../../lib/redis/reply.ts';
import type { StoreScope } from '../scope/store-scope.ts';
import { COMPILED_BYTES, SCRIPT_BYTES_MAX } from './limits.ts';
import { footprintBytesMax } from './memory-budget.ts';
import { withoutShebang } from './shebang.ts';

/** The cache takes at most half of what the process can afford for one script, and no more than this. */
const CACHED_BYTES_MAX = 128 * 1024 * 1024;
/** The size that is assumed for the shortest chunk. */
const ENTRY_BYTES = 4096;
/** A chunk keeps at most this share of the memory that compiling it took. */
const KEPT_SHARE = 1 / 6;

export interface Compiled {
  readonly chunk: Chunk;
  /** The memory that compiling takes. It depends only on the text. */
  readonly compilingBytes: number;
}

/** Compiling the text would take more memory than a script may use. */
export class TooComplex extends Error {
  constructor(bytesMax: number) {
    super(
      `compiling it needs more than the memory budget of ${bytesMax} bytes: split it, or give the replicas more memory`,
    );
  }
}

export class CompiledChunks {
  readonly #chunkName: string;
  /** The key is the text, because two texts can have the same SHA-1. */
  readonly #byText = new Map<string, Compiled>();
  #bytes = 0;

  constructor(chunkName: string) {
    this.#chunkName = chunkName;
  }

  /** Throws a `LuaError` if the text is not Lua, or `TooComplex`, whether or not the text is in the cache. */
  get(store: StoreScope, text: string): Compiled {
    const bytesMax = footprintBytesMax(store);
    const compiled = this.#byText.get(text) ?? this.#compile(store, text, bytesMax);
    if (compiled.compilingBytes > bytesMax) throw new TooComplex(bytesMax);
    return compiled;
  }

  clear(): void {
    this.#byText.clear();
    this.#bytes = 0;
  }

  #compile(store: StoreScope, text: string, bytesMax: number): Compiled {
    store.work.chargeLocally(text.length / COMPILED_BYTES);
    let compilingBytes = 0;
    const chunk = compile(withoutShebang(text), this.#chunkName, false, (bytes) => {
      if ((compilingBytes += bytes) > bytesMax) throw new TooComplex(bytesMax);
      if (!store.scripts.isReading) store.scripts.host.onFootprint?.(compilingBytes);
    });
    store.scripts.host.onGarbage?.(compilingBytes);
    const compiled = { chunk, compilingBytes };
    this.#byText.set(text, compiled);
    this.#bytes += keptBytes(text, compiled);
    const cachedBytesMax = Math.min(store.scripts.host.affordableBytes / 2, CACHED_BYTES_MAX);
    for (const [oldest, entry] of this.#byText) {
      if (this.#bytes <= cachedBytesMax || entry === compiled) break;
      this.#byText.delete(oldest);
      this.#bytes -= keptBytes(oldest, entry);
    }
    return compiled;
  }
}

/** The text is kept as the key, and again in the string constants. */
function keptBytes(text: string, { compilingBytes }: Compiled): number {
  return ENTRY_BYTES + 2 * text.length + Math.ceil(compilingBytes * KEPT_SHARE);
}

export function sha1(text: string): string {
  return hash('sha1', Buffer.from(text, 'latin1'));
}

export function refuseLength(text: string): ErrorReply | undefined {
  if (text.length <= SCRIPT_BYTES_MAX) return undefined;
  return limitError(`ERR the script has ${text.length} bytes, the limit is ${SCRIPT_BYTES_MAX}`);
}
