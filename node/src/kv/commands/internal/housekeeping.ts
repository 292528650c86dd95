/** The commands that replicas add to the log on their own behalf. */
import { OK } from '../../../../lib/redis/reply.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { storeCommand } from '../../scope/store-scope.ts';
import { EvictionCandidates } from '../../state/eviction-candidates.ts';
import { setMessageLogging } from '../../state/message-logging.ts';
import { setSafeQuota } from '../../state/safe-quota.ts';
import { setScriptMemory } from '../../state/script-memory.ts';
import { decodeGrowth } from '../../state/space-limits.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';

export const HOUSEKEEPING_COMMANDS: readonly Command[] = [
  command({
    syntax: 'kv.nop',
    summary: 'Do nothing',
    group: 'internal',
    code: INTERNAL.nop,
    flags: ['write'],
    run: () => 0,
  }),
  command({
    syntax: 'kv.check',
    summary: 'Mark the slot of a content check',
    group: 'internal',
    code: INTERNAL.check,
    flags: ['write'],
    run: () => OK,
  }),
  // The applier handles it instead of the store: see `replica/apply/step-applier.ts`.
  command({
    syntax: 'kv.replicate step [records]',
    summary: 'Apply a step of replication between clusters',
    group: 'internal',
    code: INTERNAL.replicate,
    flags: ['write'],
    run: () => OK,
  }),
  storeCommand({
    syntax: 'kv.growth quota-bytes disk-full',
    summary: 'Set the data quota and the state of the disk',
    group: 'internal',
    code: INTERNAL.growth,
    flags: ['write'],
    run(store, args) {
      store.state.growth = decodeGrowth(args);
      return OK;
    },
  }),
  storeCommand({
    syntax: 'kv.safequota bytes is-enforced [volume-bytes] [client-bytes]',
    summary: 'Set the data size that the smallest member can hold',
    group: 'internal',
    code: INTERNAL.safeQuota,
    flags: ['write'],
    run(store, args) {
      setSafeQuota(store.state, args);
      return OK;
    },
  }),
  storeCommand({
    syntax: 'kv.logmessages is-on',
    summary: 'Set whether the replicas keep a history of pub/sub messages',
    group: 'internal',
    code: INTERNAL.logMessages,
    flags: ['write'],
    run(store, [isOn]) {
      setMessageLogging(store.state.definitions, isOn === '1' ? 'on' : 'off');
      return OK;
    },
  }),
  storeCommand({
    syntax: 'kv.evict revision candidates',
    summary: 'Offer keys for eviction during this batch',
    group: 'internal',
    code: INTERNAL.evict,
    flags: ['write'],
    run({ state }, [revision, candidates]) {
      state.evictionCandidates = new EvictionCandidates(revision, candidates);
      return OK;
    },
  }),
  storeCommand({
    syntax: 'kv.scriptmemory bytes',
    summary: 'Set the memory budget of scripts',
    group: 'internal',
    code: INTERNAL.scriptMemory,
    flags: ['write'],
    run(store, [bytes]) {
      setScriptMemory(store.state, Number(bytes));
      return OK;
    },
  }),
];
