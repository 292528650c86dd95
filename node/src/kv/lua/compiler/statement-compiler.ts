/** Functions and their statements as JavaScript. */
import { ExpressionCompiler, INDEX_STEPS, nameOf, truth } from './expression-compiler.ts';
import { FunctionCode, type Unit } from './function-code.ts';
import type {
  Assignment,
  Block,
  Clause,
  Concat,
  Expression,
  ForLoop,
  FunctionNode,
  Statement,
  Target,
  Variable,
} from './syntax-tree.ts';

/** Code that makes a closure of the function, with the environment of `self`. */
export function closureCode(node: FunctionNode, unit: Unit): string {
  const code = new FunctionCode(unit);
  new StatementCompiler(code).functionBody(node);
  const head = unit.isResumable ? 'resumableClosure(function*' : 'closure(function';
  return `${head}(args,self){${code.text}},self.environment,${code.frameBytes(node.levels)})`;
}

class StatementCompiler {
  readonly #code: FunctionCode;
  readonly #expressions: ExpressionCompiler;

  constructor(code: FunctionCode) {
    this.#code = code;
    this.#expressions = new ExpressionCompiler(code, (node) => closureCode(node, code.unit));
  }

  functionBody({ parameters, argumentTable, usesVarargs, slotCount, body }: FunctionNode): void {
    const code = this.#code;
    code.block('', () => {
      code.emit('', slotCount >> 3);
      for (const [place, parameter] of parameters.entries()) code.declare(parameter, `args[${place}]`);
      const rest = parameters.length === 0 ? 'args' : `args.slice(${parameters.length})`;
      if (usesVarargs) code.emit(`const varargs=${rest};`);
      if (argumentTable?.isRead === true)
        code.declare(argumentTable, usesVarargs ? 'undefined' : `countedTable(${rest})`);
      this.#statements(body);
      code.emit('return NO_RESULTS;', 0);
    });
  }

  #statements(block: Block): void {
    const first = this.#code.temporaryCount;
    for (const statement of block) {
      this.#statement(statement);
      this.#code.temporaryCount = first;
    }
  }

  #statement(statement: Statement): void {
    const code = this.#code;
    switch (statement.kind) {
      case 'declaration':
        return this.#declare(
          statement.variables,
          this.#expressions.adjusted(statement.values, statement.variables.length),
        );
      case 'assignment':
        return this.#assignment(statement);
      case 'append':
        return this.#append(statement.variable, statement.value);
      case 'call':
        return code.emit(`${this.#expressions.call(statement)};`);
      case 'return':
        return code.emit(`return ${this.#expressions.returned(statement.values)};`);
      case 'break':
        return code.emit('break;');
      case 'do':
        return code.block('', () => this.#statements(statement.body));
      case 'if':
        return this.#if(statement.clauses, statement.otherwise);
      case 'while':
        return code.loop(
          (reclaim) => `for(;;${reclaim})`,
          () => {
            code.emit(`if(!${this.#condition(statement.condition)})break;`);
            this.#statements(statement.body);
          },
        );
      case 'repeat':
        return code.loop(
          (reclaim) => `for(;;${reclaim})`,
          () => {
            this.#statements(statement.body);
            code.emit(`if(${this.#condition(statement.condition)})break;`);
          },
        );
      case 'numeric for':
        return this.#numericFor(statement);
      case 'generic for':
        return this.#genericFor(statement);
    }
  }

  #declare(variables: readonly Variable[], atoms: readonly string[]): void {
    for (const [place, variable] of variables.entries())
      this.#code.declare(variable, atoms[place] ?? 'undefined');
  }

  #condition(expression: Expression): string {
    const first = this.#code.temporaryCount;
    const atom = this.#expressions.operand(expression);
    this.#code.temporaryCount = first;
    return truth(atom);
  }

  /** A chain of `else if` would nest without a limit, so each clause leaves a common block instead. */
  #if(clauses: readonly Clause[], otherwise: Block): void {
    const code = this.#code;
    const label = `b${code.depth}`;
    code.emit(`${label}:{`, 0);
    for (const { condition, body } of clauses) {
      code.block(`if(${this.#condition(condition)})`, () => {
        this.#statements(body);
        code.emit(`break ${label};`, 0);
      });
    }
    if (otherwise.length > 0) code.block('', () => this.#statements(otherwise));
    code.emit('}', 0);
  }

  #assignment({ targets, values, line }: Assignment): void {
    const setters = targets.map((target) => this.#setter(target, line));
    const atoms = this.#expressions.adjusted(values, targets.length);
    for (const set of setters.toReversed()) set(atoms.pop() ?? 'undefined');
  }

  /** Evaluates the table and the key now, and assigns later. */
  #setter(target: Target, line: number): (atom: string) => void {
    const code = this.#code;
    if ('variable' in target)
      return (atom) => code.emit(`${code.use(target.variable)}=${code.kept(target.variable, atom)};`);
    const isGlobal = target.kind === 'global';
    const table = isGlobal ? 'self.environment' : this.#expressions.value(target.left);
    const key = isGlobal ? code.constant(target.name) : this.#expressions.value(target.key);
    const site = code.site(line, isGlobal ? undefined : nameOf(target.left));
    return (atom) => code.emit(`assign(${table},${key},${atom},${site});`, INDEX_STEPS);
  }

  #append(variable: Variable, value: Concat): void {
    const code = this.#code;
    const name = code.variable(variable);
    const flag = code.unseenFlag(variable);
    code.emit(`${name}=${code.kept(variable, this.#expressions.concat(value, code.store(name), flag))};`);
    if (flag !== undefined) code.emit(`${flag}=true;`, 0);
  }

  #numericFor({ variables, values, body, line }: ForLoop): void {
    const code = this.#code;
    const atoms = this.#expressions.adjusted(values, 3);
    const site = code.site(line);
    const [counter = '', limit, step] = ['initial value', 'limit', 'step'].map((what, place) =>
      code.store(`loopNumber(${atoms[place]},'${what}',${site})`),
    );
    // Lua also subtracts the step first, which affects the rounding of fractions.
    const start = `${counter}=${counter}-${step}+${step}`;
    code.loop(
      (reclaim) =>
        `for(${start};${step}>0?${counter}<=${limit}:${counter}>=${limit};${counter}+=${step},${reclaim})`,
      () => {
        this.#declare(variables, [counter]);
        this.#statements(body);
      },
    );
  }

  #genericFor({ variables, values, body, line }: ForLoop): void {
    const code = this.#code;
    const first = code.temporaryCount;
    const atoms = this.#expressions.adjusted(values, 3);
    const site = code.site(line, { kind: 'local', name: '(for generator)' });
    const loop = code.store(`new Iteration(${atoms.join()},${site})`, first, INDEX_STEPS);
    code.loop(
      (reclaim) => `for(;${loop}.advance();${reclaim})`,
      () => {
        const further = variables.slice(2).map((_, place) => `${loop}.results[${place + 2}]`);
        this.#declare(variables, [`${loop}.key`, `${loop}.value`, ...further]);
        this.#statements(body);
      },
    );
  }
}
