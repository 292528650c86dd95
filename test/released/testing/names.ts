/**
 * Reads from a checkout the names on which programs, charts and alerts rely: fields of the resource, chart
 * values, metrics, alerts, conditions with their reasons, log events, and the options of each program.
 */
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { load } from 'js-yaml';

const METRICS_PAGE = 'docs/reference/metrics.md';
const SERVERS = ['node/src/main.ts', 'node/gateway/main.ts', 'node/local/main.ts', 'operator/src/main.ts'];

export type Names = Readonly<Record<string, readonly string[]>>;

interface Schema {
  readonly type?: string;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
}

interface Definition {
  readonly spec: {
    readonly versions: readonly {
      readonly name: string;
      readonly schema: { readonly openAPIV3Schema: Schema };
    }[];
  };
}

interface Rules {
  readonly groups: readonly {
    readonly rules: readonly { readonly alert?: string; readonly record?: string }[];
  }[];
}

/** Runs a module in the checkout, and parses the JSON that it prints. */
function printedBy(root: string, source: string): unknown {
  return JSON.parse(
    execFileSync(process.execPath, ['--input-type=module', '--eval', source], {
      cwd: root,
      encoding: 'utf8',
    }),
  );
}

function pluginOptionsOf(root: string): string[] {
  const source = `const { PLUGIN } = await import('./operator/plugin/program.ts');
    const commands = [{ name: 'every command', options: PLUGIN.commonOptions }, ...PLUGIN.commands];
    console.log(JSON.stringify(commands.flatMap(({ name, options = [] }) =>
      [name, ...options.map((option) => name + ' --' + option.name)])))`;
  return printedBy(root, source) as string[];
}

/** One process prints the help of all commands, because a process for each would take a minute. */
function paxosctlOptionsOf(root: string): string[] {
  const source = `const { PAXOSCTL } = await import('./node/ctl/paxosctl.ts');
    const { parseArguments } = await import('./node/lib/cli/program-arguments.ts');
    console.log(JSON.stringify(PAXOSCTL.commands.map(({ name }) =>
      [name, parseArguments(PAXOSCTL, [...name.split(' '), '--help'])])))`;
  return (printedBy(root, source) as [string, string][]).flatMap(([command, help]) =>
    optionsIn(help).map((option) => `${command} ${option}`),
  );
}

/** `root` is the checkout, with its packages installed. */
export function namesOf(root: string): Names {
  const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');
  const definition = load(read('manifests/crd.yaml')) as Definition;
  const rules = load(read('manifests/prometheus-rules.yaml')) as Rules | { readonly spec: Rules };
  const { groups } = 'spec' in rules ? rules.spec : rules;
  const metricsPage = read(METRICS_PAGE);
  return {
    resource: definition.spec.versions.flatMap(({ name, schema }) => fields(schema.openAPIV3Schema, name)),
    operatorChart: fields(JSON.parse(read('charts/paxoskv-operator/values.schema.json')) as Schema, ''),
    clusterChart: fields(JSON.parse(read('charts/paxoskv-cluster/values.schema.json')) as Schema, ''),
    alerts: groups.flatMap(({ rules: all }) => all.flatMap(({ alert, record }) => alert ?? record ?? [])),
    metrics: [...metricsPage.matchAll(/^\| `(\w+)` \| (\w+) \| ([^|]*)\|/gm)].map(
      ([, name, type, labels]) => `${name} ${type} ${labels?.trim()}`,
    ),
    reasons: reasonsOf(root),
    plugin: pluginOptionsOf(root),
    logEvents: [
      ...new Set(
        read('docs/reference/logs.md').match(
          /(?<=^\| `)[\w.-]+(?=` \| (?:error|warn|info|debug|trace|varies))/gm,
        ),
      ),
    ],
    ...Object.fromEntries(SERVERS.map((program) => [program, optionsOf(root, program)])),
    'node/ctl/main.ts': paxosctlOptionsOf(root),
  };
}

/** Entries such as `spec.storage.size string`. An enumeration has one entry for each value. */
function fields(schema: Schema, at: string): string[] {
  const own = schema.enum?.map((choice) => `${at} = ${String(choice)}`) ?? [`${at} ${schema.type ?? 'any'}`];
  const inner = Object.entries(schema.properties ?? {}).flatMap(([name, each]) =>
    fields(each, `${at}.${name}`),
  );
  return [...own, ...inner, ...(schema.items === undefined ? [] : fields(schema.items, `${at}[]`))];
}

/** Types and reasons of conditions and events, as the operator's source has them. */
function reasonsOf(root: string): string[] {
  const sources = globSync('operator/src/**/*.ts', { cwd: root }).filter((file) => !/test/.test(file));
  const found = sources.flatMap((file) =>
    [
      ...readFileSync(path.join(root, file), 'utf8').matchAll(
        /(?:\breason: |\btype: |^ {2})'([A-Z][A-Za-z]+)'/gm,
      ),
    ].map(([, reason]) => reason ?? ''),
  );
  return [...new Set(found)].toSorted();
}

function optionsOf(root: string, program: string): string[] {
  return optionsIn(
    execFileSync(process.execPath, [path.join(root, program), '--help'], { encoding: 'utf8' }),
  );
}

function optionsIn(help: string): string[] {
  return [...help.matchAll(/^ {2}(?:-\w, )?(--[a-z-]+)( [A-Z][^ ]*)?/gm)].map(([, option, value]) =>
    [option, value === undefined ? 'alone' : 'with a value'].join(' '),
  );
}
