/** Verifies a whole backup locally, after it is downloaded from Kubernetes or before it is uploaded. */
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { CommandFailure } from '../../node/lib/cli/failure.ts';
import type { OutputFile } from '../../node/lib/cli/output-file.ts';
import { bytesText, type Output } from '../../node/lib/cli/output.ts';
import { Progress } from '../../node/lib/cli/progress.ts';
import { Corruption } from '../../node/lib/errors.ts';
import type { SnapshotSummary } from '../../node/src/storage/snapshot/format/snapshot.ts';

/** Also copies the backup to `target`. Throws `CommandFailure` if it is damaged. */
export async function checkBackup(
  what: string,
  chunks: AsyncIterable<Buffer>,
  output: Output,
  target?: OutputFile,
): Promise<SnapshotSummary> {
  // Imported lazily, so that other commands start faster.
  const { SnapshotVerifier } = await import('../../node/src/storage/snapshot/format/snapshot.ts');
  const verifier = new SnapshotVerifier();
  const progress = new Progress(output.streams, `reading ${what}`);
  let bytes = 0;
  try {
    for await (const chunk of chunks) {
      await target?.write(chunk);
      verifier.verify(chunk);
      bytes += chunk.length;
      progress.show(undefined, bytesText(bytes));
    }
    return verifier.finish();
  } catch (cause) {
    if (!(cause instanceof Corruption)) throw cause;
    throw new CommandFailure(EXIT.no, `${what} is damaged or is not a backup: ${cause.message}`, undefined, {
      cause,
    });
  } finally {
    progress.end();
  }
}
