/**
 * A JSON document in RDB data is a value of the module type `ReJSON-RL`, which Redis and Valkey share.
 *
 *     7 · id of the module type with its encoding · 5 · text as a string · 0
 */
import { MalformedData } from './byte-cursor.ts';
import { type Decoder, read } from './decoder.ts';
import { damaged, decodeString, readLength, readUnsigned } from './encodings.ts';
import { moduleNameOf } from './module-data.ts';

/** The first byte of the value of any module. */
export const MODULE_ENCODING = 7;

/** It is also the reply of `TYPE`. */
export const JSON_TYPE_NAME = 'ReJSON-RL';

/** The name in nine characters of six bits each, and the encoding 3 in ten bits. */
export const JSON_MODULE_ID = 0x45_e2_52_38_df_91_2c_03n;

export const STRING_ITEM = 5;
export const END_ITEM = 0;

/** Decodes what follows the first byte and the key. The text is not validated. */
export function* decodeDocument(): Decoder<never, string> {
  const id = BigInt(yield* read(readUnsigned));
  if (id !== JSON_MODULE_ID) throw new UnknownModuleType(id);
  if ((yield* read(readLength)) !== STRING_ITEM)
    throw damaged('a JSON document does not begin with a string');
  const text = yield* decodeString();
  if ((yield* read(readLength)) !== END_ITEM) throw damaged('a JSON document has more than one item');
  return text;
}

export class UnknownModuleType extends MalformedData {
  readonly typeName: string;

  constructor(id: bigint) {
    const typeName = moduleNameOf(id);
    super(
      `a value has the module type ${typeName} with encoding ${id % 1024n}, but only ${JSON_TYPE_NAME} with encoding 3 is supported`,
    );
    this.typeName = typeName;
  }
}
