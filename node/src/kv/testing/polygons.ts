/** Pairs of large polygons, of which the first is within the second. They fit between −1 and 1. */

export type Ring = readonly (readonly [x: number, y: number])[];

type PolygonPair = (vertices: number) => readonly [inner: readonly Ring[], outer: readonly Ring[]];

const numbers = (count: number): number[] => [...Array.from({ length: count }).keys()];

const polar = (radius: number, turns: number): Ring[number] => [
  radius * Math.cos(2 * Math.PI * turns),
  radius * Math.sin(2 * Math.PI * turns),
];

const circle = (vertices: number, radius: number): Ring =>
  numbers(vertices).map((at) => polar(radius, at / vertices));

/** Its teeth have irregular lengths. `inset` is a share of their spacing. */
function comb(vertices: number, inset: number): Ring {
  const teeth = vertices / 4 - 1;
  const gap = inset / teeth;
  const outline = numbers(teeth).flatMap((tooth): Ring => {
    const [left, right] = [tooth / teeth + gap, (tooth + 0.5) / teeth - gap];
    const tip = 0.1 + ((tooth * tooth * 7919) % 1009) / 1300 - gap;
    return [
      [left, -gap],
      [left, tip],
      [right, tip],
      [right, -gap],
    ];
  });
  return [...outline, [1 - gap, -0.1 + gap], [gap, -0.1 + gap]];
}

/** A band that winds outwards. `inset` is a share of the spacing of its turns. */
function spiral(vertices: number, verticesPerTurn: number, inset: number): Ring {
  const turns = vertices / 2 / verticesPerTurn;
  const steps = inset === 0 ? numbers(vertices / 2) : numbers(vertices / 2).slice(1, -1);
  const side = (offset: number): Ring =>
    steps.map((at) => polar((1 + at / verticesPerTurn + offset) / (turns + 2), at / verticesPerTurn));
  return [...side(inset), ...side(0.5 - inset).toReversed()];
}

const star = (vertices: number, scale: number): Ring =>
  numbers(vertices).map((at) => polar(scale * (at % 2 === 0 ? 1 : 0.001), at / vertices));

/** A square with a grid of triangular holes. */
function sieve(vertices: number, inset: number): Ring[] {
  const count = Math.floor(Math.sqrt(vertices / 5));
  const holes = numbers(count * count).map((at): Ring => {
    const center = (index: number): number => (index + 0.5) / count - 0.5;
    const [x, y] = [center(at % count), center(Math.floor(at / count))];
    return circle(3, (0.2 + inset) / count).map(([right, up]) => [x + right, y + up]);
  });
  return [circle(4, 1.3 - inset), ...holes].map((ring) => ring.map(([x, y]) => [x / 1.3, y / 1.3]));
}

const slanted = (ring: Ring): Ring => ring.map(([x, y]) => [0.6 * x - 0.5 * y, 0.5 * x + 0.6 * y]);

export const NESTED_POLYGONS: Readonly<Record<string, PolygonPair>> = {
  circles: (vertices) => [[circle(vertices, 0.999)], [circle(vertices, 1)]],
  combs: (vertices) => [[comb(vertices, 0.1)], [comb(vertices, 0)]],
  'slanted combs': (vertices) => [[slanted(comb(vertices, 0.1))], [slanted(comb(vertices, 0))]],
  'equal combs': (vertices) => [[slanted(comb(vertices, 0))], [slanted(comb(vertices, 0))]],
  'round spirals': (vertices) => [[spiral(vertices, 64, 0.1)], [spiral(vertices, 64, 0)]],
  'square spirals': (vertices) => [[spiral(vertices, 4, 0.1)], [spiral(vertices, 4, 0)]],
  'triangular spirals': (vertices) => [[spiral(vertices, 3, 0.1)], [spiral(vertices, 3, 0)]],
  stars: (vertices) => [[star(vertices, 0.9)], [star(vertices, 1)]],
  sieves: (vertices) => [sieve(vertices, 0.1), sieve(vertices, 0)],
};

const degrees = (radians: number): number => (radians * 180) / Math.PI;

/** On the sphere, the rings are placed so that their edges are still straight, as seen from its center. */
export function polygonText(rings: readonly Ring[], isSpherical: boolean): string {
  const vertexText = ([x, y]: Ring[number]): string =>
    isSpherical ? `${degrees(Math.atan(x))} ${degrees(Math.atan(y / Math.hypot(1, x)))}` : `${x} ${y}`;
  return `POLYGON (${rings.map((ring) => `(${ring.map((vertex) => vertexText(vertex)).join(',')})`).join(',')})`;
}
