/** `paxosctl import`: imports keys from a file, or copies a running Redis server. */
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { throwIfInterrupted } from '../../lib/cli/failure.ts';
import type { Command } from '../cli/command.ts';
import { SOURCE_OPTIONS } from '../migration/source.ts';
import { ALLOW_CLIENT_WRITES } from '../migration/write-barrier.ts';
import { ALLOW_INCOMPLETE } from '../records/incomplete-copy.ts';
import { ALLOW_INCOMPLETE_SEARCH } from '../search/incomplete-search.ts';

export const IMPORT: Command = {
  name: 'import',
  operands: [{ name: 'FILE', optional: true, isFile: true }],
  summary: 'Import keys from a file, or copy a running Redis',
  notes:
    'Reads FILE or standard input. The input can be the output of paxosctl export, a Redis RDB file, or ' +
    'Redis commands (one per line, or in RESP). Validates the whole file before it sets the first key. ' +
    'Overwrites nothing unless --existing replace is given, but executes your own commands as they are. ' +
    'Skips keys that have expired. If the import is interrupted, run it again with --existing. A file of ' +
    'Redis commands is then executed again from the start.\n' +
    'Needs access to the Redis port of the cluster, unless the input is JSON lines that contain only ' +
    'strings in database 0. A collection from JSON or RDB is built under a temporary key paxosctl-import:… ' +
    'and renamed when it is complete. If the import is killed, its temporary keys expire after an hour.\n' +
    'All databases keep their numbers, unless --database or --to-database is given.\n' +
    'In a sharded cluster, each key goes to the cluster port of its shard, and --from needs --once.\n' +
    'With --from, copies a Redis server into an empty cluster and replicates its writes until Ctrl-C. ' +
    'Running the command again resumes the copy. To complete the migration, run it with --switch. Until ' +
    'then, other clients cannot write, and keys expire only when the source expires them. See docs/start/migration.md.',
  options: [
    {
      name: 'existing',
      value: 'CHOICE',
      help: 'replace or skip the keys, libraries and indexes that exist (default: fail)',
    },
    {
      name: 'database',
      value: 'NUMBER',
      help: 'import only this source database, into database 0 or --to-database',
    },
    {
      name: 'to-database',
      value: 'NUMBER',
      help: 'import one source database (0, unless --database selects another) into this database',
    },
    {
      name: 'from',
      value: 'URL',
      help: 'copy and follow redis[s]://[USER[:PASSWORD]@]HOST[:PORT][/DATABASE]',
    },
    ...SOURCE_OPTIONS,
    {
      name: 'switch',
      help: 'with --from: follow the source until its writes have stopped, then finish the copy',
    },
    { name: 'once', help: 'with --from: copy once, without following; the cluster may already have keys' },
    { name: 'keep', help: 'finish an interrupted copy of Redis with the data that has arrived so far' },
    {
      name: 'split-transactions',
      help: 'if a transaction is too large, apply it in parts instead of stopping',
    },
    {
      name: 'skip-unsupported',
      value: 'FILE',
      help: 'skip keys of unsupported types, and list them in this file',
    },
    ALLOW_INCOMPLETE_SEARCH,
    ALLOW_INCOMPLETE,
    ALLOW_CLIENT_WRITES,
  ],
  async run(invocation): Promise<ExitCode> {
    // Loaded on demand: it needs the whole store, which would slow down the start of every other command.
    const { runImport } = await import('../import/run-import.ts');
    throwIfInterrupted(invocation.signal);
    await runImport(invocation);
    return EXIT.ok;
  },
};
