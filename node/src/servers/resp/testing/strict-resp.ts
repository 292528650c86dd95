/** Checks replies against the grammar of RESP2 and RESP3. It shares no code with the encoder. */

const INTEGER = /^(?:0|-?[1-9]\d*)$/;
const LENGTH = /^(?:0|[1-9]\d*)$/;
const DOUBLE = /^(?:-?inf|nan|-?\d+(?:\.\d+)?(?:e[+-]?\d+)?)$/;

/** What may follow the type byte of each reply that is one line. */
const LINES: Readonly<Record<string, (line: string) => boolean>> = {
  '+': () => true,
  '-': () => true,
  ':': (line) => INTEGER.test(line) && BigInt.asIntN(64, BigInt(line)) === BigInt(line),
  _: (line) => line === '',
  '#': (line) => line === 't' || line === 'f',
  ',': (line) => DOUBLE.test(line),
  '(': (line) => /^[+-]?\d+$/.test(line),
};
const TYPES = { 2: '+-:$*', 3: '+-:$*_#,(=%~>' } as const;

/** Splits a text with one character per byte into replies. Throws unless all are complete and well-formed. */
export function splitReplies(text: string, protocol: 2 | 3): string[] {
  const replies: string[] = [];
  for (let start = 0; start < text.length;) {
    const end = endOfReply(text, start, protocol);
    replies.push(text.slice(start, end));
    start = end;
  }
  return replies;
}

function endOfReply(text: string, start: number, protocol: 2 | 3): number {
  const expect = (holds: boolean, what: string): void => {
    if (holds) return;
    throw new Error(
      `malformed RESP${protocol}, expected ${what}: ${JSON.stringify(text.slice(start, start + 80))}`,
    );
  };
  const lineEnd = text.indexOf('\r\n', start);
  expect(lineEnd > start, 'a line');
  const type = text.charAt(start);
  const line = text.slice(start + 1, lineEnd);
  let end = lineEnd + 2;
  expect(TYPES[protocol].includes(type), 'a type of this protocol');
  expect(!/[\r\n]/.test(line), 'no CR or LF within a line');
  const isValid = LINES[type];
  if (isValid !== undefined) {
    expect(isValid(line), 'a value of this type');
    return end;
  }
  if (protocol === 2 && line === '-1') return end;
  expect(LENGTH.test(line), 'a length');
  const length = Number(line);
  if (type === '$' || type === '=') {
    expect(text.startsWith('\r\n', end + length), 'CRLF after the string');
    expect(type === '$' || (length >= 4 && text[end + 3] === ':'), 'a format of three bytes');
    return end + length + 2;
  }
  for (let left = type === '%' ? 2 * length : length; left > 0; left -= 1)
    end = endOfReply(text, end, protocol);
  return end;
}
