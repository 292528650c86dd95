/**
 * `docs/reference/paxoscluster.md`: every field of a `PaxosCluster`, generated from the description that the
 * operator and its definition use.
 */
import { wordWrap } from '../../node/lib/cli/word-wrap.ts';
import type { Field, Node } from '../../operator/src/resource/schema/description.ts';
import { SPEC } from '../../operator/src/resource/spec/spec.ts';
import { STATUS } from '../../operator/src/resource/status/status.ts';

const INTRODUCTION = `# PaxosCluster

This page lists the fields of the \`PaxosCluster\` resource (\`paxoskv.dev/v1alpha1\`).
[The operator](../kubernetes/operator.md) describes how to run a cluster. In the descriptions below,
\`<name>\` and \`<namespace>\` stand for the name and the namespace of the PaxosCluster.

The API server rejects a spec that violates one of the rules below, with a message that explains how to
correct it. \`kubectl explain pxc.spec\` prints the same descriptions.

<!-- generated: RECORD=1 npm test -- kubernetes-doc -->`;

const COLUMNS_MAX = 110;

/** Kubernetes documents the fields of these types. */
const DOCUMENTED_BY_KUBERNETES =
  /(?:^|\.)(?:nodeAffinity|podAffinity|podAntiAffinity|labelSelector|podSelector|namespaceSelector|podTemplate\.spec)$/;
/** Rules that the type column already implies. */
const PLAIN_RULE = /^(?:self\.matches|isQuantity|self\.all\(key, key\.matches)/;

interface Row {
  readonly field: string;
  readonly type: string;
  readonly default: string;
  readonly meaning: string;
}

const SPEC_COLUMNS = ['field', 'type', 'default', 'meaning'] as const;

export function paxosClusterPage(): string {
  const status = Object.entries(STATUS.fields as Readonly<Record<string, Field>>);
  return `${[
    INTRODUCTION,
    '## spec',
    specTables(),
    '## status',
    'The operator writes the status. A field is absent while its value is unknown.',
    table(
      ['field', 'type', 'meaning'],
      status.flatMap(([name, field]) => rowsOf(name, field)),
    ),
  ].join('\n\n')}\n`;
}

/** One table of the fields outside of sections, and one table for each section. */
function specTables(): string {
  const fields = Object.entries(SPEC.fields as Readonly<Record<string, Field>>);
  const alone: Row[] = [];
  const sections: string[] = [];
  for (const [name, field] of fields) {
    const [first, ...rows] = rowsOf(name, field);
    if (field.node.kind === 'record') {
      const meaning = wordWrap(`${meaningOf(field.node)}${ownDefault(field)}`, COLUMNS_MAX);
      const own = field.node.fields;
      const [model] = fields.find(([, { node }]) => node.kind === 'record' && node.fields === own) ?? [];
      const body =
        model === name ? table(SPEC_COLUMNS, rows) : `It has the same fields as \`spec.${model}\`.`;
      sections.push(`### spec.${name}\n\n${meaning}\n\n${body}`);
    } else if (first !== undefined) alone.push(first, ...rows);
  }
  return [table(SPEC_COLUMNS, alone), ...sections].join('\n\n');
}

function table(columns: readonly (keyof Row)[], rows: readonly Row[]): string {
  return [columns, columns.map(() => '---'), ...rows.map((row) => columns.map((column) => row[column]))]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}

function rowsOf(path: string, { node, presence, fallback }: Field): Row[] {
  const shown =
    presence === 'required' ? 'required' : presence === 'optional' ? '' : fallbackText(node, fallback);
  const ruleOf = node.kind === 'record' ? new Map(rulesOf(node).map(([must, at]) => [at, must])) : new Map();
  const inner = DOCUMENTED_BY_KUBERNETES.test(path) ? [] : innerFields(path, node);
  return [
    { field: `\`${path}\``, type: typeOf(node), default: shown, meaning: meaningOf(node) },
    ...inner
      .flatMap(([name, field]) => rowsOf(name, field))
      .map((row) => {
        const must: unknown = ruleOf.get(row.field.slice(`\`${path}.`.length, -1));
        return typeof must === 'string' ? { ...row, meaning: `${row.meaning} ${sentence(must)}` } : row;
      }),
  ];
}

function innerFields(path: string, node: Node): [string, Field][] {
  if (node.kind === 'list') return innerFields(`${path}[]`, node.items);
  if (node.kind !== 'record') return [];
  return Object.entries(node.fields).map(([name, field]) => [`${path}.${name}`, field]);
}

/** Returns each rule with the field that its error refers to. */
function rulesOf(node: Node): [string, string | undefined][] {
  const rules = 'rules' in node ? node.rules.filter(({ cel = '' }) => !PLAIN_RULE.test(cel)) : [];
  const transitions = node.kind === 'record' ? node.transitions : [];
  return [...rules, ...transitions].map(({ must, field }) => [must, field]);
}

function meaningOf(node: Node): string {
  const own = rulesOf(node)
    .filter(([, field]) => field === undefined)
    .map(([must]) => sentence(must));
  return [node.meaning, ...own].join(' ').replaceAll(/[|<]/g, String.raw`\$&`);
}

function sentence(must: string): string {
  return `${must[0]?.toUpperCase()}${must.slice(1)}.`;
}

function typeOf(node: Node): string {
  switch (node.kind) {
    case 'boolean':
      return 'boolean';
    case 'integer':
      return node.max === Number.MAX_SAFE_INTEGER
        ? `integer, at least ${node.min}`
        : `integer, ${node.min} to ${node.max}`;
    case 'text':
      return 'string';
    case 'choice':
      return node.choices.map((each) => `\`${each}\``).join(', ');
    case 'quantity':
      return 'quantity';
    case 'list':
      return `list of ${node.items.kind === 'record' ? 'objects' : `${typeOf(node.items)}s`}, at most ${node.itemsMax}`;
    case 'map':
      return `map of strings, at most ${node.entriesMax}`;
    case 'record':
      return 'object';
  }
}

/** Describes the default of a section whose fields have no defaults of their own. */
function ownDefault({ node, fallback }: Field): string {
  const given = Object.keys(fallback ?? {});
  const isShown =
    node.kind !== 'record' || given.every((name) => node.fields[name]?.presence === 'defaulted');
  return isShown ? '' : ` Default: \`${JSON.stringify(fallback)}\`.`;
}

/** A section shows no default, because its default consists of the defaults of its fields. */
function fallbackText(node: Node, fallback: unknown): string {
  return node.kind === 'record'
    ? ''
    : `\`${typeof fallback === 'string' ? fallback : JSON.stringify(fallback)}\``;
}
