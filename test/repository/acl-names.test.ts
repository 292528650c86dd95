import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isCommandName } from '../../node/src/kv/acl/catalog.ts';
import { COMMAND_TABLE } from '../../node/src/servers/resp/commands/command-table.ts';
import { commandPagesOf } from '../../node/src/servers/resp/commands/command-docs/command-page.ts';

test('ACL rules know the name of every command', () => {
  const names = commandPagesOf(COMMAND_TABLE)
    .flatMap((page) => [page, ...page.subcommands])
    .map(({ name }) => name);
  const unknown = names.filter((name) => !isCommandName(name));
  assert.deepEqual(unknown, [], 'list these commands in node/src/kv/acl/other-commands.ts');
});
