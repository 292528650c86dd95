/** Runs a decoder of RDB data on a file or a socket. Invalid data throws `CommandFailure`. */
import { Allocation, type Decoder, isRead } from '../../lib/redis/rdb/decoder.ts';
import { asFailure, type ByteInput } from '../redis/byte-input.ts';

const BATCH_ITEMS_MAX = 500;

/** Yields the items as they arrive. */
export async function* decodeInBatches<Item, Result>(
  input: ByteInput,
  decoder: Decoder<Item, Result>,
): AsyncGenerator<Item[], Result> {
  const batch: Item[] = [];
  const answers: unknown[] = [];
  try {
    let step = decoder.next();
    for (; step.done !== true; step = decoder.next(answers.pop())) {
      const { value } = step;
      if (isRead(value)) {
        if (input.attempt(value, answers)) continue;
        if (batch.length > 0) yield batch.splice(0);
        answers.push(await input.read(value));
      } else if (!(value instanceof Allocation) && batch.push(value) === BATCH_ITEMS_MAX)
        yield batch.splice(0);
    }
    if (batch.length > 0) yield batch;
    return step.value;
  } catch (error) {
    throw asFailure(error);
  }
}

/** For a decoder that has a result and no items. */
export async function decodeWhole<Result>(
  input: ByteInput,
  decoder: Decoder<never, Result>,
): Promise<Result> {
  return (await decodeInBatches<never, Result>(input, decoder).next()).value as Result;
}
