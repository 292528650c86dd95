/** Replies for display: they keep their types, and numbers keep all their digits. */
import type { AggregateType, ScalarType, ValueBuilder } from '../../node/lib/redis/resp-reader.ts';

export type Reply =
  | { readonly type: 'null' }
  /** The text holds one byte per character. */
  | { readonly type: ScalarType; readonly text: string }
  /** The items of a map alternate between keys and values. */
  | { readonly type: AggregateType; readonly items: readonly Reply[] };

export const TYPED_REPLIES: ValueBuilder<Reply> = {
  nil: { type: 'null' },
  scalar: (type, text) => ({ type, text }),
  aggregate: (type, items) => ({ type, items }),
};
