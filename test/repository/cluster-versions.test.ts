/** Commands show only current behavior. What old cluster versions do differently belongs in `kv/rules`. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';

const sources = path.join(import.meta.dirname, '../../node/src');

/** The files that implement commands and requests. */
const COMMAND_CODE = /^(?:kv|auth|pubsub|watch|servers\/(?!admin\/)[^/]+)\//;

const VERSION_VALUE = String.raw`(?:SINCE\.\w+|\bVERSION(?:_OLDEST)?|\bfirstVersionOf\w*)\b`;
const OPERATOR = ' (?:[<>]=?|[=!]==) ';

interface Restriction {
  readonly fault: string;
  readonly pattern: RegExp;
  /** Without it, the restriction applies to all files. */
  readonly within?: RegExp;
  /** The beginnings of the paths that are exempt. */
  readonly except: readonly string[];
}

const RESTRICTIONS: readonly Restriction[] = [
  {
    fault: 'reads the cluster version',
    pattern: /\bagreedVersion\b|\bstatus(?:\(\))?\.version\b|\bversion\b.*\} = .*\bstatus\b/,
    within: COMMAND_CODE,
    except: ['kv/rules/selection.ts', 'kv/store-restorer.ts'],
  },
  {
    fault: 'compares cluster versions',
    pattern: new RegExp(String.raw`${VERSION_VALUE}${OPERATOR}|${OPERATOR}[\w.?()]*${VERSION_VALUE}`),
    within: COMMAND_CODE,
    except: ['kv/rules/selection.ts', 'kv/execution/version-needed.ts'],
  },
  {
    fault: 'probes the cluster version',
    pattern: /\bsupports\(\s*\{/,
    except: [],
  },
  {
    fault: 'selects rules by a version',
    pattern: /\brulesOf\(/,
    within: COMMAND_CODE,
    except: ['kv/rules/selection.ts'],
  },
  {
    fault: 'imports a version file',
    pattern: /\/version-\d+\.ts'/,
    except: ['kv/rules/selection.ts', 'kv/rules/version-'],
  },
];

function faultsOf(file: string, text: string): string[] {
  return RESTRICTIONS.filter(
    ({ pattern, within, except }) =>
      within?.test(file) !== false && !except.some((start) => file.startsWith(start)) && pattern.test(text),
  ).map(({ fault }) => fault);
}

test('no command depends on the cluster version except through a rule', () => {
  const files = globSync('**/*.ts', { cwd: sources }).filter((file) => !/\.test\.ts$|\btesting\//.test(file));
  assert.ok(files.includes('kv/commands/string/strings.ts'));
  const faults = files.flatMap((file) =>
    faultsOf(file, readFileSync(path.join(sources, file), 'utf8')).map(
      (fault) => `${file} ${fault}: use a rule, as node/src/kv/commands/README.md describes`,
    ),
  );
  assert.deepEqual(faults, []);
});

test('the check finds each way to depend on a version', () => {
  for (const [text, fault] of [
    ['const { agreedVersion } = store.state;', 'reads the cluster version'],
    ['replica.status().version ?? 0', 'reads the cluster version'],
    ['const { version, data } = topology.status();', 'reads the cluster version'],
    ['if (agreed >= SINCE.importGuards) return;', 'compares cluster versions'],
    ['if (agreed < firstVersionOf(setting)) return;', 'compares cluster versions'],
    ['rules.supports({ code: 281 })', 'probes the cluster version'],
    ['keyspace.rules === rulesOf(3)', 'selects rules by a version'],
    ["import { VERSION_3 } from '../rules/version-3.ts';", 'imports a version file'],
  ] as const)
    assert.deepEqual(faultsOf('kv/commands/example.ts', text), [fault], text);
});

test('the check allows rules and checks of peer formats', () => {
  const command = 'if (rules.supports(setting) && rules.guardsImports) return;';
  assert.deepEqual(faultsOf('kv/commands/example.ts', command), []);
  assert.deepEqual(faultsOf('replica/example.ts', 'configurations.version < SINCE.importGuards'), []);
});
