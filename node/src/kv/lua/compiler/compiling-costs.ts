/**
 * The memory that is charged for compiling. It covers the peak for the syntax tree, the JavaScript, and V8's
 * compilation of it. It decides whether a script is refused, so the costs and what they count may change only
 * with the cluster version.
 */

export interface CompilingCosts {
  readonly sourceByte: number;
  readonly token: number;
  /** `FunctionCode` counts the operations. */
  readonly operation: number;
  /** V8 compiles one function at a time, so only the operations of the largest one cost this in addition. */
  readonly operationOfLargest: number;
}

/** These match the growth of the resident size for the densest code, and exceed that for ordinary code by half. */
export const COSTS_BY_OPERATION: CompilingCosts = {
  sourceByte: 20,
  token: 64,
  operation: 192,
  operationOfLargest: 288,
};

/** This treats all code as one function of the densest kind. */
export const COSTS_BY_TOKEN: CompilingCosts = {
  sourceByte: 0,
  token: 2048,
  operation: 0,
  operationOfLargest: 0,
};
