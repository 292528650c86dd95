/**
 * Checks exactly-once execution using only what clients observed. All replies to one request of a session
 * must be equal, and at most one of them may report a first execution.
 */
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { Violation } from '../violation.ts';
import type { History } from '../clients/history.ts';

export function checkOnce(history: History): void {
  const done = new Map<string, { fresh: number; reply: string }>();
  for (const { code, args, outcome } of history.operations) {
    if (code !== INTERNAL.once || !Array.isArray(outcome)) continue;
    const [session = '', sequence = '', fingerprint = ''] = args;
    const request = `${session}/${sequence} ${fingerprint}`;
    const [replayed, reply] = outcome as unknown as readonly [number, unknown];
    const text = JSON.stringify(reply, (_key, part: unknown) =>
      typeof part === 'bigint' ? `${part}n` : part,
    );
    const known = done.get(request) ?? { fresh: 0, reply: text };
    done.set(request, known);
    if (known.reply !== text) {
      throw new Violation(`OnceInSession: request ${request} returned ${known.reply}, then ${text}`);
    }
    if (replayed === 0) known.fresh += 1;
    if (known.fresh > 1) throw new Violation(`OnceInSession: request ${request} was executed twice`);
  }
}
