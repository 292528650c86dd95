/** Compares replies by their JSON. */

const SCRIPT_MEMORY = /(?<=budget of )\d+(?= bytes: it has changed nothing, give)/g;

/** Equal parts are not serialized, because values can be long. */
export function isSameReply(one: unknown, other: unknown): boolean {
  if (one === other) return true;
  if (!Array.isArray(one) || !Array.isArray(other)) return isSameText(replyText(one), replyText(other));
  if (one.length !== other.length) return false;
  for (let index = 0; index < one.length; index += 1)
    if (!isSameReply(one[index], other[index])) return false;
  return true;
}

/** The memory of a script depends on the sizes of waits and sessions, which the model does not know to the byte. */
function isSameText(one: string, other: string): boolean {
  if (one === other) return true;
  if (one?.replaceAll(SCRIPT_MEMORY, '') !== other?.replaceAll(SCRIPT_MEMORY, '')) return false;
  const others = other.match(SCRIPT_MEMORY) ?? [];
  return (one.match(SCRIPT_MEMORY) ?? []).every(
    (bytes, at) => Math.abs(Number(bytes) - Number(others[at])) < 2 ** 20,
  );
}

export function replyText(reply: unknown): string {
  return JSON.stringify(reply, (_key, part: unknown) => (typeof part === 'bigint' ? Number(part) : part));
}
