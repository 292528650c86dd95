/** The syntax tree of a chunk. Names are already resolved to variables. */

export interface Variable {
  readonly name: string;
  /** Unique in the chunk. */
  readonly id: number;
  /** Unique among the variables of its function that are in scope with it. */
  readonly slot: number;
  isRead: boolean;
  /** Whether an inner function captures the variable. */
  isCaptured: boolean;
  /** Whether the variable is assigned after its declaration. */
  isAssigned: boolean;
  /** As in `text = text .. more`. */
  isAppendedTo: boolean;
}

export interface FunctionNode {
  readonly kind: 'function';
  readonly parameters: readonly Variable[];
  /** The table `arg`, which exists in a function that declares `...` but does not use it. */
  readonly argumentTable: Variable | undefined;
  readonly usesVarargs: boolean;
  readonly slotCount: number;
  /** The maximum nesting depth of blocks and expressions, including inner functions. */
  readonly levels: number;
  readonly body: Block;
}

/**
 * An expression that begins with another expression. Such chains are the only part of a tree with unbounded
 * depth.
 */
interface Chained<Kind> {
  readonly kind: Kind;
  readonly left: Expression;
  readonly line: number;
}

export interface Call extends Chained<'call'> {
  readonly method: string | undefined;
  readonly args: readonly Expression[];
}

export interface Index extends Chained<'index'> {
  readonly key: Expression;
}

export interface Binary extends Chained<'binary'> {
  readonly operator: string;
  readonly right: Expression;
}

export interface Concat {
  readonly kind: 'concat';
  readonly parts: readonly Expression[];
  readonly line: number;
}

export interface Field {
  readonly key: Expression | undefined;
  readonly value: Expression;
  readonly line: number;
}

export type Target =
  | { readonly kind: 'local' | 'upvalue'; readonly variable: Variable }
  | { readonly kind: 'global'; readonly name: string; readonly line: number }
  | Index;

export type Expression =
  | { readonly kind: 'constant'; readonly value: undefined | boolean | number | string }
  | { readonly kind: 'varargs' }
  | { readonly kind: 'parentheses'; readonly inner: Expression }
  | { readonly kind: 'unary'; readonly operator: string; readonly operand: Expression; readonly line: number }
  | { readonly kind: 'table'; readonly fields: readonly Field[] }
  | FunctionNode
  | Target
  | Call
  | Binary
  | Concat;

export interface Clause {
  readonly condition: Expression;
  readonly body: Block;
}

export interface ForLoop {
  readonly kind: 'numeric for' | 'generic for';
  readonly variables: readonly [Variable, ...Variable[]];
  readonly values: readonly Expression[];
  readonly body: Block;
  readonly line: number;
}

export interface Assignment {
  readonly kind: 'assignment';
  readonly targets: readonly Target[];
  readonly values: readonly Expression[];
  readonly line: number;
}

export type Statement =
  | {
      readonly kind: 'declaration';
      readonly variables: readonly Variable[];
      readonly values: readonly Expression[];
    }
  | { readonly kind: 'append'; readonly variable: Variable; readonly value: Concat }
  | { readonly kind: 'do'; readonly body: Block }
  | { readonly kind: 'if'; readonly clauses: readonly Clause[]; readonly otherwise: Block }
  | ({ readonly kind: 'while' | 'repeat' } & Clause)
  | { readonly kind: 'return'; readonly values: readonly Expression[] }
  | { readonly kind: 'break' }
  | Assignment
  | ForLoop
  | Call;

export type Block = readonly Statement[];
