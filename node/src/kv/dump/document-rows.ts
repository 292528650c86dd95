/** A JSON document has one row, which holds its text. */
import { CommandAllowance, Effort } from '../work/effort.ts';
import { normalize } from '../json/normalizer.ts';
import { StoredDocument } from '../json/stored-document.ts';
import { oneTextChecker, type RowFormat } from './row-format.ts';

export const DOCUMENT_ROWS: RowFormat = {
  read(keyspace, key) {
    const { text = '' } = new StoredDocument(keyspace, key);
    return [text].values().map((stored) => [stored.slice(0, stored.length)]);
  },
  checker: oneTextChecker,
  *convert(keyspace, [input = '']) {
    const effort = new Effort(new CommandAllowance(keyspace));
    effort.hold(input.length);
    try {
      return [(yield* normalize(input, effort, 'ERR Bad data format: ')).text];
    } finally {
      effort.settle();
    }
  },
  builder(keyspace, key) {
    let document = '';
    return {
      add([text = '']) {
        document = text;
      },
      save: () => new StoredDocument(keyspace, key, 'new').save(document),
    };
  },
};
