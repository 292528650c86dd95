/**
 * Expressions become flat sequences of assignments to temporaries, so that V8 never parses anything deeper
 * than the blocks of the script. Methods return an *atom*: a literal, a constant or a variable.
 */
import { interned } from '../shared-strings.ts';
import type { OperandName } from '../site.ts';
import { SHORT_KEY_LENGTH_MAX } from '../values.ts';
import type { FunctionCode } from './function-code.ts';
import type { Binary, Call, Concat, Expression, Field, FunctionNode, Index } from './syntax-tree.ts';

export const INDEX_STEPS = 3;
const TABLE_STEPS = 6;
/** Longer constructors fill their table one by one, and need no temporary for each element. */
const LITERAL_ELEMENTS_MAX = 16;
const EVENTS: Readonly<Record<string, string>> = {
  '+': '__add',
  '-': '__sub',
  '*': '__mul',
  '/': '__div',
  '%': '__mod',
  '^': '__pow',
};

export class ExpressionCompiler {
  readonly #code: FunctionCode;
  readonly #closure: (node: FunctionNode) => string;

  constructor(code: FunctionCode, closure: (node: FunctionNode) => string) {
    this.#code = code;
    this.#closure = closure;
  }

  /** The result may be a local variable itself, which later code can change, as in Lua. */
  operand(expression: Expression): string {
    const first = this.#code.temporaryCount;
    const chain: (Binary | Call | Index)[] = [];
    let start = expression;
    for (; 'left' in start; start = start.left) chain.push(start);
    let atom = this.#unchained(start, first);
    for (const link of chain.toReversed()) atom = this.#chained(link, atom, first);
    return atom;
  }

  /** The result does not change while later expressions are evaluated. */
  value(expression: Expression): string {
    return this.#fixed(expression, this.operand(expression));
  }

  /** Exactly `count` values. */
  adjusted(expressions: readonly Expression[], count: number): string[] {
    const { atoms, rest } = this.#list(expressions, expressions.length < count);
    if (rest !== undefined) return [...atoms, ...this.unpacked(rest, count - atoms.length)];
    return Array.from({ length: count }, (_, place) => atoms[place] ?? 'undefined');
  }

  unpacked(results: string, count: number): string[] {
    this.#code.emit(`m=allResults(${results});`);
    return Array.from({ length: count }, (_, place) => this.#code.store(`m[${place}]`));
  }

  /** Code for what a function returns. */
  returned(expressions: readonly Expression[]): string {
    const [only] = expressions;
    if (only === undefined) return 'NO_RESULTS';
    if (expressions.length > 1) return this.#array(expressions);
    if (only.kind === 'varargs') return 'varargs';
    if (only.kind !== 'call') return this.operand(only);
    const operands = this.#callOperands(only, this.operand(only.left));
    if (!this.#code.unit.isResumable) return `tailCall(${operands})`;
    return `(m=requestCall(${operands}),m.callee instanceof ResumableFunction?m:yield m)`;
  }

  /** Code for all results of a call. */
  call(call: Call, left: string = this.operand(call.left)): string {
    const operands = this.#callOperands(call, left);
    return this.#code.unit.isResumable ? `(yield requestCall(${operands}))` : `call(${operands})`;
  }

  /** Code for a concatenation whose first part is already evaluated. */
  concat({ parts, line }: Concat, head: string, isHeadUnseen: string = 'false'): string {
    const atoms = [head, ...parts.slice(1).map((part) => this.value(part))];
    const sites = parts.map((part, place) => this.#code.siteOf(line, nameOf(part), nameOf(parts[place + 1])));
    return `concat([${atoms.join()}],${this.#code.constant(sites)},${isHeadUnseen})`;
  }

  #fixed(expression: Expression, atom: string): string {
    const inner = withoutParentheses(expression);
    return inner.kind === 'local' && inner.variable.isAssigned ? this.#code.store(atom) : atom;
  }

  #unchained(expression: Exclude<Expression, Binary | Call | Index>, first: number): string {
    const code = this.#code;
    switch (expression.kind) {
      case 'constant':
        return typeof expression.value === 'string'
          ? code.constant(expression.value)
          : String(expression.value);
      case 'local':
        return code.use(expression.variable);
      case 'upvalue':
        return code.store(code.use(expression.variable));
      case 'global':
        return code.store(
          this.#field('self.environment', expression.name, expression.line),
          first,
          INDEX_STEPS,
        );
      case 'varargs':
        return code.store('varargs[0]');
      case 'parentheses':
        return this.operand(expression.inner);
      case 'function':
        return code.store(this.#closure(expression), first, TABLE_STEPS);
      case 'table':
        return code.store(this.#table(expression.fields), first, TABLE_STEPS);
      case 'concat':
        return code.store(this.concat(expression, this.value(expression.parts[0] as Expression)), first);
      case 'unary': {
        const atom = this.operand(expression.operand);
        if (expression.operator === 'not') return code.store(`!${truth(atom)}`, first);
        const site = code.site(expression.line, nameOf(expression.operand));
        if (expression.operator === '#') return code.store(`lengthOf(${atom},${site})`, first);
        return code.store(
          `typeof ${atom}==='number'?-${atom}:arithmetic('__unm',${atom},${atom},${site})`,
          first,
        );
      }
    }
  }

  #chained(link: Binary | Call | Index, left: string, first: number): string {
    const code = this.#code;
    if (link.kind === 'call') return code.store(`firstResult(${this.call(link, left)})`, first);
    if (link.kind === 'index') return code.store(this.#index(link, left), first, INDEX_STEPS);
    if (link.operator !== 'and' && link.operator !== 'or') {
      return code.store(this.#binary(link, left, this.operand(link.right)), first);
    }
    const result = code.store(left, first);
    code.emit(`if(${link.operator === 'or' ? '!' : ''}${truth(result)}){`);
    code.temporaryCount = first;
    code.store(this.operand(link.right), first);
    code.emit('}', 0);
    return result;
  }

  #index({ left, key, line }: Index, table: string): string {
    if (key.kind === 'constant' && typeof key.value === 'string')
      return this.#field(table, key.value, line, nameOf(left));
    return `index(${table},${this.operand(key)},${this.#code.site(line, nameOf(left))})`;
  }

  #field(table: string, name: string, line: number, tableName?: OperandName): string {
    const code = this.#code;
    const site = code.siteOf(line, tableName);
    if (name.length > SHORT_KEY_LENGTH_MAX)
      return `index(${table},${code.constant(name)},${code.constant(site)})`;
    return `field(${table},${code.constant({ name: interned(name), place: 0, site })})`;
  }

  #binary(node: Binary, left: string, right: string): string {
    const { operator } = node;
    const site = this.#code.site(node.line, nameOf(node.left), nameOf(node.right));
    if (operator === '==' || operator === '~=') {
      const isPlain = isSmallConstant(node.left) || isSmallConstant(node.right);
      return `${operator === '~=' ? '!' : ''}${isPlain ? `(${left}===${right})` : `equals(${left},${right},${site})`}`;
    }
    const areNumbers = `typeof ${left}==='number'&&typeof ${right}==='number'`;
    const event = EVENTS[operator];
    if (event === undefined) {
      const operands = operator.startsWith('<') ? `${left},${right}` : `${right},${left}`;
      const compare = operator.endsWith('=') ? 'lessOrEqual' : 'lessThan';
      return `${areNumbers}?${left}${operator}${right}:${compare}(${operands},${site})`;
    }
    const general = `arithmetic('${event}',${left},${right},${site})`;
    if (operator === '^') return general;
    return `${areNumbers}?${operator === '%' ? `modulo(${left},${right})` : left + operator + right}:${general}`;
  }

  #callOperands({ left, method, args, line }: Call, leftAtom: string): string {
    const code = this.#code;
    const atom = this.#fixed(left, leftAtom);
    if (method === undefined) return `${atom},${this.#array(args)},${code.site(line, nameOf(left))}`;
    const lookup = this.#field(atom, method, line, nameOf(left));
    const callee = code.store(lookup, code.temporaryCount, 2 * INDEX_STEPS);
    return `${callee},${this.#array(args, [atom])},${code.site(line, { kind: 'method', name: method })}`;
  }

