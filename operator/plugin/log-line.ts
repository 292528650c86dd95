/** A line that a container has written, with the time at which its node received it. */
import { jsonObject } from '../../node/ctl/client/problem.ts';
import { REPLICA_CONTAINER } from './pods.ts';

export interface LogLine {
  /** In UTC with nine decimals, so that the strings sort chronologically. */
  readonly time: string;
  readonly pod: string;
  readonly container: string;
  readonly text: string;
}

const STAMPED = /^(\d{4}-\d\d-\d\dT[\d:]{8})(?:\.(\d+))?(Z|[+-]\d\d:\d\d) (.*)$/s;

/**
 * Parses a line from `kubectl logs --timestamps`, in which each node uses its own time zone. Returns
 * undefined for a message from the kubelet itself.
 */
export function parseLogLine(pod: string, container: string, stamped: string): LogLine | undefined {
  const [, seconds, decimals = '', zone, text] = STAMPED.exec(stamped) ?? [];
  if (text === undefined) return undefined;
  const time = new Date(`${seconds}${zone}`).toISOString().replace('000Z', `${decimals.padEnd(9, '0')}Z`);
  return { time, pod, container, text };
}

export function byTime(left: LogLine, right: LogLine): number {
  return left.time < right.time ? -1 : Number(left.time > right.time);
}

/** Returns the fields of a JSON line. Any other line becomes a `message` field. */
export function recordOf({ time, pod, container, text }: LogLine): Record<string, unknown> {
  const fields = text.startsWith('{') ? jsonObject(Buffer.from(text)) : undefined;
  return { ...(fields ?? { message: text }), time, pod, container };
}

export function textOf(line: LogLine): string {
  const { level, message } = recordOf(line);
  const source = line.container === REPLICA_CONTAINER ? line.pod : `${line.pod}/${line.container}`;
  const content =
    typeof level === 'string' && typeof message === 'string' ? `${level.padEnd(5)} ${message}` : line.text;
  // Scripts can log arbitrary control characters, which a terminal would interpret.
  const printable = content.replaceAll(/[^\P{Cc}\n\t]/gu, '\uFFFD').replaceAll('\n', '\n  ');
  return `${line.time.replace(/\d{6}Z$/, 'Z')} ${source} ${printable}`;
}
