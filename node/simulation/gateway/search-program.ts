/** The requests of a connection with its own documents and search index, and a naive store of them. */
import { ErrorReply, type Reply, Status } from '../../lib/redis/reply.ts';
import { DocumentCommands, KEY_TYPES, type KeyType, type Words } from '../clients/document-commands.ts';
import { LONG_QUERY } from '../model/naive-queries.ts';
import { inResp2 } from '../model/naive-search.ts';
import { NaiveStore } from '../model/naive-store.ts';
import type { Random } from '../random.ts';
import type { RunContext } from '../run-context.ts';
import type { Request, Value } from './application-connection.ts';
import { fixed } from './program.ts';

export class SearchProgram {
  readonly #random: Random;
  readonly #count: RunContext['count'];
  readonly #commands: DocumentCommands;
  readonly #type: KeyType;
  readonly #model = new NaiveStore();
  #hasBegun = false;
  #writes = 0;

  constructor(name: string, random: Random, { count }: RunContext) {
    this.#random = random;
    this.#count = count;
    this.#commands = new DocumentCommands(random, `${name}:doc:`, () => `d${(this.#writes += 1)}`);
    this.#type = random.pick(KEY_TYPES);
  }

  /** Draws a few related requests. A search that is repeated after a move must not see later writes. */
  draw(): Request[] {
    const [random, commands, type] = [this.#random, this.#commands, this.#type];
    if (!this.#hasBegun || random.chance(0.03)) {
      this.#hasBegun = true;
      return this.#requests(commands.drop(type), commands.put(type), commands.create(type));
    }
    const search = commands.search(type, random.chance(0.05) ? LONG_QUERY : undefined);
    const requests = random.shuffle(this.#requests(commands.change(type), search));
    if (random.chance(0.8)) return requests;
    return [
      fixed(['MULTI']),
      ...requests.map(({ words }) => fixed(words, 'QUEUED')),
      {
        words: ['EXEC'],
        invariant: 'IndexMatchesData',
        expect: () => requests.map(({ expect }) => expect(null)),
      },
    ];
  }

  #requests(...commands: Words[]): Request[] {
    return commands.map(([name, ...args]) => ({
      words: [name, ...args],
      invariant: name === 'FT.SEARCH' ? 'IndexMatchesData' : 'RunsExactlyOnce',
      expect: () => {
        if (name === 'FT.SEARCH') this.#count('search through a gateway');
        return valueOf(inResp2(this.#model.perform({ name, args }, 0)));
      },
    }));
  }
}

function valueOf(reply: Reply): Value {
  if (Array.isArray(reply)) return reply.map(valueOf);
  if (reply instanceof ErrorReply) return `-${reply.message}`;
  if (reply instanceof Status) return reply.text;
  return typeof reply === 'number' ? String(reply) : (reply as string | null);
}
