/** Creates the deliveries of pops, and applies the verdicts on them: see `state/deliveries.ts`. */
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import type { Command } from '../../declaration/command.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { DELIVERIES_PER_WORK } from '../../limits.ts';
import { type Recipient, storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { type Delivery, isFromList, type PoppedElements } from '../../state/deliveries.ts';
import { returnsUnconfirmedPops } from '../../state/unconfirmed-pops.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { parseRange } from '../../wrappers/number-ranges.ts';
import { putBack } from './returned-elements.ts';

/**
 * No pop runs while `Deliveries.load` exceeds this many memory budgets. Replicas pace their large pops
 * (`replica/blocking/pop-gate.ts`), so this is only a last resort.
 */
const LOAD_BUDGETS_MAX = 2;

const NO_ROOM = new ErrorReply(
  'OOM too many popped elements are on their way to clients; this request was not executed and can be retried',
);

const VERDICT = {
  group: 'internal',
  flags: ['write'],
  notifications: noNotifications,
} as const;

export const DELIVERY_COMMANDS: readonly Command[] = [
  // The executor unwraps it before any check: see `Executor.begin`.
  storeCommand({
    ...VERDICT,
    syntax: 'kv.delivery.pop process number code [arg ...]',
    summary: 'Execute a pop for a direct client of a process',
    code: INTERNAL.deliverPop,
    run: () => OK,
  }),
  storeCommand({
    ...VERDICT,
    syntax: 'kv.delivery.settle process written-count [range ...]',
    summary: 'Report which replies to pops a process has written, and which it never will',
    code: INTERNAL.settleDeliveries,
    run: settle,
  }),
  storeCommand({
    ...VERDICT,
    syntax: 'kv.delivery.expire holder renewal',
    summary: 'Decide on the deliveries of a dead process, unless it has been renewed',
    code: INTERNAL.expireDeliveries,
    run(store, [name, renewal]) {
      const { deliveries } = store.state;
      if (renewal === '0' || deliveries.holder(name)?.renewal === Number(renewal))
        resolveDeliveries(
          store,
          [],
          deliveries.of(name),
          'the process that served the client has ended or stalled',
        );
      return OK;
    },
  }),
];

/** Runs a command that may pop. What it takes becomes a delivery, unless the command is rolled back. */
export function deliverPop<Result>(
  store: StoreScope,
  recipient: Recipient,
  pop: () => Result,
): Result | ErrorReply {
  const { state, rules, units } = store;
  const { deliveries } = state;
  if (rules.protectsAllPops && deliveries.load > LOAD_BUDGETS_MAX * units.memoryBudgetBytes) return NO_ROOM;
  deliveries.onPopped = (popped) => units.afterCommit(() => addDelivery(store, recipient, popped));
  try {
    return pop();
  } finally {
    deliveries.onPopped = undefined;
  }
}

function addDelivery(
  { state: { deliveries }, rules, units }: StoreScope,
  { holder, position }: Recipient,
  popped: PoppedElements,
): void {
  if (rules.protectsAllPops) deliveries.add(holder, position, popped);
  else if (rules.deliveriesBudgetShare > 0 && isFromList(popped))
    deliveries.addWithin(holder, position, popped, units.memoryBudgetBytes * rules.deliveriesBudgetShare);
}

/** The ranges of the written deliveries come first. A repetition of the command has no effect. */
function settle(store: StoreScope, args: Arguments<2>): Reply {
  const { deliveries } = store.state;
  const holder = deliveries.holder(args[0]);
  if (holder === undefined) return OK;
  const writtenEnd = 2 + Number(args[1]);
  deliveries.renew(holder);
  const abandoned = new Set<Delivery>();
  for (let index = 2; index < args.length; index += 1) {
    const { first, length } = parseRange(args[index] as string);
    store.work.charge(length / DELIVERIES_PER_WORK);
    for (let offset = 0; offset < length; offset += 1) {
      const delivery = holder.deliveries.get(first + offset);
      if (delivery === undefined) continue;
      if (index < writtenEnd) deliveries.settle(delivery, 'written');
      else abandoned.add(delivery);
    }
  }
  if (abandoned.size > 0) resolveDeliveries(store, [...abandoned]);
  return OK;
}

/**
 * Returns the `abandoned` deliveries, which no client has got. For the `doubtful` ones, of which that is unknown
 * for the given reason, the setting of their database decides. The newest goes first, which restores the order.
 */
export function resolveDeliveries(
  store: StoreScope,
  abandoned: readonly Delivery[],
  doubtful: readonly Delivery[] = [],
  reason?: string,
): void {
  const { deliveries } = store.state;
  const isAbandoned = new Set(abandoned);
  for (const delivery of [...abandoned, ...doubtful].toSorted(
    (one, other) => other.sequence - one.sequence,
  )) {
    store.work.charge(1);
    // An earlier return may have found its key expired.
    if (!deliveries.has(delivery)) continue;
    if (isAbandoned.has(delivery)) putBack(store, delivery, 'returned');
    else if (returnsUnconfirmedPops(store.state, delivery.database))
      putBack(store, delivery, 'requeued', reason);
    else deliveries.settle(delivery, 'dropped', reason);
  }
}
