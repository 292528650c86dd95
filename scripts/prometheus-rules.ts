/**
 * Generated from `monitoring/alerts`: the rules for Prometheus, the head of each runbook, and the table of
 * all alerts.
 */
import { dump } from 'js-yaml';
import type { Alert } from '../monitoring/alerts/alert.ts';
import { ALERTS, ruleGroups } from '../monitoring/alerts/rules.ts';

const FIRST_CHAPTER = '\n## Meaning\n';
/** Identifies the runbooks whose commands use the example cluster. */
const EXAMPLE_NAMESPACE = '-n shop ';
/** These lines enclose the table in docs/reference/alerts.md. */
const TABLE = ['<!-- alerts: made by `npm run manifests` -->', '<!-- end of alerts -->'] as const;

/** For a Prometheus that reads rule files, and for the chart. */
export function rulesFile(): string {
  return `# Made by \`npm run manifests\`.\n${dump({ groups: ruleGroups() }, { lineWidth: -1, noRefs: true })}`;
}

/**
 * The runbook with the severity, the duration and the expression of its alert between the title and the first
 * chapter.
 */
export function runbookWith(page: string, { name, severity, for: time, expr }: Alert): string {
  const chapters = page.indexOf(FIRST_CHAPTER);
  if (chapters === -1) throw new Error(`docs/runbooks/${name}.md has no chapter "${FIRST_CHAPTER.trim()}"`);
  const fires = time === '0m' ? 'fires immediately' : `fires after ${time}`;
  const example = page.includes(EXAMPLE_NAMESPACE)
    ? '\nThe [commands](../reference/alerts.md#commands-in-the-runbooks) use the cluster `shop/demo`.'
    : '';
  const head = `**${capitalized(severity)}**, ${fires}.${example}\n\n\`\`\`promql\n${expr}\n\`\`\``;
  return `# ${name}\n\n${head}\n${page.slice(chapters)}`;
}

function capitalized(word: string): string {
  return word.slice(0, 1).toUpperCase() + word.slice(1);
}

/** `docs/reference/alerts.md` with one table row for each alert. */
export function alertsTableIn(page: string): string {
  const rows = ALERTS.map(({ name, severity, for: time, summary }) => {
    const text = summary
      .replaceAll(/\{\{ with .*?\{\{ end \}\}/g, '')
      .replaceAll(/\{\{ \$labels\.(\w+) \}\}/g, '*$1*');
    return `| [\`${name}\`](../runbooks/${name}.md) | ${severity} | ${time === '0m' ? 'immediately' : time} | ${text} |`;
  });
  const table = ['| Alert | Severity | Fires after | Summary |', '| --- | --- | --- | --- |', ...rows].join(
    '\n',
  );
  return within(page, TABLE, table, 'docs/reference/alerts.md');
}

function within(page: string, [begin, end]: readonly [string, string], text: string, file: string): string {
  const [before, rest] = page.split(begin);
  const after = rest?.split(end)[1];
  if (before === undefined || after === undefined) throw new Error(`${file} has no "${begin}" and "${end}"`);
  return `${before}${begin}\n${text}\n${end}${after}`;
}
