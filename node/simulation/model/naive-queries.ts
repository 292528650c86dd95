/** The queries of the workload. Each text is listed with its meaning, so the model needs no parser. */

/** The indexed values of a document. Tags and words are in lower case. */
export interface Values {
  readonly tags: readonly string[];
  readonly rank: number | undefined;
  readonly words: readonly string[];
  readonly vector: readonly number[] | undefined;
}

/** The words in the filter of `KNN` are not stemmed. */
type Meaning = (values: Values & { readonly isStemmed: boolean }) => boolean;
type Query = readonly [text: string, meaning: Meaning];

export const TAGS = ['red', 'Red', 'rest', 'green', 'blue'];
/** The words of one list have the same stem. */
const STEMS = [['run', 'runs', 'running'], ['walk', 'walked'], ['wall'], ['king']];
export const STOP_WORD = 'the';
export const WORDS = [...STEMS.flat(), 'King', STOP_WORD];

const SIMPLE: readonly Query[] = [
  ['@tags:{red}', ({ tags }) => tags.includes('red')],
  ['@tags:{green|BLUE}', ({ tags }) => tags.includes('green') || tags.includes('blue')],
  ['@tags:{re*}', ({ tags }) => tags.some((tag) => tag.startsWith('re'))],
  ['@rank:[2 2]', ({ rank }) => rank === 2],
  ['@rank:[-1 (3]', ({ rank = NaN }) => rank >= -1 && rank < 3],
  ['@rank:[(0.5 +inf]', ({ rank = NaN }) => rank > 0.5],
  ...STEMS.map((forms): Query => [
    `@text:${forms.at(-1)}`,
    ({ words, isStemmed }) =>
      words.some((word) => (isStemmed ? forms.includes(word) : word === forms.at(-1))),
  ]),
  ['wal*', ({ words }) => words.some((word) => word.startsWith('wal'))],
  ['*ing', ({ words }) => words.some((word) => word.endsWith('ing'))],
  ['"king wall"', ({ words }) => ` ${words.join(' ')} `.includes(' king wall ')],
];

const COMBINED = SIMPLE.flatMap(([left, first]) =>
  SIMPLE.flatMap(([right, second]): Query[] => [
    [`(${left}) (${right})`, (values) => first(values) && second(values)],
    [`(${left})|(${right})`, (values) => first(values) || second(values)],
    [`(${left}) -(${right})`, (values) => first(values) && !second(values)],
  ]),
);

export const SIMPLE_QUERIES = SIMPLE.map(([text]) => `(${text})`);
export const COMBINED_QUERIES = COMBINED.map(([text]) => `(${text})`);
/** Its absent tags take a whole step to look up, so the search pauses before it reads any document. */
export const LONG_QUERY = `(@tags:{${[...TAGS, ...Array.from({ length: 260 }, (_, at) => `t${at}`)].join('|')}})`;
export const RADIUS = 9;
export const RADIUS_QUERY = `@vector:[VECTOR_RANGE ${RADIUS} $target]`;

export const MEANINGS: ReadonlyMap<string, Meaning> = new Map([
  ['*', () => true],
  [LONG_QUERY, ({ tags }) => tags.length > 0],
  ...[...SIMPLE, ...COMBINED].map(([text, meaning]): Query => [`(${text})`, meaning]),
]);
