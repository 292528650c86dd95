/** Splits a long text among the items of a snapshot, so that no chunk is large. */
const PIECE_BYTES = 256 * 1024;

/** Yields an item `piece` for each part but the last, which follows `fields` in an item of its own. */
export function* longTextItems(fields: readonly string[], text: string): Generator<readonly string[]> {
  let at = 0;
  for (; at + PIECE_BYTES < text.length; at += PIECE_BYTES) yield ['piece', text.slice(at, at + PIECE_BYTES)];
  yield [...fields, text.slice(at)];
}
