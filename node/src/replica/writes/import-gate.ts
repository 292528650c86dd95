/**
 * Before cluster version 8, the log executes any write during a live import. The replica that receives such a
 * write then refuses it, going by the data that it has applied.
 */
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import { IMPORT_UNFINISHED, LiveImports } from '../../kv/execution/live-imports.ts';
import type { Store } from '../../kv/store.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { Failure } from '../replica-api.ts';

/** Only the log can end a wait, so the replica repeats the attempt to serve it until the switch. */
const NOT_YET = new Failure('notDone', 'a live migration from Redis is unfinished');

/** The imports of a store are looked up once for each of its revisions. */
const FOUND = new WeakMap<Store, { readonly revision: number; readonly imports: LiveImports | undefined }>();

export function importRefusal(
  store: Store,
  code: number,
  args: readonly string[],
): ErrorReply | Failure | undefined {
  if (store.rules.guardsImports || store.isReleased) return undefined;
  const imports = importsOf(store);
  if (imports === undefined) return undefined;
  const wait = code === INTERNAL.takeForWait && store.state.waits.get(args[0] as string, args[1] as string);
  if (wait) return imports.isDisturbedBy(wait) ? NOT_YET : undefined;
  const request = { code, args };
  return imports.isDisturbedBy(request) && !imports.isFromImporter(request) ? IMPORT_UNFINISHED : undefined;
}

function importsOf(store: Store): LiveImports | undefined {
  const { revision } = store.state;
  let found = FOUND.get(store);
  if (found?.revision !== revision) {
    found = { revision, imports: LiveImports.of(store.databases) };
    FOUND.set(store, found);
  }
  return found.imports;
}
