/** Decodes UTF-8 in strings that hold one byte per character. */

export function utf8Bytes(codePoint: number): number {
  if (codePoint < 0x800) return codePoint < 0x80 ? 1 : 2;
  return codePoint < 0x1_00_00 ? 3 : 4;
}

/** Returns -1 unless the shortest encoding of a Unicode scalar value begins at `at`. */
export function codePointAt(bytes: string, at: number): number {
  const first = bytes.charCodeAt(at);
  if (first < 0x80) return first;
  const length = Math.clz32(~(first << 24));
  if (length < 2 || length > 4) return -1;
  let point = first & (0x7f >> length);
  for (let index = 1; index < length; index += 1) {
    const next = bytes.charCodeAt(at + index);
    if ((next & 0xc0) !== 0x80) return -1;
    point = (point << 6) | (next & 0x3f);
  }
  const isScalar = point < 0xd8_00 || (point > 0xdf_ff && point <= 0x10_ff_ff);
  return isScalar && utf8Bytes(point) === length ? point : -1;
}

/** Returns the offset after the character. */
export function writeCodePoint(target: Buffer, at: number, codePoint: number): number {
  const length = utf8Bytes(codePoint);
  let rest = codePoint;
  for (let index = length - 1; index > 0; index -= 1, rest >>= 6) target[at + index] = 0x80 | (rest & 0x3f);
  target[at] = length === 1 ? rest : (0xff_00 >> length) | rest;
  return at + length;
}
