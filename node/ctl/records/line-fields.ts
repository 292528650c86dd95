/** A JSON object in a line of `paxosctl import`. Errors name the line and the field. */
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';

/** The year 5138 in seconds. A smaller expiry time is in seconds or is a TTL, and would drop the key as expired. */
const SECONDS_MAX = 1e11;
/** The years 2001 to 2100. In a finer unit, such an expiry time would keep the key forever. */
const PRESENT_MS_MIN = 1e12;
const PRESENT_MS_MAX = 4.1e12;
const FINER_UNITS = [1e3, 1e6];
/** An expiry time that scripts write for a key that is meant to be expired. */
const LONG_AGO_MS = 1;

export function badLine(line: number, reason: string): CommandFailure {
  return new CommandFailure(EXIT.no, `line ${line} cannot be imported: ${reason}`);
}

export class LineFields {
  readonly line: number;
  readonly #fields: Readonly<Record<string, unknown>>;
  /** The prefix of field names in messages, such as `elements[2].`. */
  readonly #path: string;
  readonly #unread: Set<string>;
  /** Whether `paxosctl export` has written the line, so that its units are certain. */
  readonly #isExported: boolean;

  private constructor(line: number, fields: object, path: string, isExported: boolean) {
    this.#isExported = isExported;
    this.line = line;
    this.#fields = fields as Readonly<Record<string, unknown>>;
    this.#path = path;
    this.#unread = new Set(Object.keys(fields).filter((name) => this.#fields[name] !== undefined));
  }

  /**
   * A field that `parse` does not read is refused, so that a misspelled field is not mistaken for an absent
   * one.
   */
  static read<Result>(
    line: number,
    value: unknown,
    isExported: boolean,
    parse: (fields: LineFields) => Result,
    name = '',
  ): Result {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw badLine(
        line,
        name === '' ? 'it must be an object such as {"key":"a","value":"b"}' : `"${name}" must be an object`,
      );
    }
    const fields = new LineFields(line, value, name === '' ? '' : `${name}.`, isExported);
    const result = parse(fields);
    const [unknown] = fields.#unread;
    if (unknown !== undefined)
      throw badLine(line, `it has an unknown field, ${JSON.stringify(fields.#path + unknown)}`);
    return result;
  }

  get(name: string): unknown {
    this.#unread.delete(name);
    return this.#fields[name];
  }

  has(name: string): boolean {
    return this.get(name) !== undefined;
  }

  /** Decodes a field to a string with one byte per character. */
  bytes(name: string): string {
    const text = this.get(name);
    const encoding = this.get(`${name}Encoding`);
    if (typeof text !== 'string') throw this.bad(name, 'must be a string');
    if (encoding === undefined) return Buffer.from(text, 'utf8').latin1Slice();
    const bytes = Buffer.from(text, 'base64');
    if (encoding === 'base64' && bytes.toString('base64') === text) return bytes.latin1Slice();
    throw this.bad(name, `must be base64, padded with =, and "${name}Encoding" must be "base64" or absent`);
  }

  /** Returns the field `expiresAtMs`, if it is present. */
  expiry(): number | undefined {
    const value = this.get('expiresAtMs');
    if (value === undefined) return undefined;
    if (typeof value !== 'number' || value < 1 || value > 2 ** 63)
      throw this.bad('expiresAtMs', 'must be milliseconds since 1970');
    if (value < SECONDS_MAX && value !== LONG_AGO_MS)
      throw this.bad('expiresAtMs', 'must be milliseconds since 1970, not seconds and not a TTL');
    if (
      !this.#isExported &&
      FINER_UNITS.some((unit) => value >= PRESENT_MS_MIN * unit && value < PRESENT_MS_MAX * unit)
    )
      throw this.bad('expiresAtMs', 'must be milliseconds since 1970, not microseconds or nanoseconds');
    return Math.round(value);
  }

  object<Result>(name: string, parse: (fields: LineFields) => Result): Result {
    return LineFields.read(this.line, this.get(name), this.#isExported, parse, this.#path + name);
  }

  list<Result>(name: string, parse: (fields: LineFields) => Result): Result[] {
    const list = this.get(name);
    if (!Array.isArray(list)) throw this.bad(name, 'must be a list');
    return list.map((item, index) =>
      LineFields.read(this.line, item, this.#isExported, parse, `${this.#path}${name}[${index}]`),
    );
  }

  bad(name: string, rule: string): CommandFailure {
    const value = this.has(name) ? JSON.stringify(this.get(name)).slice(0, 100) : 'absent';
    return badLine(this.line, `"${this.#path}${name}" ${rule}: it is ${value}`);
  }
}
