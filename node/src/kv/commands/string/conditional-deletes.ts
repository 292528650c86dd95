/** Commands that delete a key only if its value meets a condition, as the release of a lock does. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { keywordArgument } from '../../declaration/argument-reader.ts';
import { type Command, wrongArity } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { meetsValueCondition, VALUE_CONDITIONS } from './value-conditions.ts';

export const CONDITIONAL_DELETE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'DELIFEQ key value',
    summary: 'Delete a key if it has the given value',
    difference: 'From Valkey 9.0',
    group: 'string',
    code: 486,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RM delete')],
    run(keyspace, [key, expected]) {
      const record = keyspace.findOf('string', key);
      if (record === undefined || !meetsValueCondition(keyspace, record, 'IFEQ', expected)) return 0;
      keyspace.remove(record);
      return 1;
    },
  }),
  command({
    syntax: 'DELEX key [IFEQ value|IFNE value|IFDEQ digest|IFDNE digest]',
    summary: 'Delete a key if its value meets a condition',
    difference: 'From Redis 8.4',
    group: 'string',
    code: 488,
    flags: ['write', 'fast'],
    keys: [
      {
        ...keyAt(1, 'RW delete'),
        accessOf: (args) => (args.length > 1 ? 'RW delete' : 'RM delete'),
      },
    ],
    event: 'del',
    run(keyspace, args) {
      if (args.length !== 1 && args.length !== 3) return wrongArity('delex');
      const [key, keyword, operand] = args;
      const record = keyspace.find(key);
      // Redis looks at the key before it checks the keyword.
      if (record === undefined) return 0;
      if (keyword !== undefined && operand !== undefined) {
        if (record.type !== 'string') return NOT_A_STRING;
        const condition = keywordArgument(keyword, VALUE_CONDITIONS, INVALID_CONDITION);
        if (!meetsValueCondition(keyspace, record, condition, operand)) return 0;
      }
      keyspace.remove(record);
      return 1;
    },
  }),
];

const NOT_A_STRING = new ErrorReply('ERR Key should be of string type if conditions are specified');
const INVALID_CONDITION = new ErrorReply('ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE');
