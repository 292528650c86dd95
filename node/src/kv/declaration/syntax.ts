/**
 * The notation in which commands declare their arguments. `WORD` stands for itself and `word` for a value.
 * `[…]` is optional, `(…)` groups, `|` separates choices, and `...` repeats what precedes it. The arity, the
 * type of the arguments, and the tree that `COMMAND DOCS` returns are derived from it.
 */

/** At least `Count` arguments, so that the first ones can be destructured as strings. */
export type Arguments<Count extends number, Known extends string[] = []> = Known['length'] extends Count
  ? readonly [...Known, ...string[]]
  : Arguments<Count, [...Known, string]>;

/**
 * The arguments that are always present according to a syntax. They end at the first optional part, or at the
 * first choice whose alternatives may have different numbers of words.
 */
export type ArgumentsOf<Syntax extends string> = Syntax extends `${string} ${infer Parameters}`
  ? readonly [...Mandatory<`${Parameters} `>, ...string[]]
  : readonly string[];

type Mandatory<Words extends string> = Words extends `${infer Word} ${infer Rest}`
  ? Word extends '...'
    ? Mandatory<Rest>
    : Word extends `(${string})`
      ? [string, ...Mandatory<Rest>]
      : Word extends `[${string}` | `${string}|${string}`
        ? []
        : [string, ...Mandatory<Rest>]
  : [];

export interface Argument {
  readonly name: string;
  readonly type:
    | 'key'
    | 'integer'
    | 'double'
    | 'unix-time'
    | 'pattern'
    | 'string'
    | 'pure-token'
    | 'oneof'
    | 'block';
  /** The keyword that precedes the argument. */
  readonly token?: string;
  readonly optional?: boolean;
  readonly multiple?: boolean;
  /** The token is repeated, too. */
  readonly multipleToken?: boolean;
  readonly arguments?: readonly Argument[];
}

const TYPES: readonly (readonly [RegExp, Argument['type']])[] = [
  [/^(?:key\d?|newkey|source|destination)$/, 'key'],
  [/^(?:score|number|longitude|latitude|radius|width|height|weight|timeout)$/, 'double'],
  [/^(?:num.*|count|offset|index\d?|length|rank|cursor|bit|db|ttl|..crement|(?:milli)?seconds)$/, 'integer'],
  [/^unix-/, 'unix-time'],
  [/^pattern$/, 'pattern'],
];

export function splitSyntax(syntax: string): { readonly name: string; readonly parameters: string } {
  const [name = '', ...parameters] = syntax.split(' ');
  return { name, parameters: parameters.join(' ') };
}

/**
 * Redis's convention: the name counts, and −n means at least n words. A subcommand has a name of two words.
 */
export function arityOf(parameters: string, nameWords = 1): number {
  const words = nameWords + sum(parseSyntax(parameters).map(leastWords));
  return /\[|\.\.\./.test(parameters) ? -words : words;
}

function leastWords({ type, token, optional, arguments: parts = [] }: Argument): number {
  if (optional === true) return 0;
  if (type === 'pure-token') return 1;
  const own = token === undefined ? 0 : 1;
  if (type === 'oneof') return own + Math.min(...parts.map(leastWords));
  return own + (type === 'block' ? sum(parts.map(leastWords)) : 1);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

export function parseSyntax(syntax: string): readonly Argument[] {
  const choices = readChoices(syntax.match(/[[\]()|]|[^\s[\]()|]+/g) ?? []);
  return choices.length === 1 ? choices.flat() : [oneOf(choices)];
}

/** Consumes words up to the end of the current bracket. */
function readChoices(words: string[]): Argument[][] {
  let sequence: Argument[] = [];
  const choices = [sequence];
  for (let word = words.shift(); word !== undefined && !'])'.includes(word); word = words.shift()) {
    if (word === '|') {
      sequence = [];
      choices.push(sequence);
    } else if (word === '...') {
      const last = sequence.pop() as Argument;
      sequence.push({ ...last, multiple: true, multipleToken: last.token !== undefined });
    } else if (word === '[') sequence.push({ ...oneOf(readChoices(words)), optional: true });
    else if (word === '(') sequence.push(oneOf(readChoices(words)));
    else if (word === word.toUpperCase())
      sequence.push({ name: word.toLowerCase(), type: 'pure-token', token: word });
    else sequence.push({ name: word, type: TYPES.find(([names]) => names.test(word))?.[1] ?? 'string' });
  }
  return choices;
}

function oneOf(choices: readonly (readonly Argument[])[]): Argument {
  return joined('oneof', choices.map(block));
}

/** A leading word becomes the token of what follows it. */
function block(sequence: readonly Argument[]): Argument {
  const [first, ...rest] = sequence;
  const isToken = first?.type === 'pure-token' && first.optional !== true;
  const isValue = rest[0] !== undefined && rest[0].token === undefined && rest[0].optional !== true;
  return isToken && isValue
    ? { ...joined('block', rest), token: first.token as string }
    : joined('block', sequence);
}

function joined(type: 'oneof' | 'block', parts: readonly Argument[]): Argument {
  if (parts.length === 1) return parts[0] as Argument;
  return { name: parts.map(({ name }) => name).join('-'), type, arguments: parts };
}
