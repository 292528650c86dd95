/** `paxosctl import`: sets the keys of a file, or copies a running Redis. */
import { EXIT, type ExitCode } from '../../src/cli/exit-code.ts';
import { throwIfInterrupted } from '../../src/cli/failure.ts';
import type { Command } from '../cli/command.ts';
import { SOURCE_OPTIONS } from '../migration/source.ts';

export const IMPORT: Command = {
  name: 'import',
  operands: [{ name: 'FILE', optional: true, isFile: true }],
  summary: 'Set the keys of a file, or copy a running Redis',
  notes:
    "Reads FILE or standard input: what export has written, an RDB file of Redis, or Redis commands, one on each line or in Redis's protocol. Checks all of a file before it sets the first key. Skips keys that have expired. After an interruption, run it again; commands are then executed again.\n" +
    'All but strings of database 0 in JSON lines need the Redis port. A collection in JSON or RDB is built under a key paxosctl-import:… and renamed when it is complete; a killed import leaves such keys for an hour.\n' +
    'All databases keep their numbers, unless --database or --to-database is given.\n' +
    'With --from it copies a Redis into an empty cluster and follows its writes until Ctrl-C; run again, it continues. Keys expire only by order of that Redis until a run with --switch ends the copy. See docs/start/migration.md.',
  options: [
    {
      name: 'existing',
      value: 'CHOICE',
      help: 'what to do with keys that exist: replace or skip',
      fallback: 'replace',
    },
    {
      name: 'database',
      value: 'NUMBER',
      help: 'take only this database of the source; it becomes 0, or --to-database',
    },
    {
      name: 'to-database',
      value: 'NUMBER',
      help: 'the database that gets the keys of --database, or of database 0',
    },
    {
      name: 'from',
      value: 'URL',
      help: 'copy and follow redis[s]://[USER[:PASSWORD]@]HOST[:PORT][/DATABASE]',
    },
    ...SOURCE_OPTIONS,
    { name: 'switch', help: 'with --from: follow until the writes have stopped, then end the copy' },
    { name: 'once', help: 'with --from: copy without following, also into a cluster with keys' },
    { name: 'keep', help: 'end a copy as it is, when its Redis is lost' },
    {
      name: 'split-transactions',
      help: 'apply a transaction that is too large in parts, instead of stopping',
    },
  ],
  async run(invocation): Promise<ExitCode> {
    // Loaded on demand: it needs the whole store, which would slow down the start of every other command.
    const { runImport } = await import('../import/run-import.ts');
    throwIfInterrupted(invocation.signal);
    await runImport(invocation);
    return EXIT.ok;
  },
};
