/**
 * docs/reference/paxosctl.md lists every exit code, and ends with what `paxosctl --help` says about every
 * command.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { PAXOSCTL } from '../../node/ctl/cli/paxosctl.ts';
import { describeCommand, synopsis } from '../../node/lib/cli/program-help.ts';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { describeOptions } from '../../node/lib/cli/command-line.ts';

const PAGE = path.join(import.meta.dirname, '../../docs/reference/paxosctl.md');
const MARK = '<!-- generated: RECORD=1 npm test -- paxosctl-reference -->\n';

/** The text that follows the marker. */
function reference(): string {
  const sections = [
    ['Options of every command', describeOptions(PAXOSCTL.commonOptions)],
    ...PAXOSCTL.commands.map((command) => [synopsis(command), describeCommand(PAXOSCTL, command)]),
  ];
  return sections.map(([heading, text]) => `\n### ${heading}\n\n\`\`\`text\n${text}\n\`\`\`\n`).join('');
}

test('docs/reference/paxosctl.md has the help of every command', () => {
  const [written = '', listed] = readFileSync(PAGE, 'utf8').split(MARK);
  assert.notEqual(listed, undefined, `it must hold ${MARK}`);
  if (process.env['RECORD'] === '1') writeFileSync(PAGE, `${written}${MARK}${reference()}`);
  else assert.equal(listed, reference(), 'stale: RECORD=1 npm test -- paxosctl-reference');
});

test('docs/reference/paxosctl.md lists every exit code', () => {
  const codes = [...readFileSync(PAGE, 'utf8').matchAll(/^\| (\d) \| /gm)].map(([, code]) => Number(code));
  assert.deepEqual(codes, Object.values(EXIT));
});