  /** Code for all values of an expression that can have any number of them. */
  #multiple(expression: Expression): string | undefined {
    if (expression.kind === 'call') return this.call(expression);
    return expression.kind === 'varargs' ? 'varargs' : undefined;
  }

  #list(
    expressions: readonly Expression[],
    wantsRest: boolean,
  ): { atoms: string[]; rest: string | undefined } {
    const atoms: string[] = [];
    let rest: string | undefined;
    for (const expression of expressions) {
      if (wantsRest && expression === expressions.at(-1)) rest = this.#multiple(expression);
      if (rest === undefined) atoms.push(this.value(expression));
    }
    return { atoms, rest };
  }

  /** Code for a new array. */
  #array(expressions: readonly Expression[], before: readonly string[] = []): string {
    const { atoms, rest } = this.#list(expressions, true);
    const literal = `[${[...before, ...atoms].join()}]`;
    this.#code.emit('', atoms.length);
    return rest === undefined ? literal : `withResults(${literal},${rest})`;
  }

  #table(fields: readonly Field[]): string {
    const code = this.#code;
    const elements = fields.filter(({ key }) => key === undefined).map(({ value }) => value);
    if (elements.length === fields.length && fields.length <= LITERAL_ELEMENTS_MAX) {
      return `new LuaTable(${this.#array(elements)})`;
    }
    const table = code.store('new LuaTable()', code.temporaryCount, TABLE_STEPS);
    const first = code.temporaryCount;
    let count = 0;
    for (const field of fields) {
      const { key, value, line } = field;
      if (key === undefined) {
        const rest = field === fields.at(-1) ? this.#multiple(value) : undefined;
        code.emit(`setElements(${table},${count++},${rest ?? this.operand(value)});`, INDEX_STEPS);
      } else {
        code.emit(
          `setField(${table},${this.operand(key)},${this.operand(value)},${code.site(line)});`,
          2 * INDEX_STEPS,
        );
      }
      code.temporaryCount = first;
    }
    return table;
  }
}

export function truth(atom: string): string {
  return `(${atom}!==undefined&&${atom}!==false)`;
}

export function nameOf(expression: Expression | undefined): OperandName | undefined {
  if (expression === undefined) return undefined;
  const inner = withoutParentheses(expression);
  if ('variable' in inner) return { kind: inner.kind, name: inner.variable.name };
  if (inner.kind === 'global') return { kind: 'global', name: inner.name };
  if (inner.kind !== 'index') return undefined;
  const { key } = inner;
  return { kind: 'field', name: key.kind === 'constant' && typeof key.value === 'string' ? key.value : '?' };
}

function withoutParentheses(expression: Expression): Expression {
  return expression.kind === 'parentheses' ? withoutParentheses(expression.inner) : expression;
}

/** Comparing with such a constant takes one step and calls no metamethod. */
function isSmallConstant(expression: Expression): boolean {
  return (
    expression.kind === 'constant' && (typeof expression.value !== 'string' || expression.value.length <= 64)
  );
}
