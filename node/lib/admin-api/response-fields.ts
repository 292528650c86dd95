/** Reads and validates the fields of a JSON object that another program sent. Unknown fields are ignored. */

/** No release sends a response of this form. The message names the field and the rule that it breaks. */
export class MalformedResponse extends Error {
  override readonly name = 'MalformedResponse';
}

const ANY_TEXT = /^/;

export class ResponseFields {
  readonly #record: Readonly<Record<string, unknown>>;
  /** The path of this object in the response, such as `members.2.`. It is empty at the top level. */
  readonly #path: string;

  /** @throws {MalformedResponse} */
  constructor(value: unknown, path = '') {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw new MalformedResponse(`${path === '' ? 'the response' : path.slice(0, -1)} is not a JSON object`);
    }
    this.#record = value as Readonly<Record<string, unknown>>;
    this.#path = path;
  }

  /** Returns whether the field is present and not null. */
  has(name: string): boolean {
    return (this.#record[name] ?? null) !== null;
  }

  text(name: string, pattern = ANY_TEXT): string {
    const value = this.#record[name];
    if (typeof value === 'string' && pattern.test(value)) return value;
    throw this.#malformed(name, pattern === ANY_TEXT ? 'a string' : `a string that matches ${pattern}`);
  }

  oneOf<Choice extends string>(name: string, choices: readonly Choice[]): Choice {
    const choice = choices.find((each) => each === this.#record[name]);
    if (choice !== undefined) return choice;
    throw this.#malformed(name, `one of ${choices.join(', ')}`);
  }

  number(name: string): number {
    const value = this.#record[name];
    if (typeof value === 'number') return value;
    throw this.#malformed(name, 'a number');
  }

  boolean(name: string): boolean {
    const value = this.#record[name];
    if (typeof value === 'boolean') return value;
    throw this.#malformed(name, 'true or false');
  }

  /** Null means that the field does not apply. A missing field is an error. */
  textOrNull(name: string, pattern = ANY_TEXT): string | undefined {
    return this.#record[name] === null ? undefined : this.text(name, pattern);
  }

  numberOrNull(name: string): number | undefined {
    return this.#record[name] === null ? undefined : this.number(name);
  }

  booleanOrNull(name: string): boolean | undefined {
    return this.#record[name] === null ? undefined : this.boolean(name);
  }

  texts(name: string, pattern = ANY_TEXT): readonly string[] {
    const values = this.#list(name);
    if (values.every((each): each is string => typeof each === 'string' && pattern.test(each))) return values;
    throw this.#malformed(name, `a list of strings${pattern === ANY_TEXT ? '' : ` that match ${pattern}`}`);
  }

  object(name: string): ResponseFields {
    return new ResponseFields(this.#record[name], `${this.#path}${name}.`);
  }

  objectOrNull<Value>(name: string, read: (fields: ResponseFields) => Value): Value | null {
    return this.#record[name] === null ? null : read(this.object(name));
  }

  objects(name: string): readonly ResponseFields[] {
    return this.#list(name).map((each, index) => new ResponseFields(each, `${this.#path}${name}.${index}.`));
  }

  #list(name: string): readonly unknown[] {
    const value = this.#record[name];
    if (Array.isArray(value)) return value;
    throw this.#malformed(name, 'a list');
  }

  #malformed(name: string, rule: string): MalformedResponse {
    const value = name in this.#record ? JSON.stringify(this.#record[name]).slice(0, 100) : 'missing';
    return new MalformedResponse(`field "${this.#path}${name}" must be ${rule}: it is ${value}`);
  }
}
