/** The grammar of Lua 5.1, with its limits and messages. */
import type { LuaError } from '../call-stack.ts';
import { Lexer } from './lexer.ts';
import type {
  Block,
  Call,
  Clause,
  Expression,
  Field,
  FunctionNode,
  Statement,
  Target,
  Variable,
} from './syntax-tree.ts';

/** Lua's own limits. They also bound the native stack used by parsing, compiling and a single call. */
const LEVELS_MAX = 200;
const LOCALS_MAX = 200;
const UPVALUES_MAX = 60;
const PENDING_VALUES_MAX = 250;

const PRECEDENCE: ReadonlyMap<string, number> = new Map(
  ['or', 'and', '< > <= >= ~= ==', '..', '+ -', '* / %', 'unary', '^'].flatMap((operators, level) =>
    operators.split(' ').map((operator): [string, number] => [operator, level + 1]),
  ),
);
const BLOCK_ENDS = new Set(['else', 'elseif', 'end', 'until', '<eof>']);

/** The scope of a function that is being parsed. */
class Scope {
  readonly outer: Scope | undefined;
  readonly line: number;
  readonly variables: Variable[] = [];
  readonly upvalues = new Set<Variable>();
  slotCount = 0;
  loopDepth = 0;
  pendingValues = 0;
  varargs: 'none' | 'declared' | 'used' = 'none';

  constructor(outer: Scope | undefined, line: number) {
    this.outer = outer;
    this.line = line;
  }
}

/** `onToken` is called before each token is read, and may throw. */
export function parse(source: string, chunkName: string, onToken: () => void): FunctionNode {
  return new Parser(new Lexer(source, chunkName, onToken)).chunk();
}

class Parser {
  readonly #lexer: Lexer;
  #scope = new Scope(undefined, 0);
  #level = 0;
  #deepestLevel = 0;
  #variableCount = 0;

  constructor(lexer: Lexer) {
    this.#lexer = lexer;
  }

  chunk(): FunctionNode {
    this.#scope.varargs = 'declared';
    const main = this.#functionBody([], undefined);
    this.#lexer.expect('<eof>');
    return main;
  }

  #enterLevel(): void {
    if (++this.#level > LEVELS_MAX) throw this.#lexer.error('chunk has too many syntax levels');
    this.#deepestLevel = Math.max(this.#deepestLevel, this.#level);
  }

