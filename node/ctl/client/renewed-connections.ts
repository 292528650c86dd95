/** Lets a command that runs for ever notice that its secret or its certificates were replaced. */
import { InvalidInput } from '../../lib/errors.ts';
import type { Connections } from './connections.ts';

/**
 * `connect` creates connections from the current contents of the files. The old connections may still be in
 * use, so they are left for the replicas to close when idle.
 */
export function renewed(
  old: Connections,
  connect: () => Connections,
  warn: (message: string) => void,
): Connections {
  try {
    const next = connect();
    const isSame =
      next.secretFor('admin') === old.secretFor('admin') &&
      JSON.stringify(next.tls) === JSON.stringify(old.tls);
    return isSame ? old : next;
  } catch (error) {
    if (!(error instanceof InvalidInput)) throw error;
    warn(`still using the previous credentials, because ${error.message}`);
    return old;
  }
}
