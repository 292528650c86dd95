/** Compares replies by their JSON. */

/** Equal parts are not serialized, because values can be long. */
export function isSameReply(one: unknown, other: unknown): boolean {
  if (one === other) return true;
  if (!Array.isArray(one) || !Array.isArray(other)) return replyText(one) === replyText(other);
  if (one.length !== other.length) return false;
  for (let index = 0; index < one.length; index += 1)
    if (!isSameReply(one[index], other[index])) return false;
  return true;
}

export function replyText(reply: unknown): string {
  return JSON.stringify(reply, (_key, part: unknown) => (typeof part === 'bigint' ? Number(part) : part));
}
