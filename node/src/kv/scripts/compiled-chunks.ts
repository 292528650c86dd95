/**
 * Caches the scripts and libraries that this process has compiled. No reply or budget depends on the cache.
 */
import { hash } from 'node:crypto';
import { type Chunk, compile } from '../lua/compiler/compiler.ts';
import type { CompilingCosts } from '../lua/compiler/compiling-costs.ts';
import { type ErrorReply, limitError } from '../../../lib/redis/reply.ts';
import type { StoreScope } from '../scope/store-scope.ts';
import { COMPILED_BYTES } from './limits.ts';
import { compilingBytesMax } from './memory-budget.ts';
import { type Template, templateOf, translate, type Translation } from './script-template.ts';
import { withoutShebang } from './shebang.ts';

/** The cache takes at most half of what the process can afford for one script, and no more than this. */
const CACHED_BYTES_MAX = 128 * 1024 * 1024;
/** The size that is assumed for the shortest chunk. */
const ENTRY_BYTES = 4096;
/** A chunk keeps at most this share of the memory that compiling it took. */
const KEPT_SHARE = 0.4;
/** The memory of a script that uses a template, of each constant's place, and of a string without its text. */
const INSTANCE_BYTES = 512;
const CONSTANT_BYTES = 8;
const STRING_BYTES = 32;
/** The first scripts get code of their own, in which V8 knows the numbers. Few programs have more. */
const OWN_CHUNKS_MAX = 256;
/** A longer script gets code of its own, because making a template copies the code several times. */
const TEMPLATE_TEXT_BYTES_MAX = 16 * 1024;

export interface Compiled {
  readonly chunk: Chunk;
  /** The memory that compiling takes. It depends only on the text and the cluster version. */
  readonly compilingBytes: number;
}

interface Entry extends Compiled {
  /** The memory that it keeps, without that of its template. */
  readonly bytes: number;
  readonly shared: SharedTemplate | undefined;
}

interface SharedTemplate {
  readonly id: string;
  readonly template: Template;
  readonly bytes: number;
  /** The number of entries that use it. */
  users: number;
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
  readonly #byText = new Map<string, Entry>();
  readonly #templates = new Map<string, SharedTemplate>();
  #bytes = 0;
  /** The costs with which all entries were compiled. */
  #costs: CompilingCosts | undefined;

  constructor(chunkName: string) {
    this.#chunkName = chunkName;
  }

  /** Throws a `LuaError` if the text is not Lua, or `TooComplex`, whether or not the text is in the cache. */
  get(store: StoreScope, text: string): Compiled {
    if (store.rules.compilingCosts !== this.#costs) this.clear();
    this.#costs = store.rules.compilingCosts;
    const bytesMax = compilingBytesMax(store);
    const compiled = this.#byText.get(text) ?? this.#compile(store, text, bytesMax);
    if (compiled.compilingBytes > bytesMax) throw new TooComplex(bytesMax);
    return compiled;
  }

  clear(): void {
    this.#byText.clear();
    this.#templates.clear();
    this.#bytes = 0;
  }

  #compile(store: StoreScope, text: string, bytesMax: number): Compiled {
    store.work.chargeLocally(text.length / COMPILED_BYTES);
    let compilingBytes = 0;
    const onMemory = (bytes: number): void => {
      if ((compilingBytes += bytes) > bytesMax) throw new TooComplex(bytesMax);
      if (!store.scripts.isReading) store.scripts.host.onFootprint?.(compilingBytes);
    };
    // The text is kept as the key, and again in the string constants.
    const textBytes = 2 * text.length;
    let entry: Entry;
    if (this.#byText.size < OWN_CHUNKS_MAX || text.length > TEMPLATE_TEXT_BYTES_MAX) {
      const chunk = compile(
        withoutShebang(text),
        this.#chunkName,
        false,
        onMemory,
        store.rules.compilingCosts,
      );
      entry = { chunk, compilingBytes, bytes: textBytes + codeBytes(compilingBytes), shared: undefined };
    } else {
      const translation = translate(
        withoutShebang(text),
        this.#chunkName,
        onMemory,
        store.rules.compilingCosts,
      );
      const shared = this.#share(translation, textBytes + codeBytes(compilingBytes));
      const bytes = textBytes + instanceBytes(translation);
      entry = { chunk: shared.template(translation.constants), compilingBytes, bytes, shared };
    }
    store.scripts.host.onGarbage?.(compilingBytes);
    this.#byText.set(text, entry);
    this.#bytes += entry.bytes;
    this.#evict(Math.min(store.scripts.host.affordableBytes / 2, CACHED_BYTES_MAX));
    return entry;
  }

  #share(translation: Translation, bytes: number): SharedTemplate {
    const id = translation.templateId;
    let shared = this.#templates.get(id);
    if (shared === undefined) {
      shared = { id, template: templateOf(translation), bytes, users: 0 };
      this.#templates.set(id, shared);
      this.#bytes += bytes;
    }
    shared.users += 1;
    return shared;
  }

  /** The newest entry always stays. */
  #evict(bytesMax: number): void {
    if (this.#bytes <= bytesMax) return;
    for (const [oldest, { bytes, shared }] of this.#byText) {
      if (this.#bytes <= bytesMax || this.#byText.size === 1) break;
      this.#byText.delete(oldest);
      this.#bytes -= bytes;
      if (shared === undefined || (shared.users -= 1) > 0) continue;
      this.#templates.delete(shared.id);
      this.#bytes -= shared.bytes;
    }
  }
}

function codeBytes(compilingBytes: number): number {
  return ENTRY_BYTES + Math.ceil(compilingBytes * KEPT_SHARE);
}

/** A number that is no small integer is stored like a string. */
function instanceBytes({ constants }: Translation): number {
  const boxed = constants.filter((each) => typeof each !== 'object' && each !== (Number(each) | 0));
  return INSTANCE_BYTES + constants.length * CONSTANT_BYTES + boxed.length * STRING_BYTES;
}

export function sha1(text: string): string {
  return hash('sha1', Buffer.from(text, 'latin1'));
}

export function refuseLength({ rules }: StoreScope, text: string): ErrorReply | undefined {
  if (text.length <= rules.scriptBytesMax) return undefined;
  return limitError(`ERR the script has ${text.length} bytes, the limit is ${rules.scriptBytesMax}`);
}
