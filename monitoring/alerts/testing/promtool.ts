/** Runs `promtool test rules`, in which Prometheus evaluates the rules over given series without waiting. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { RuleGroup } from '../rules.ts';

/** A run takes 10 s, and much longer on a busy machine. */
const PROMTOOL_TIMEOUT_MS = 180_000;

export interface InputSeries {
  readonly series: string;
  /** One value for each interval; `_`: no sample. */
  readonly values: string;
}

export interface ExpectedAlert {
  readonly exp_labels: Readonly<Record<string, string>>;
  readonly exp_annotations: Readonly<Record<string, string>>;
}

export interface RuleTest {
  readonly name: string;
  readonly interval: string;
  readonly input_series: readonly InputSeries[];
  readonly alert_rule_test: readonly {
    readonly eval_time: string;
    readonly alertname: string;
    readonly exp_alerts: readonly ExpectedAlert[];
  }[];
  readonly promql_expr_test?: readonly {
    readonly expr: string;
    readonly eval_time: string;
    readonly exp_samples: readonly { readonly labels: string; readonly value: number }[];
  }[];
}

/** The reason why promtool is unavailable, or undefined if it is available. */
export function promtoolMissing(): string | undefined {
  const { status } = spawnSync('promtool', ['--version'], { timeout: PROMTOOL_TIMEOUT_MS });
  return status === 0 ? undefined : 'no promtool (in the package prometheus)';
}

/** The failures that promtool reports; empty if there are none. */
export function complaintsOf(groups: readonly RuleGroup[], tests: readonly RuleTest[]): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-rules-'));
  try {
    // JSON is valid YAML.
    writeFileSync(path.join(directory, 'rules.yaml'), JSON.stringify({ groups }));
    const file = { rule_files: ['rules.yaml'], evaluation_interval: '1m', tests };
    writeFileSync(path.join(directory, 'tests.yaml'), JSON.stringify(file));
    const { status, stdout, stderr, error } = spawnSync('promtool', ['test', 'rules', 'tests.yaml'], {
      cwd: directory,
      encoding: 'utf8',
      timeout: PROMTOOL_TIMEOUT_MS,
    });
    return status === 0 ? '' : `${stdout}${stderr}${error?.message ?? ''}`;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
