/**
 * Places on earth as numbers: latitude and longitude are divided into 2^step parts each, and the bits of both numbers take turns, the longitude's
 * first. Places that are close to each other mostly have numbers that are close, too. With 26 steps such a number is the score of a member.
 */

export interface Place {
  readonly longitude: number;
  readonly latitude: number;
}

/** One part of latitude by one part of longitude. */
export interface Cell {
  readonly step: number;
  readonly latitude: number;
  readonly longitude: number;
}

/** What a cell spans. */
export interface Area {
  readonly south: number;
  readonly north: number;
  readonly west: number;
  readonly east: number;
}

export const STEPS = 26;
/** Degrees east and west of Greenwich. */
export const LONGITUDE_MAX = 180;
/** Behind it the projection of maps has no place. */
export const LATITUDE_MAX = 85.05112878;
const SCORE_BITS = 52;

const ALPHABET = '0123456789bcdefghjkmnpqrstuvwxyz';
/** Interleaving works with halves of a number: the bits of so many are one integer of JavaScript. */
const HALF_BITS = 13;
const HALF = 2 ** HALF_BITS;

export function cellOf({ longitude, latitude }: Place, step: number, latitudeMax = LATITUDE_MAX): Cell {
  const parts = 2 ** step;
  return {
    step,
    latitude: Math.floor(((latitude + latitudeMax) / (latitudeMax * 2)) * parts),
    longitude: Math.floor(((longitude + LONGITUDE_MAX) / (LONGITUDE_MAX * 2)) * parts),
  };
}

export function areaOf({ step, latitude, longitude }: Cell): Area {
  const parts = 2 ** step;
  return {
    south: -LATITUDE_MAX + (latitude / parts) * (LATITUDE_MAX * 2),
    north: -LATITUDE_MAX + ((latitude + 1) / parts) * (LATITUDE_MAX * 2),
    west: -LONGITUDE_MAX + (longitude / parts) * (LONGITUDE_MAX * 2),
    east: -LONGITUDE_MAX + ((longitude + 1) / parts) * (LONGITUDE_MAX * 2),
  };
}

/** The next cell in a direction; behind the last one comes the first. */
export function neighbor({ step, latitude, longitude }: Cell, north: number, east: number): Cell {
  const parts = 2 ** step;
  return {
    step,
    latitude: north === 0 ? latitude : (latitude + north + parts) % parts,
    longitude: east === 0 ? longitude : (longitude + east + parts) % parts,
  };
}

export function scoreOf(place: Place): number {
  return interleaved(cellOf(place, STEPS));
}

/** The scores of the places in a cell: from the first up to the last, which is not among them. */
export function scoresIn(cell: Cell): readonly [number, number] {
  const bits = interleaved(cell);
  const places = 2 ** (SCORE_BITS - cell.step * 2);
  return [bits * places, (bits + 1) * places];
}

/** The middle of the smallest cell. */
export function placeOf(score: number): Place {
  const bits = Math.min(Math.max(0, Math.trunc(score)), 2 ** (SCORE_BITS + 2) - 1);
  const high = Math.floor(bits / HALF ** 2);
  const low = bits % HALF ** 2;
  const cell: Cell = {
    step: STEPS,
    latitude: everySecondBit(high) * HALF + everySecondBit(low),
    longitude: everySecondBit(high >>> 1) * HALF + everySecondBit(low >>> 1),
  };
  const { south, north, west, east } = areaOf(cell);
  return {
    longitude: within((west + east) / 2, LONGITUDE_MAX),
    latitude: within((south + north) / 2, LATITUDE_MAX),
  };
}

/** The text that other systems know, such as `sqc8b49rny0`: it divides latitudes from pole to pole. */
export function geohashText(place: Place): string {
  const bits = interleaved(cellOf(place, STEPS, 90));
  let text = '';
  // Ten letters take 50 of the 52 bits. Redis has always given eleven, the last one without a meaning.
  for (let left = SCORE_BITS - 5; left > 0; left -= 5)
    text += ALPHABET.charAt(Math.floor(bits / 2 ** left) % 32);
  return `${text}0`;
}

function interleaved({ latitude, longitude }: Cell): number {
  const high = spread(Math.floor(latitude / HALF)) + 2 * spread(Math.floor(longitude / HALF));
  return high * HALF ** 2 + (spread(latitude % HALF) + 2 * spread(longitude % HALF));
}

/** Puts a 0 in front of each of the lower bits. */
function spread(value: number): number {
  let bits = (value | (value << 8)) & 0x00ff00ff;
  bits = (bits | (bits << 4)) & 0x0f0f0f0f;
  bits = (bits | (bits << 2)) & 0x33333333;
  return (bits | (bits << 1)) & 0x55555555;
}

function everySecondBit(value: number): number {
  let bits = value & 0x55555555;
  bits = (bits | (bits >>> 1)) & 0x33333333;
  bits = (bits | (bits >>> 2)) & 0x0f0f0f0f;
  bits = (bits | (bits >>> 4)) & 0x00ff00ff;
  return (bits | (bits >>> 8)) & 0x0000ffff;
}

function within(value: number, max: number): number {
  return Math.min(Math.max(value, -max), max);
}
