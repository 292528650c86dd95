/** An API server silently drops a field whose feature gate is off, even with strict validation. */

/** Returns the paths of the values that were sent but not stored. Kubernetes may omit any empty value. */
export function droppedFields(sent: unknown, stored: unknown, path = ''): string[] {
  if (typeof sent !== 'object' || sent === null) return Boolean(sent) && stored === undefined ? [path] : [];
  const fields = (stored ?? {}) as Readonly<Record<string, unknown>>;
  return Object.entries(sent).flatMap(([name, value]) =>
    droppedFields(value, fields[name], `${path}.${name}`),
  );
}
