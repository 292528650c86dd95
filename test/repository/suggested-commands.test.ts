/** Messages get their commands from `node/lib/suggested-command.ts`, which scopes and quotes them. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';

const root = path.join(import.meta.dirname, '../..');

const COMMENT = /^\s*(?:\/\/|\/?\*)/;
const KUBECTL =
  /\bkubectl (?:\$\{|-|(?:annotate|apply|create|delete|describe|edit|events|exec|get|label|logs|patch|rollout|scale|wait)\b|paxoskv )/;
/** A value is interpolated among the words of the command, where a shell would read it unquoted. */
const PAXOSCTL_WITH_VALUE = /\bpaxosctl (?:member \w+|[a-z-]+)(?: --[a-z-]+(?: [A-Z]+)?)* (?:\$\{|` \+)/;

/** These name no cluster, or contain only replica ids and other values that need no quotes. */
const HARMLESS = [
  'The REASON column of kubectl get pxkv',
  'kubectl get paxoscluster lists the clusters',
  'with kubectl get paxoscluster and kubectl describe paxoscluster,',
  'kubectl paxoskv restore --help',
  '`kubectl ${verb}: ${reason}`',
  'paxosctl ${command} --dir=next.unfinished',
];
const WITH_ID = /paxosctl member \w+ \$\{(?:[\w.]*\bid|found)\}/g;

function isHandBuilt(line: string): boolean {
  if (COMMENT.test(line) || HARMLESS.some((text) => line.includes(text))) return false;
  return KUBECTL.test(line) || PAXOSCTL_WITH_VALUE.test(line.replaceAll(WITH_ID, ''));
}

function linesOf(pattern: string): { readonly place: string; readonly line: string }[] {
  const files = globSync(pattern, {
    cwd: root,
    exclude: (name) => /(?:^|\/)(?:node_modules|testing|simulation|dist)$|\.test\.ts$/.test(name),
  });
  assert.ok(files.length > 0, pattern);
  return files.flatMap((file) =>
    readFileSync(path.join(root, file), 'utf8')
      .split('\n')
      .map((line, index) => ({ place: `${file}:${index + 1}`, line })),
  );
}

test('the check finds commands that are built by hand', () => {
  for (const line of [
    'refused(message, `kubectl paxoskv status ${name}`)',
    "'kubectl delete pvc --all'",
    '`paxosctl verify --dir ${directory}`',
    "`paxosctl seed ${options.join(' ')}`",
  ])
    assert.ok(isHandBuilt(line), line);
});

test('no program builds a suggested command by hand', () => {
  const found = linesOf('{node,operator}/**/*.{ts,js,html}').filter(({ line }) => isHandBuilt(line));
  assert.deepEqual(
    found.map(({ place }) => place),
    [],
    'use suggestedCommand, kubectlCommand or Kubectl.suggest',
  );
});

test('every command in the notes of a chart names its namespace', () => {
  const commands = linesOf('charts/*/templates/NOTES.txt').filter(({ line }) =>
    /\bkubectl |^ +helm /.test(line),
  );
  assert.ok(commands.length > 10);
  assert.deepEqual(
    commands.filter(({ line }) => !line.includes('--namespace {{')),
    [],
  );
});
