/** Errors of requests to the API server, with its message. Callers distinguish them by class or `code`. */

/** An external failure. Bugs are assertion errors instead. */
export abstract class KubeError extends Error {
  abstract readonly code: string;
  override get name(): string {
    return this.constructor.name;
  }
}

/** The server answered with an error. */
export class ApiError extends KubeError {
  readonly code: string = 'API_ERROR';
  /** The HTTP status. */
  readonly status: number;
  /** Such as `NotFound` or `FieldManagerConflict`; empty if the server gave none. */
  readonly reason: string;
  /** From the header `Retry-After` or the status. */
  readonly retryAfterMs: number | undefined;

  constructor(refusal: Refusal) {
    super(`${refusal.asked}: ${refusal.message}`);
    this.status = refusal.status;
    this.reason = refusal.reason;
    this.retryAfterMs = refusal.retryAfterMs;
  }
}

/** 404: the object or its kind does not exist. */
export class NotFound extends ApiError {
  override readonly code = 'NOT_FOUND';
}
/**
 * 409, or 422 about the uid: another client was faster, or a precondition (uid, resourceVersion) does not
 * hold.
 */
export class Conflict extends ApiError {
  override readonly code: string = 'CONFLICT';
}
/** 409 with reason AlreadyExists. */
export class AlreadyExists extends Conflict {
  override readonly code = 'ALREADY_EXISTS';
}
/** 410: the resourceVersion or continue token is too old. */
export class Gone extends ApiError {
  override readonly code = 'GONE';
}
/** 403: a role lacks a rule, a quota is used up, or the namespace is being deleted. */
export class Forbidden extends ApiError {
  override readonly code = 'FORBIDDEN';
}
/** 401: the credentials are invalid or have expired. */
export class Unauthorized extends ApiError {
  override readonly code = 'UNAUTHORIZED';
}
/** 422, or 400 from an admission webhook: the object breaks its schema or a rule. */
export class Invalid extends ApiError {
  override readonly code = 'INVALID';
}
/** 429 and 5xx: the request may succeed later. */
export class Unavailable extends ApiError {
  override readonly code = 'UNAVAILABLE';
}

/** A write may have taken effect. */
export class RequestTimedOut extends KubeError {
  readonly code = 'TIMED_OUT';
  constructor(asked: string, timeoutMs: number) {
    super(`${asked}: no response within ${timeoutMs} ms`);
  }
}

/** No connection, or it broke. A write may have taken effect. */
export class ConnectionFailed extends KubeError {
  readonly code = 'CONNECTION_FAILED';
  constructor(asked: string, cause: unknown) {
    super(`${asked}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
  }
}

/** The answer does not match the API, or is too large. */
export class BadAnswer extends KubeError {
  readonly code = 'BAD_ANSWER';
}

/** The kubeconfig or the environment has no usable address of the API server. */
export class InvalidAccess extends KubeError {
  readonly code = 'INVALID_ACCESS';
}

/** Another operator process is active now. The request was not sent. */
export class NotLeading extends KubeError {
  readonly code = 'NOT_LEADING';
}

/**
 * A permanent refusal: the object is invalid, or a quota, an admission policy or a role forbids the request.
 */
export function isRefusal(error: unknown): error is Forbidden | Invalid {
  return error instanceof Forbidden || error instanceof Invalid;
}

/** The parts of an error answer. */
export interface Refusal {
  /** Method and path, for the beginning of the message. */
  readonly asked: string;
  readonly status: number;
  readonly reason: string;
  readonly message: string;
  readonly retryAfterMs: number | undefined;
}

/** Creates the error for an HTTP status of 400 or above. `body` usually contains a `Status` object. */
export function apiError(asked: string, status: number, body: string, retryAfterSeconds?: string): ApiError {
  const { reason, message, fields, retryAfter } = statusObject(body);
  const seconds = Number(retryAfterSeconds ?? retryAfter);
  const retryAfterMs = Number.isNaN(seconds) ? undefined : seconds * 1_000;
  const refusal = { asked, status, reason, message: message || `HTTP status ${status}`, retryAfterMs };
  if (status === 409) return new (reason === 'AlreadyExists' ? AlreadyExists : Conflict)(refusal);
  // A patch names the expected uid as a field. If the object has another uid, the server calls this field
  // immutable.
  if (status === 422 && fields.includes('metadata.uid')) return new Conflict(refusal);
  // Server-side apply reports an unknown field, or one of the wrong type, as an error of the server.
  if (message.includes('failed to create typed patch object')) return new Invalid(refusal);
  // This is the status of a webhook that chooses none, such as that of GKE Autopilot.
  if (status === 400 && /admission webhook .* denied the request/.test(message)) return new Invalid(refusal);
  return new (classOf(status))(refusal);
}

function classOf(status: number): new (refusal: Refusal) => ApiError {
  if (status === 401) return Unauthorized;
  if (status === 403) return Forbidden;
  if (status === 404) return NotFound;
  if (status === 410) return Gone;
  if (status === 422) return Invalid;
  return status === 429 || status >= 500 ? Unavailable : ApiError;
}

/** A proxy may answer with a page instead of a `Status`. Its beginning becomes the message. */
const FOREIGN_TEXT_CHARACTERS_MAX = 200;

interface StatusObject {
  readonly reason: string;
  readonly message: string;
  /** The invalid fields, such as `metadata.uid`. */
  readonly fields: readonly unknown[];
  /** In seconds. A failed watch has no header for it. */
  readonly retryAfter: unknown;
}

function statusObject(body: string): StatusObject {
  let parsed: unknown;
  try {
    parsed = JSON.parse(body);
  } catch {
    const message = body.slice(0, FOREIGN_TEXT_CHARACTERS_MAX).trim();
    return { reason: '', message, fields: [], retryAfter: undefined };
  }
  const { reason, message, details } = (parsed ?? {}) as {
    reason?: unknown;
    message?: unknown;
    details?: { causes?: readonly { field?: unknown }[]; retryAfterSeconds?: unknown };
  };
  return {
    reason: typeof reason === 'string' ? reason : '',
    message: typeof message === 'string' ? message : '',
    fields: details?.causes?.map(({ field }) => field) ?? [],
    retryAfter: details?.retryAfterSeconds,
  };
}
