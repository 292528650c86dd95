/**
 * Reads the notation of arguments into the tree that `COMMAND DOCS` returns, from which redis-cli makes its hints. `WORD` stands for itself,
 * `word` for a value; `[…]` is optional, `(…)` and `<…>` group, `|` separates choices, and `...` repeats what is before it.
 */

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
  /** The word in front of it. */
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

export function parseSyntax(syntax: string): readonly Argument[] {
  // HELP writes a repetition as `x [x ...]`.
  const short = syntax.replaceAll(/(<[^[\]]+>) \[\1 \.\.\.\]/g, '($1) ...');
  const choices = readChoices(short.match(/[[\]()<>|]|[^\s[\]()<>|]+/g) ?? []);
  return choices.length === 1 ? choices.flat() : [oneOf(choices)];
}

/** Takes words up to the end of the present bracket. */
function readChoices(words: string[]): Argument[][] {
  let sequence: Argument[] = [];
  const choices = [sequence];
  for (let word = words.shift(); word !== undefined && !'])>'.includes(word); word = words.shift()) {
    if (word === '|') {
      sequence = [];
      choices.push(sequence);
    } else if (word === '...') {
      const last = sequence.pop() as Argument;
      sequence.push({ ...last, multiple: true, multipleToken: last.token !== undefined });
    } else if (word === '[') sequence.push({ ...oneOf(readChoices(words)), optional: true });
    else if (word === '(' || word === '<') sequence.push(oneOf(readChoices(words)));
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
