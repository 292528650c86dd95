/**
 * Protects against cross-site request forgery. A browser sends a page's requests to any host that its user
 * can reach, and sends those that a form could make without a preflight. It marks such requests with headers
 * that a page cannot set. Clients other than browsers do not send these headers.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { NextFunction, Request, Response } from 'express';
import { type Problem, sendProblem } from './problem.ts';

/** The values of Sec-Fetch-Site for same-origin requests, and for URLs that the user has typed. */
const OWN_SITES: readonly unknown[] = [undefined, 'same-origin', 'none'];

/**
 * Returns the problem for a cross-site request. Returns undefined if the request comes from a page of this
 * port or from no page at all.
 */
export function crossSiteProblem(headers: IncomingHttpHeaders): Problem | undefined {
  const { origin, host } = headers;
  const site = headers['sec-fetch-site'];
  if (!OWN_SITES.includes(site)) {
    return foreign(`Sec-Fetch-Site must be same-origin or none: it is ${JSON.stringify(site)}`);
  }
  if (origin === undefined || isOfHost(origin, host)) return undefined;
  const here = host === undefined ? 'absent' : JSON.stringify(host);
  return foreign(`Origin must match the Host header, ${here}: it is ${JSON.stringify(origin)}`);
}

/**
 * Whether `Origin` and `Host` name the same host and port; either may leave out the port that its scheme
 * implies.
 */
export function isOfHost(origin: string, host: string | undefined): boolean {
  const page = URL.parse(origin);
  if (page === null || page.host === '' || host === undefined) return false;
  return URL.parse(`${page.protocol}//${host}`)?.host === page.host;
}

/** Builds middleware that refuses a request if `decide` returns a problem for it. */
export function refuseWhere(decide: (request: Request) => Problem | undefined) {
  return (request: Request, response: Response, next: NextFunction): void => {
    const problem = decide(request);
    if (problem === undefined) return next();
    // Drain the body, so that the client can read the response.
    request.resume();
    sendProblem(response, problem);
  };
}

function foreign(rule: string): Problem {
  const detail = `cross-origin requests cannot make changes: ${rule}`;
  return { status: 403, name: 'foreign-page', title: 'Cross-origin request', detail };
}
