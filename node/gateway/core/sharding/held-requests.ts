/** The first requests in the input of a connection that have not been routed yet. */
import type { KeptInput } from '../kept-input.ts';
import { type RequestHead, RequestScanner } from './request-scanner.ts';

export class HeldRequests {
  readonly scanner: RequestScanner;
  /** The scanner reads at most two requests ahead. */
  readonly #heads: RequestHead[] = [];

  /** A request must begin at `start`. */
  constructor(input: KeptInput, start: number) {
    this.scanner = new RequestScanner(start);
    for (const bytes of input.from(start)) this.scanner.add(bytes);
  }

  /** The request that is being held back, without reading on. */
  get known(): RequestHead | undefined {
    return this.#heads[0];
  }

  /** If the request is long, its `end` covers all input that has arrived. */
  get first(): RequestHead | undefined {
    const head = this.#peek(0);
    if (head?.isComplete === false) this.#peek(1);
    return head;
  }

  get second(): RequestHead | undefined {
    return this.#peek(0) && this.#peek(1);
  }

  shift(): void {
    this.#heads.shift();
  }

  #peek(index: 0 | 1): RequestHead | undefined {
    const head = this.#heads.length === index ? this.scanner.next() : undefined;
    if (head !== undefined) this.#heads.push(head);
    return this.#heads[index];
  }
}
