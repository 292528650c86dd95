/** Source positions, for error messages. */

/** How the source names an operand. */
export interface OperandName {
  readonly kind: 'global' | 'local' | 'upvalue' | 'field' | 'method';
  readonly name: string;
}

/** An operation in the source. */
export interface Site {
  /** The name of the chunk as it was given, such as `@user_script`. */
  readonly source: string;
  readonly line: number;
  readonly left: OperandName | undefined;
  readonly right: OperandName | undefined;
}
