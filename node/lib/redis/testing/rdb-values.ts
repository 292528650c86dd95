/** Writes values and payloads in Redis's RDB format, independently of the code that reads them. */
const CRC_TABLE = Array.from({ length: 256 }, (_, byte) => {
  let sum = BigInt(byte);
  for (let bit = 0; bit < 8; bit += 1) sum = (sum >> 1n) ^ ((sum & 1n) * 0x95ac9329ac4bc9b5n);
  return sum;
});

export function little(value: number | bigint, bytes: number): string {
  const buffer = Buffer.alloc(8);
  buffer.writeBigUInt64LE(BigInt.asUintN(64, BigInt(value)));
  return buffer.toString('latin1', 0, bytes);
}

export function sealed(value: string, version = 11): string {
  const body = value + little(version, 2);
  let sum = 0n;
  for (const byte of Buffer.from(body, 'latin1'))
    sum = (sum >> 8n) ^ (CRC_TABLE[Number(sum & 0xffn) ^ byte] as bigint);
  return body + little(sum, 8);
}

const big = (value: number, bytes: number): string => little(value, bytes).split('').toReversed().join('');
export const length = (value: number): string => (value < 64 ? little(value, 1) : `\x80${big(value, 4)}`);
export const text = (bytes: string): string => length(bytes.length) + bytes;
export const list = (...items: string[]): string => length(items.length) + items.join('');
export const id = (ms: number): string => big(ms, 8) + big(0, 8);
const literal = (bytes: string): string => (bytes === '' ? '' : little(bytes.length - 1, 1) + bytes);

/** For integers of 32 bits and strings of up to 63 bytes. */
export function listpack(items: readonly (string | number)[], count = items.length): string {
  const body = items
    .map((item) =>
      typeof item === 'number' ? `\xf3${little(item, 4)}` : little(0x80 + item.length, 1) + item,
    )
    .map((item) => item + little(item.length, 1))
    .join('');
  return text(`${little(body.length + 7, 4)}${little(count, 2)}${body}\xff`);
}

/**
 * Builds a compressed string: `start`, then its last two bytes repeated to fill 264 bytes per repetition,
 * then `end`.
 */
export function compressed(start: string, repetitions: number, end = ''): string {
  const data = literal(start) + '\xe0\xff\x01'.repeat(repetitions) + literal(end);
  return `\xc3${length(data.length)}${length(start.length + 264 * repetitions + end.length)}${data}`;
}

export function stream({
  times = [1, 2],
  claimed = times.length,
  lastMs = 9,
  groups = [] as string[],
}: {
  times?: number[];
  claimed?: number;
  lastMs?: number;
  groups?: string[];
}): string {
  const block = listpack([times.length, 0, 1, 'f', 0, ...times.flatMap((ms) => [2, ms, 0, 'v', 4])]);
  return `\x15${list(text(id(0)) + block)}${length(claimed)}${length(lastMs)}\0\x01\0\0\0${length(Math.max(9, claimed))}${list(...groups)}`;
}

export function group(pending: readonly number[], ...consumers: (readonly [string, ...number[]])[]): string {
  const entries = pending.map((ms) => `${id(ms)}${little(1000, 8)}\x03`);
  const owners = consumers.map(
    ([name, ...owned]) => text(name) + little(2000, 8) + little(1500, 8) + list(...owned.map(id)),
  );
  return `${text('g')}\x02\0\x02${list(...entries)}${list(...owners)}`;
}
