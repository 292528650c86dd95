/**
 * Tests of alerts. The series are first healthy, then faulty, then healthy again: the alert must fire after
 * its duration, with the expected labels and texts, and must resolve. With series just below its threshold,
 * it must not fire.
 */
import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { runbookAnnotations } from '../alert.ts';
import { ALERTS, ruleGroups } from '../rules.ts';
import { complaintsOf, type InputSeries, promtoolMissing, type RuleTest } from './promtool.ts';

/** A constant; the growth of a counter, or of a gauge `from` a value; a clock that is ahead; undefined: no sample. */
export type Course =
  | number
  | { readonly perMinute: number; readonly from?: number }
  | { readonly secondsAhead: number }
  | undefined;

export interface CaseSeries {
  readonly series: string;
  readonly well: Course;
  /** Defaults to `well`. */
  readonly fault?: { readonly is: Course };
  readonly below?: { readonly is: Course };
}

export interface AlertCase {
  readonly name: string;
  readonly series: readonly CaseSeries[];
  readonly labels: Readonly<Record<string, string>>;
  readonly summary: string;
  readonly description: string;
}

/** Duration of the healthy phases: longer than every range in a rule. */
const WELL_MINUTES = 40;
/** The fault outlasts the alert's `for` by this margin, so that ranges fill and recording rules run. */
const FAULT_MARGIN_MINUTES = 30;

const MINUTES: Readonly<Record<string, number>> = { m: 1, h: 60 };

/** promtool needs many seconds for each day, so a wait of days is tested as one of as many minutes. */
function shortened(duration: string): string {
  return duration.replace(/d$/, 'm');
}

/** `for` in minutes. */
function minutesOf(duration: string): number {
  const [, count = '', unit = ''] = /^(\d+)([mh])$/.exec(duration) ?? [];
  return Number(count) * (MINUTES[unit] ?? Number.NaN);
}

/** One value for each minute of the phases; counters continue across phases. */
function valuesOf(phases: readonly (readonly [Course, number])[]): string {
  const values: string[] = [];
  let counted = 0;
  for (const [course, minutes] of phases) {
    for (let minute = 0; minute < minutes; minute += 1) {
      if (course === undefined) values.push('_');
      else if (typeof course === 'number') values.push(String(course));
      // promtool's time begins at 0.
      else if ('secondsAhead' in course) values.push(String(values.length * 60 + course.secondsAhead));
      else {
        counted += course.perMinute;
        values.push(String(counted + (course.from ?? 0)));
      }
    }
  }
  return values.join(' ');
}

function courseOf(course: { readonly is: Course } | undefined, well: Course): Course {
  return course === undefined ? well : course.is;
}

function testsOf(example: AlertCase): RuleTest[] {
  const alert = ALERTS.find(({ name }) => name === example.name);
  assert(alert !== undefined, `there is no alert ${example.name}`);
  const waits = minutesOf(shortened(alert.for));
  const fault = waits + FAULT_MARGIN_MINUTES;
  const seriesOf = (phases: (series: CaseSeries) => readonly (readonly [Course, number])[]): InputSeries[] =>
    example.series.map((each) => ({ series: each.series, values: valuesOf(phases(each)) }));
  const at = (minute: number, fires: boolean) => ({
    eval_time: `${minute}m`,
    alertname: alert.name,
    exp_alerts: fires
      ? [
          {
            exp_labels: { severity: alert.severity, ...example.labels },
            exp_annotations: {
              summary: example.summary,
              description: example.description,
              ...runbookAnnotations(alert.name),
            },
          },
        ]
      : [],
  });
  return [
    {
      name: `${alert.name}: healthy, faulty, healthy`,
      interval: '1m',
      input_series: seriesOf((each) => [
        [each.well, WELL_MINUTES],
        [courseOf(each.fault, each.well), fault],
        [each.well, WELL_MINUTES],
      ]),
      alert_rule_test: [
        at(WELL_MINUTES - 1, false),
        ...(waits > 0 ? [at(WELL_MINUTES + waits - 1, false)] : []),
        at(WELL_MINUTES + fault - 1, true),
        at(WELL_MINUTES + fault + WELL_MINUTES - 1, false),
      ],
    },
    {
      name: `${alert.name}: just below the threshold`,
      interval: '1m',
      input_series: seriesOf((each) => [
        [each.well, WELL_MINUTES],
        [courseOf(each.below, each.well), fault],
      ]),
      alert_rule_test: [at(WELL_MINUTES + fault - 1, false)],
    },
  ];
}

/** Registers a test for each alert. promtool takes a second to start, so it runs once for all of them. */
export function testAlerts(what: string, cases: readonly AlertCase[]): void {
  describe(what, { skip: promtoolMissing() ?? false }, () => {
    let complaints = '';
    before(() => {
      const groups = ruleGroups().map(({ name, rules }) => ({
        name,
        rules: rules.map((rule) => (rule.for === undefined ? rule : { ...rule, for: shortened(rule.for) })),
      }));
      complaints = complaintsOf(groups, cases.flatMap(testsOf));
    });
    for (const name of new Set(cases.map((each) => each.name))) {
      it(`${name} fires at its threshold, not below, and resolves`, () => {
        assert.ok(!complaints.includes(`${name}: `), complaints);
      });
    }
    it('promtool reports nothing else', () => assert.equal(complaints, ''));
  });
}

/** A series of replica 0, 1 or 2 of the cluster `demo`, with the labels that the operator's monitors add. */
export function ofReplica(index: number, metric: string, more = ''): string {
  const labels = `namespace="shop",job="demo-peers",pod="demo-${index}",instance="10.0.0.${index}:9379"`;
  return `${metric}{${labels}${more === '' ? '' : `,${more}`}}`;
}

/** Labels of alerts about the cluster, and about its replica 0. */
export const CLUSTER_LABELS = { namespace: 'shop', job: 'demo-peers' } as const;
export const REPLICA_LABELS = { ...CLUSTER_LABELS, pod: 'demo-0', instance: '10.0.0.0:9379' } as const;

/** Three healthy replicas. Replica 0 leads. */
export const THREE_WELL: readonly CaseSeries[] = [0, 1, 2].flatMap((index) => [
  { series: ofReplica(index, 'up'), well: 1 },
  { series: ofReplica(index, 'paxoskv_is_leader'), well: index === 0 ? 1 : 0 },
  { series: ofReplica(index, 'paxoskv_is_voter'), well: 1 },
  { series: ofReplica(index, 'paxoskv_is_learner'), well: 0 },
  { series: ofReplica(index, 'paxoskv_members', 'role="voter"'), well: 3 },
]);

/** Three healthy replicas, except for these series. */
export function threeBut(changes: readonly CaseSeries[]): CaseSeries[] {
  const changed = new Set(changes.map(({ series }) => series));
  return [...THREE_WELL.filter(({ series }) => !changed.has(series)), ...changes];
}

/** Replica 2, as the leader reports it. */
export const PEER = 'peer="00000000000c"';
export const PEER_INFO: CaseSeries = {
  series: ofReplica(
    0,
    'paxoskv_member_info',
    `${PEER},address="demo-2.demo-peers.shop.svc:7379",role="voter"`,
  ),
  well: 1,
};
export const PEER_LABELS = {
  ...CLUSTER_LABELS,
  peer: '00000000000c',
  address: 'demo-2.demo-peers.shop.svc:7379',
} as const;
