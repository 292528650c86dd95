/** The library `cjson`. Its settings last until the end of the run. */
import {
  argumentError,
  type Arguments,
  integerArgument,
  optionArgument,
  stringArgument,
} from '../arguments.ts';
import { spendBytes } from '../budget.ts';
import { perRun } from '../run.ts';
import { type FunctionBody, type Library, type LuaValue, tableOf } from '../values.ts';
import { decodeJson } from './json-decoder.ts';
import { encodeJson } from './json-encoder.ts';
import { JSON_NULL, JsonSettings } from './json-settings.ts';

/** Changes one setting if the argument is not nil, and returns it. */
type Option = (settings: JsonSettings, args: Arguments, place: number) => LuaValue;

/** The settings are C `int`s. */
const INT_MAX = 0x7fff_ffff;
/** The memory for the functions and settings that `cjson.new` creates. */
const INSTANCE_BYTES = 4096;

export const CJSON: Library = instance(perRun(() => new JsonSettings()));

function instance(settings: () => JsonSettings): Library {
  const configure =
    (...options: Option[]): FunctionBody =>
    (args) => {
      if (args.length > options.length) throw argumentError(options.length, 'found too many arguments');
      return options.map((option, place) => option(settings(), args, place));
    };
  return {
    _NAME: 'cjson',
    _VERSION: '2.1.0',
    decode: (args) => decodeJson(stringArgument(single(args), 0), settings()),
    decode_invalid_numbers: configure(choice('decodeInvalidNumbers')),
    decode_max_depth: configure(integer('decodeDepthMax', 1)),
    encode: (args) => encodeJson(single(args)[0], settings()),
    encode_invalid_numbers: configure(choice('encodeInvalidNumbers', ['off', 'on', 'null'])),
    encode_keep_buffer: configure(choice('keepBuffer')),
    encode_max_depth: configure(integer('encodeDepthMax', 1)),
    encode_number_precision: configure(integer('precision', 1, 14)),
    encode_sparse_array: configure(
      choice('sparseConvert'),
      integer('sparseRatio', 0),
      integer('sparseSafe', 0),
    ),
    new: () => {
      spendBytes(INSTANCE_BYTES);
      const own = new JsonSettings();
      return tableOf(instance(() => own));
    },
    null: JSON_NULL,
  };
}

function single(args: Arguments): Arguments {
  if (args.length !== 1) throw argumentError(0, 'expected 1 argument');
  return args;
}

function integer(name: keyof JsonSettings, lowest: number, highest: number = INT_MAX): Option {
  return (settings, args, place) => {
    const value = integerArgument(args, place, settings[name]);
    if (value < lowest || value > highest)
      throw argumentError(0, `expected integer between ${lowest} and ${highest}`);
    return (settings[name] = value);
  };
}

function choice(name: keyof JsonSettings, words: readonly string[] = ['off', 'on']): Option {
  return (settings, args, place) => {
    const given = args[place];
    if (typeof given === 'boolean') settings[name] = Number(given);
    else if (given !== undefined) settings[name] = words.indexOf(optionArgument(args, place, words));
    return settings[name] > 1 ? words[settings[name]] : settings[name] === 1;
  };
}
