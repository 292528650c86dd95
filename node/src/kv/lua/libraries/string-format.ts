/** `string.format`, which follows C's `printf`. */
import { argumentError, type Arguments, longArgument, numberArgument, stringArgument } from '../arguments.ts';
import { spendSteps } from '../budget.ts';
import { hostError } from '../call-stack.ts';
import { floatText, toUnsigned } from '../numbers.ts';
import { addQuoted, beforeZero, escapeTable, TextBuilder } from './text-builder.ts';

interface Conversion {
  readonly flags: string;
  readonly width: number;
  readonly precision: number | undefined;
  readonly letter: string;
}

const CONVERSION = /([-+ #0]{0,6})(\d{0,2})(?:\.(\d{0,2}))?([^]?)/y;
/** The number of distinct flags, as in Lua 5.1. */
const FLAGS_MAX = 5;
const CONVERSION_STEPS = 30;
/** Lua does not pass a string of this length or more to C, unless the format has a precision. */
const UNFORMATTED_LENGTH = 100;
const ESCAPES = escapeTable({ '"': '\\"', '\\': '\\\\', '\n': '\\\n', '\r': '\\r', '\0': '\\000' });

export function format(args: Arguments): string {
  const template = stringArgument(args, 0);
  const output = new TextBuilder();
  let at = 0;
  let place = 0;
  for (let mark = template.indexOf('%'); mark >= 0; mark = template.indexOf('%', at)) {
    output.add(template.slice(at, mark));
    if (template[mark + 1] === '%') {
      output.add('%');
      at = mark + 2;
      continue;
    }
    if (++place >= args.length) throw argumentError(place, 'no value');
    spendSteps(CONVERSION_STEPS);
    CONVERSION.lastIndex = mark + 1;
    const [, flags = '', width, digits, letter = ''] = CONVERSION.exec(template) ?? [];
    at = CONVERSION.lastIndex;
    if (flags.length > FLAGS_MAX) throw hostError('invalid format (repeated flags)');
    const precision = digits === undefined ? undefined : Number(digits);
    if (letter === 'q') addQuoted(output, stringArgument(args, place), ESCAPES);
    else output.add(convert({ flags, width: Number(width), precision, letter }, args, place));
  }
  output.add(template.slice(at));
  return output.text();
}

function convert(conversion: Conversion, args: Arguments, place: number): string {
  const { letter, precision } = conversion;
  switch (letter) {
    case 's': {
      const text = stringArgument(args, place);
      if (precision === undefined && text.length >= UNFORMATTED_LENGTH) return text;
      return padded(conversion, '', beforeZero(text.slice(0, precision)), false);
    }
    case 'c': {
      const code = longArgument(args, place);
      return beforeZero(
        padded(conversion, '', String.fromCharCode(code === (code | 0) ? code & 255 : 0), false),
      );
    }
    case 'd':
    case 'i': {
      const value = longArgument(args, place);
      const digits = String(Number.isSafeInteger(value) ? Math.abs(value) : BigInt(Math.abs(value)));
      return padded(
        conversion,
        signOf(conversion, value < 0),
        withPrecision(digits, precision),
        precision === undefined,
      );
    }
    case 'o':
    case 'u':
    case 'x':
    case 'X':
      return unsigned(conversion, toUnsigned(numberArgument(args, place)));
    case 'e':
    case 'E':
    case 'f':
    case 'g':
    case 'G':
      return float(conversion, numberArgument(args, place));
    default:
      if (/\d/.test(letter)) throw hostError('invalid format (width or precision too long)');
      throw hostError(`invalid option '%${beforeZero(letter)}' to 'format'`);
  }
}

function unsigned(conversion: Conversion, value: bigint): string {
  const { letter, precision, flags } = conversion;
  const base = letter === 'o' ? 8 : letter === 'u' ? 10 : 16;
  const digits = withPrecision(value.toString(base), precision);
  let prefix = '';
  if (flags.includes('#') && base === 8 && !digits.startsWith('0')) prefix = '0';
  if (flags.includes('#') && base === 16 && value !== 0n) prefix = '0x';
  const text = padded(conversion, prefix, digits, precision === undefined);
  return letter === 'X' ? text.toUpperCase() : text;
}

function float(conversion: Conversion, value: number): string {
  const { letter, precision = 6, flags } = conversion;
  const style = letter.toLowerCase() as 'e' | 'f' | 'g';
  const digits = floatText(Math.abs(value), style, precision, flags.includes('#'));
  const text = padded(
    conversion,
    signOf(conversion, value < 0 || Object.is(value, -0)),
    digits,
    Number.isFinite(value),
  );
  return style === letter ? text : text.toUpperCase();
}

function withPrecision(digits: string, precision: number | undefined): string {
  return precision === 0 && digits === '0' ? '' : digits.padStart(precision ?? 0, '0');
}

function signOf({ flags }: Conversion, isNegative: boolean): string {
  if (isNegative) return '-';
  return flags.includes('+') ? '+' : flags.includes(' ') ? ' ' : '';
}

function padded({ flags, width }: Conversion, prefix: string, body: string, allowsZeros: boolean): string {
  if (flags.includes('-')) return (prefix + body).padEnd(width);
  if (allowsZeros && flags.includes('0')) return prefix + body.padStart(width - prefix.length, '0');
  return (prefix + body).padStart(width);
}
