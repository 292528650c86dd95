/** Draws latency against throughput as an SVG that is legible on light and dark pages. */
import { type LogScale, logScale } from './log-scale.ts';

export interface CurvePoint {
  readonly clients: number;
  readonly operationsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export interface Curve {
  readonly name: string;
  /** Sorted by the number of clients. */
  readonly points: readonly CurvePoint[];
}

type Latency = 'p50Ms' | 'p99Ms';

const WIDTH = 880;
const HEIGHT = 420;
const TOP = 74;
const BOTTOM = HEIGHT - 70;
const PANELS = [
  { title: 'median', latency: 'p50Ms', left: 64, right: 442 },
  { title: '99th percentile', latency: 'p99Ms', left: 478, right: 856 },
] as const;
const LEGEND_STEP = 200;
const MARKER = 4;

/** The chart has its own background, because the page may be dark while the system's theme is light. */
const STYLE = `
  text { font: 12px system-ui, sans-serif; fill: #1f2328; }
  .title { font-weight: 600; }
  .page { fill: #ffffff; }
  .grid { stroke: #d1d9e0; }
  .curve { fill: none; stroke-width: 2; }
  .c0 { color: #0969da; } .c1 { color: #bc4c00; } .c2 { color: #1a7f37; } .c3 { color: #8250df; }
  @media (prefers-color-scheme: dark) {
    text { fill: #f0f6fc; }
    .page { fill: #0d1117; }
    .grid { stroke: #3d444d; }
    .c0 { color: #4493f8; } .c1 { color: #f0883e; } .c2 { color: #3fb950; } .c3 { color: #ab7df8; }
  }`;

/** Both panels have the same axes. */
export function drawCurves(curves: readonly Curve[]): string {
  const points = curves.flatMap((curve) => curve.points);
  const latencies = logScale(
    points.flatMap(({ p50Ms, p99Ms }) => [p50Ms, p99Ms]),
    BOTTOM,
    TOP,
  );
  const rates = points.map(({ operationsPerSecond }) => operationsPerSecond);
  const clients = [...new Set(points.map((point) => point.clients))].toSorted((a, b) => a - b);
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}" width="${WIDTH}" height="${HEIGHT}" role="img">`,
    `<title>Latency of writes against operations per second: ${curves.map(({ name }) => name).join(', ')}</title>`,
    `<style>${STYLE}\n</style>`,
    `<rect class="page" width="${WIDTH}" height="${HEIGHT}" rx="6"/>`,
    ...curves.map(({ name }, index) => legendEntry(name, index)),
    ...PANELS.flatMap(({ title, latency, left, right }) => {
      const throughput = logScale(rates, left, right);
      return [
        text((left + right) / 2, TOP - 12, `latency, ${title}`, 'class="title"'),
        ...grid(throughput, latencies, left, right),
        ...curves.map((curve, index) => drawCurve(curve, index, latency, throughput, latencies)),
      ];
    }),
    ...latencies.ticks.map((tick) =>
      text(PANELS[0].left - 8, latencies.at(tick) + 4, tick.toLocaleString('en'), 'text-anchor="end"'),
    ),
    text(PANELS[0].left - 8, TOP - 12, 'ms', 'text-anchor="end"'),
    text(WIDTH / 2, BOTTOM + 38, 'writes per second'),
    text(
      WIDTH / 2,
      BOTTOM + 58,
      `Each point is a number of clients: ${clients.map((count) => count.toLocaleString('en')).join(', ')}`,
    ),
    '</svg>\n',
  ].join('\n');
}

function legendEntry(name: string, index: number): string {
  const x = PANELS[0].left + index * LEGEND_STEP;
  return (
    `<g class="c${index}"><path class="curve" stroke="currentColor" d="M${x} 26h28"/>${marker(x + 14, 26, index)}</g>` +
    text(x + 36, 30, name, 'text-anchor="start"')
  );
}

function grid(throughput: LogScale, latencies: LogScale, left: number, right: number): string[] {
  return [
    ...latencies.ticks.map(
      (tick) => `<path class="grid" d="M${left} ${rounded(latencies.at(tick))}H${right}"/>`,
    ),
    ...throughput.ticks.flatMap((tick) => {
      const x = rounded(throughput.at(tick));
      return [`<path class="grid" d="M${x} ${TOP}V${BOTTOM}"/>`, text(x, BOTTOM + 18, thousands(tick))];
    }),
  ];
}

function drawCurve(
  { points }: Curve,
  index: number,
  latency: Latency,
  throughput: LogScale,
  latencies: LogScale,
): string {
  const places = points.map(
    (point) =>
      [rounded(throughput.at(point.operationsPerSecond)), rounded(latencies.at(point[latency]))] as const,
  );
  const markers = places.map(([x, y]) => marker(x, y, index)).join('');
  const line = places.map((place) => place.join(' ')).join('L');
  return `<g class="c${index}"><path class="curve" stroke="currentColor" d="M${line}"/>${markers}</g>`;
}

/** Each curve has its own shape, for readers who cannot distinguish the colours. */
function marker(x: number, y: number, index: number): string {
  const size = MARKER;
  const shapes = [
    `m${-size} 0a${size} ${size} 0 1 0 ${size * 2} 0a${size} ${size} 0 1 0 ${-size * 2} 0`,
    `m${-size} ${-size}h${size * 2}v${size * 2}h${-size * 2}z`,
    `m0 ${-size - 1}l${size + 1} ${size * 2}h${-2 * (size + 1)}z`,
    `m0 ${-size - 1}l${size + 1} ${size + 1}l${-size - 1} ${size + 1}l${-size - 1} ${-size - 1}z`,
  ];
  return `<path fill="currentColor" d="M${x} ${y}${shapes[index % shapes.length]}"/>`;
}

function text(x: number, y: number, content: string, attributes = ''): string {
  const anchor = attributes.includes('text-anchor') ? '' : ' text-anchor="middle"';
  return `<text x="${rounded(x)}" y="${rounded(y)}"${anchor} ${attributes}>${content}</text>`.replace(
    ' >',
    '>',
  );
}

function thousands(value: number): string {
  return value < 1_000 ? `${value}` : `${value / 1_000}k`;
}

function rounded(coordinate: number): number {
  return Math.round(coordinate * 10) / 10;
}
