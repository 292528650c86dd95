/** PromQL expressions that the queries are built from. */
import type { Select } from './label-selectors.ts';

/** Grafana's variable: at least four scrape intervals, so the windows of successive steps overlap. */
const RATE_WINDOW = '$__rate_interval';
/** The time between two points of a graph. */
const STEP = '$__interval';
/** Events are still counted after failed scrapes for this long, which is Prometheus's own lookback. */
const SCRAPE_GAP_MAX = '5m';
/**
 * The shortest step of a panel. Grafana assumes the data source's scrape interval, 15 s by default, but our
 * monitors scrape every 30 s. With this minimum, one missed scrape leaves no gap.
 */
export const MIN_INTERVAL = '1m';
/** The time range that the dashboard shows. */
const SHOWN_RANGE = '$__range';

/** A counter's increase per second. */
export function rate(counter: string): string {
  return `rate(${counter}[${RATE_WINDOW}])`;
}

/**
 * A counter's increase since the previous step, which puts each event into exactly one step. Prometheus's
 * `increase` cannot do that: it misses the events between two adjacent windows and extrapolates the others,
 * and it repeats events if the windows overlap.
 *
 * A restart shows as a peak below the previous value, or as a last value below the peak. If a counter regains
 * its old value within one step, that step counts too little.
 */
export function increase(counter: string): string {
  const [lowest, peak, last] = ['min', 'max', 'last'].map((kind) => `${kind}_over_time(${counter}[${STEP}])`);
  const previous = `last_over_time(${atPreviousStep(`${counter}[${SCRAPE_GAP_MAX}]`)})`;
  const untilPeak = `${peak} - (${previous} or ${lowest}) >= 0 or ${peak}`;
  const afterPeak = `${last} < ${peak} or 0 * ${last}`;
  return `((${untilPeak}) + (${afterPeak}))`;
}

export function atPreviousStep(selector: string): string {
  return `${selector} offset ${STEP}`;
}

/** A counter's increase in the shown time range. It is rounded, because Prometheus extrapolates. */
export function totalIncrease(counter: string): string {
  return `round(increase(${counter}[${SHOWN_RANGE}]))`;
}

/** The increase per second of a gauge that only rises. */
export function derivative(gauge: string): string {
  return `deriv(${gauge}[${RATE_WINDOW}])`;
}

export function sum(expression: string, labels = ''): string {
  return aggregated('sum', expression, labels);
}

export function max(expression: string, labels = ''): string {
  return aggregated('max', expression, labels);
}

export function min(expression: string, labels = ''): string {
  return aggregated('min', expression, labels);
}

function aggregated(operator: string, expression: string, labels: string): string {
  return labels === '' ? `${operator}(${expression})` : `${operator} by (${labels}) (${expression})`;
}

/** A quantile of a histogram, such as 0.99: over all series, or for each set of labels. */
export function quantile(share: number, select: Select, histogram: string, labels = ''): string {
  const grouped = labels === '' ? 'le' : `${labels}, le`;
  return `histogram_quantile(${share}, ${sum(rate(select(`${histogram}_bucket`)), grouped)})`;
}

/** The observations of a histogram in one step, by bucket. */
export function buckets(select: Select, histogram: string): string {
  return sum(increase(select(`${histogram}_bucket`)), 'le');
}

/** The mean of a histogram. */
export function mean(select: Select, histogram: string, labels = ''): string {
  const part = (name: string): string => sum(rate(select(`${histogram}_${name}`)), labels);
  return `${part('sum')} / ${part('count')}`;
}

/**
 * Returns 0 if the expression has no series, as for a counter before its first event. That needs `evidence`:
 * a query that has a result only while such events would be reported. Otherwise, an outage would read as 0.
 */
export function orZero(expression: string, evidence: string): string {
  return `${expression} or on() (vector(0) and on() ${evidence})`;
}

/** The same for series with a label, which is then `none`. */
export function orNone(expression: string, label: string, evidence: string): string {
  return `${expression} or on() (label_replace(vector(0), "${label}", "none", "", "") and on() ${evidence})`;
}

/** Has no result unless `evidence` has one. A rate would otherwise outlive its source by a whole window. */
export function onlyWhile(expression: string, evidence: string, labels = ''): string {
  return `(${expression}) and on(${labels}) ${evidence}`;
}
