/** The error responses of the admin port and the HTTP port: `application/problem+json` (RFC 9457). */

export interface Problem {
  readonly status: number;
  /**
   * The last segment of `type`, such as `not-caught-up`. For a response without a type, such as the error
   * page of a proxy, the name is derived from the status, as in `http-502`.
   */
  readonly name: string;
  readonly detail: string;
  /** All members of the JSON object, including extensions such as `outcome`. */
  readonly members: Readonly<Record<string, unknown>>;
}

/** `body` is the parsed JSON, or undefined if the body is not JSON. */
export function parseProblem(status: number, body: unknown): Problem {
  const members = typeof body === 'object' && body !== null ? (body as Record<string, unknown>) : {};
  const { type, detail } = members;
  return {
    status,
    name: typeof type === 'string' ? type.slice(type.lastIndexOf('/') + 1) : `http-${status}`,
    detail: typeof detail === 'string' ? detail : `it returned HTTP status ${status}`,
    members,
  };
}
