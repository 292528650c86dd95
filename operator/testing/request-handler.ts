import type { WatchSink } from './fake-watches.ts';
import type { StatusAnswer } from './refused.ts';
import type { SeenRequest } from './requests.ts';

/** The outcome of a request: a response, a hang, or a broken connection. */
export type Outcome = StatusAnswer | 'hang' | 'cut';

/** The side of the fake API server that a transport calls. */
export interface RequestHandler {
  handle(request: SeenRequest): Outcome;
  /** Returns the function that closes the watch, or the outcome if the watch was not opened. */
  openWatch(request: SeenRequest, sink: WatchSink): (() => void) | Outcome;
}