  #limitError({ line }: Scope, limit: number, what: string): LuaError {
    return this.#lexer.error(
      `${line === 0 ? 'main function' : `function at line ${line}`} has more than ${limit} ${what}`,
    );
  }

  #declare(name: string): Variable {
    const scope = this.#scope;
    const slot = scope.variables.length;
    if (slot === LOCALS_MAX) throw this.#limitError(scope, LOCALS_MAX, 'local variables');
    const id = this.#variableCount++;
    const variable = {
      name,
      id,
      slot,
      isRead: false,
      isCaptured: false,
      isAssigned: false,
      isAppendedTo: false,
    };
    scope.slotCount = Math.max(scope.slotCount, scope.variables.push(variable));
    return variable;
  }

  #resolve(name: string, scope: Scope | undefined): Target {
    if (scope === undefined) return { kind: 'global', name, line: this.#lexer.lastLine };
    const variable = scope.variables.findLast((each) => each.name === name);
    if (variable !== undefined) {
      variable.isRead = true;
      return { kind: 'local', variable };
    }
    const found = this.#resolve(name, scope.outer);
    if (!('variable' in found)) return found;
    found.variable.isCaptured = true;
    if (scope.upvalues.add(found.variable).size > UPVALUES_MAX)
      throw this.#limitError(scope, UPVALUES_MAX, 'upvalues');
    return { kind: 'upvalue', variable: found.variable };
  }

  #name(): string {
    return this.#lexer.expect('<name>').text;
  }

  #names(): [string, ...string[]] {
    const names: [string, ...string[]] = [this.#name()];
    while (this.#lexer.accept(',')) names.push(this.#name());
    return names;
  }

  /** Parses statements, and leaves their variables in scope. */
  #statements(): Block {
    this.#enterLevel();
    const block: Statement[] = [];
    while (!BLOCK_ENDS.has(this.#lexer.token.kind)) {
      const statement = this.#statement();
      block.push(statement);
      this.#lexer.accept(';');
      if (statement.kind === 'return' || statement.kind === 'break') break;
    }
    this.#level--;
    return fitted(block);
  }

  #block(): Block {
    const count = this.#scope.variables.length;
    const block = this.#statements();
    this.#scope.variables.length = count;
    return block;
  }

  #statement(): Statement {
    const lexer = this.#lexer;
    const line = lexer.line;
    if (lexer.accept('local')) return this.#declaration();
    if (lexer.accept('if')) return this.#if(line);
    if (lexer.accept('for')) return this.#for(line);
    if (lexer.accept('repeat')) return this.#repeat(line);
    if (lexer.accept('function')) return this.#namedFunction(line);
    if (lexer.accept('while'))
      return { kind: 'while', condition: this.#expression(), body: this.#loopBody('while', line) };
    if (lexer.accept('do')) {
      const body = this.#block();
      lexer.expectClosing('end', 'do', line);
      return { kind: 'do', body };
    }
    if (lexer.accept('return')) {
      const isBare = BLOCK_ENDS.has(lexer.token.kind) || lexer.token.kind === ';';
      return { kind: 'return', values: isBare ? [] : this.#expressions() };
    }
    if (lexer.accept('break')) {
      if (this.#scope.loopDepth === 0) throw lexer.errorAtToken('no loop to break');
      return { kind: 'break' };
    }
    const first = this.#suffixed();
    return first.kind === 'call' ? first : this.#assignment(first);
  }

  #declaration(): Statement {
    if (this.#lexer.accept('function')) {
      const variables = [this.#declare(this.#name())];
      return { kind: 'declaration', variables, values: [this.#function(this.#lexer.line, false)] };
    }
    const names = this.#names();
    const values = this.#lexer.accept('=') ? this.#expressions() : [];
    return { kind: 'declaration', variables: names.map((name) => this.#declare(name)), values };
  }

  #if(line: number): Statement {
    const clauses: Clause[] = [];
    do {
      const condition = this.#expression();
      this.#lexer.expect('then');
      clauses.push({ condition, body: this.#block() });
    } while (this.#lexer.accept('elseif'));
    const otherwise = this.#lexer.accept('else') ? this.#block() : [];
    this.#lexer.expectClosing('end', 'if', line);
    return { kind: 'if', clauses: fitted(clauses), otherwise };
  }

  #loopBody(keyword: string, line: number): Block {
    this.#lexer.expect('do');
    this.#scope.loopDepth++;
    const body = this.#block();
    this.#scope.loopDepth--;
    this.#lexer.expectClosing('end', keyword, line);
    return body;
  }

  #for(start: number): Statement {
    const lexer = this.#lexer;
    const [first, ...others] = this.#names();
    const isNumeric = others.length === 0 && lexer.token.kind !== 'in';
    if (isNumeric && !lexer.accept('=')) throw lexer.errorAtToken("'=' or 'in' expected");
    if (!isNumeric) lexer.expect('in');
    const valuesLine = lexer.line;
    const values = isNumeric ? this.#range() : this.#expressions();
    const line = isNumeric ? lexer.line : valuesLine;
    const variables = [this.#declare(first), ...others.map((name) => this.#declare(name))] as const;
    const body = this.#loopBody('for', start);
    this.#scope.variables.length -= variables.length;
    return { kind: isNumeric ? 'numeric for' : 'generic for', variables, values, body, line };
  }

  #range(): Expression[] {
    const start = this.#expression();
    this.#lexer.expect(',');
    return [
      start,
      this.#expression(),
      this.#lexer.accept(',') ? this.#expression() : { kind: 'constant', value: 1 },
    ];
  }

  #repeat(line: number): Statement {
    const scope = this.#scope;
    const count = scope.variables.length;
    scope.loopDepth++;
    const body = this.#statements();
    scope.loopDepth--;
    this.#lexer.expectClosing('until', 'repeat', line);
    const condition = this.#expression();
    scope.variables.length = count;
    return { kind: 'repeat', condition, body };
  }

  #namedFunction(line: number): Statement {
    let target = this.#resolve(this.#name(), this.#scope);
    while (this.#lexer.accept('.')) target = this.#member(target);
    const isMethod = this.#lexer.accept(':');
    if (isMethod) target = this.#member(target);
    return {
      kind: 'assignment',
      targets: [this.#target(target)],
      values: [this.#function(line, isMethod)],
      line,
    };
  }

  #target(expression: Expression): Target {
    if (expression.kind === 'global' || expression.kind === 'index') return expression;
    if (!('variable' in expression)) throw this.#lexer.errorAtToken('syntax error');
    expression.variable.isAssigned = true;
    return expression;
  }

  #assignment(first: Expression): Statement {
    const targets = [this.#target(first)];
    const targetsMax = LEVELS_MAX - this.#level;
    while (this.#lexer.accept(',')) {
      if (targets.length > targetsMax)
        throw this.#limitError(this.#scope, targetsMax, 'variables in assignment');
      targets.push(this.#target(this.#suffixed()));
    }
    this.#lexer.expect('=');
    const values = this.#expressions();
    const [value] = values;
    if (targets.length + values.length === 2 && first.kind === 'local' && value?.kind === 'concat') {
      const [head] = value.parts;
      if (head?.kind === 'local' && head.variable === first.variable) {
        first.variable.isAppendedTo = true;
        return { kind: 'append', variable: first.variable, value };
      }
    }
    return { kind: 'assignment', targets, values, line: this.#lexer.lastLine };
  }

  #function(line: number, isMethod: boolean): FunctionNode {
    const lexer = this.#lexer;
    const outer = this.#scope;
    this.#scope = new Scope(outer, line);
    const parameters = isMethod ? [this.#declare('self')] : [];
    let argumentTable: Variable | undefined;
    lexer.expect('(');
    for (let hasMore = lexer.token.kind !== ')'; hasMore; hasMore = lexer.accept(',')) {
      if (lexer.accept('...')) {
        this.#scope.varargs = 'declared';
        argumentTable = this.#declare('arg');
        break;
      }
      if (lexer.token.kind !== '<name>') throw lexer.errorAtToken("<name> or '...' expected");
      parameters.push(this.#declare(this.#name()));
    }
    lexer.expect(')');
    const node = this.#functionBody(parameters, argumentTable);
    lexer.expectClosing('end', 'function', line);
    this.#scope = outer;
    return node;
  }

  #functionBody(parameters: readonly Variable[], argumentTable: Variable | undefined): FunctionNode {
    const deepestBefore = this.#deepestLevel;
    this.#deepestLevel = 0;
    const body = this.#statements();
    const levels = this.#deepestLevel - this.#level;
    this.#deepestLevel = Math.max(this.#deepestLevel, deepestBefore);
    const { varargs, slotCount } = this.#scope;
    return {
      kind: 'function',
      parameters,
      argumentTable,
      usesVarargs: varargs === 'used',
      slotCount,
      levels,
      body,
    };
  }

  #expressions(): Expression[] {
    const list: Expression[] = [];
    do {
      list.push(this.#expression());
      if (++this.#scope.pendingValues >= PENDING_VALUES_MAX) {
        throw this.#lexer.errorAtToken('function or expression too complex');
      }
    } while (this.#lexer.accept(','));
    this.#scope.pendingValues -= list.length;
    return fitted(list);
  }

  /** Consumes the operators that bind more tightly than `limit`. */
  #expression(limit: number = 0): Expression {
    const lexer = this.#lexer;
    this.#enterLevel();
    let left = this.#operand();
    for (;;) {
      const operator = lexer.token.kind;
      const precedence = PRECEDENCE.get(operator) ?? 0;
      if (precedence <= limit) break;
      lexer.next();
      const right = this.#expression(operator === '..' || operator === '^' ? precedence - 1 : precedence);
      const line = lexer.lastLine;
      left =
        operator === '..'
          ? { kind: 'concat', parts: [left, ...(right.kind === 'concat' ? right.parts : [right])], line }
          : { kind: 'binary', operator, left, right, line };
    }
    this.#level--;
    return left;
  }

  #operand(): Expression {
    const lexer = this.#lexer;
    const { kind } = lexer.token;
    if (kind === '<number>' || kind === '<string>') return { kind: 'constant', value: lexer.next().value };
    if (kind === '{') return this.#table();
    if (lexer.accept('nil')) return { kind: 'constant', value: undefined };
    if (lexer.accept('true') || lexer.accept('false')) return { kind: 'constant', value: kind === 'true' };
    if (lexer.accept('function')) return this.#function(lexer.line, false);
    if (lexer.accept('not') || lexer.accept('-') || lexer.accept('#')) {
      return {
        kind: 'unary',
        operator: kind,
        operand: this.#expression(PRECEDENCE.get('unary')),
        line: lexer.lastLine,
      };
    }
    if (kind !== '...') return this.#suffixed();
    if (this.#scope.varargs === 'none')
      throw lexer.errorAtToken("cannot use '...' outside a vararg function");
    this.#scope.varargs = 'used';
    lexer.next();
    return { kind: 'varargs' };
  }

  #prefix(): Expression {
    const lexer = this.#lexer;
    const line = lexer.line;
    if (lexer.token.kind === '<name>') return this.#resolve(this.#name(), this.#scope);
    if (!lexer.accept('(')) throw lexer.errorAtToken('unexpected symbol');
    const inner = this.#expression();
    lexer.expectClosing(')', '(', line);
    return { kind: 'parentheses', inner };
  }

  #suffixed(): Expression {
    const lexer = this.#lexer;
    for (let left = this.#prefix(); ;) {
      const { kind } = lexer.token;
      if (lexer.accept('.')) left = this.#member(left);
      else if (lexer.accept('['))
        left = { kind: 'index', left, key: this.#bracketed(), line: lexer.lastLine };
      else if (lexer.accept(':')) left = this.#call(left, this.#name());
      else if (kind === '(' || kind === '{' || kind === '<string>') left = this.#call(left, undefined);
      else return left;
    }
  }

  #member(left: Expression): Target {
    return {
      kind: 'index',
      left,
      key: { kind: 'constant', value: this.#name() },
      line: this.#lexer.lastLine,
    };
  }

  #bracketed(): Expression {
    const key = this.#expression();
    this.#lexer.expect(']');
    return key;
  }

  #call(left: Expression, method: string | undefined): Call {
    const lexer = this.#lexer;
    const { line, token } = lexer;
    if (token.kind === '{' || token.kind === '<string>')
      return { kind: 'call', left, method, args: [this.#operand()], line };
    if (token.kind !== '(') throw lexer.errorAtToken('function arguments expected');
    if (line !== lexer.lastLine) throw lexer.errorAtToken('ambiguous syntax (function call x new statement)');
    lexer.next();
    const args = lexer.token.kind === ')' ? [] : this.#expressions();
    lexer.expectClosing(')', '(', line);
    return { kind: 'call', left, method, args, line };
  }

  #table(): Expression {
    const lexer = this.#lexer;
    const line = lexer.line;
    const fields: Field[] = [];
    lexer.expect('{');
    while (lexer.token.kind !== '}') {
      let key: Expression | undefined;
      if (lexer.accept('[')) key = this.#bracketed();
      else if (lexer.token.kind === '<name>' && lexer.peek().kind === '=')
        key = { kind: 'constant', value: this.#name() };
      if (key !== undefined) lexer.expect('=');
      fields.push({ key, value: this.#expression(), line: lexer.lastLine });
      if (!lexer.accept(',') && !lexer.accept(';')) break;
    }
    lexer.expectClosing('}', '{', line);
    return { kind: 'table', fields: fitted(fields) };
  }
}

/** An array that has grown has at least 16 spare places, which would double the size of the tree. */
function fitted<Item>(list: readonly Item[]): Item[] {
  return list.slice();
}
