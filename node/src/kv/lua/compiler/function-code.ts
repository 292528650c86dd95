/**
 * Builds the JavaScript of one function. The code contains no text from the script: strings and positions are
 * entries of the array `K`, and variables are named by number.
 */
import { detached, flattened, interned } from '../shared-strings.ts';
import type { FieldSite, OperandName, Site } from '../site.ts';
import type { Variable } from './syntax-tree.ts';

export type Constant = string | FieldSite | Site | readonly Site[];

/** What the functions of a chunk share. */
export interface Unit {
  readonly chunkName: string;
  /** Its functions are generators, which coroutines can suspend. */
  readonly isResumable: boolean;
  readonly constants: Constant[];
  /** The number of variables that its loops name for the collector. */
  listedVariables: number;
  /** Is told of the operations that are added to a function, and of its new total. It may throw. */
  readonly onOperations: (added: number, inFunction: number) => void;
}

/** Native stack use: the base cost of a call, and the cost of each variable. */
const FRAME_BYTES = 288;
const REGISTER_BYTES = 12;
/** Optimized code keeps more in its frame: reused results, and the variables of inlined functions. */
const OPERATION_BYTES = 4;
const OPTIMIZED_OPERATIONS_MAX = 32_000;
const INLINED_OPERATION_BYTES = 8;
const INLINED_OPERATIONS_MAX = 64;
/**
 * The native stack that V8's parser uses per nesting level. It counts for every call, because V8 may parse
 * the function at any of them. The first levels fit in the stack reserved for library functions.
 */
const LEVEL_BYTES = 1536;
const FREE_LEVELS = 64;
const CAPTURED_VARIABLE_BYTES = 48;
/** Later loops start no collection, because their code would grow faster than the source. */
const LISTED_VARIABLES_MAX = 50_000;
const INTERNED_LENGTH_MAX = 64;
/** The memory for compiling is counted in operations, of which a line is one: see `compiling-costs.ts`. */
const OPERATIONS = { line: 1, function: 4, block: 2, site: 2, loop: 3, listedName: 1 / 4 } as const;
/** Longer code stays in parts, because it would be copied again for each function around it. */
const COMPACT_LENGTH_MAX = 32 * 1024;

export class FunctionCode {
  readonly unit: Unit;
  /** The number of temporaries in use. Lowering it frees the later ones. */
  temporaryCount = 0;
  readonly #lines: string[] = [];
  readonly #registers = new Set<string>(['m']);
  /** The temporaries and the declared variables of the innermost loop. */
  #written = new Set<string>();
  /** The variables that are in scope, and not captured. */
  readonly #variables: Variable[] = [];
  #collects = false;
  #steps = 0;
  #bytes = 0;
  #depth = 0;
  #depthMax = 0;
  #operations = 0;

  constructor(unit: Unit) {
    this.unit = unit;
    this.#count(OPERATIONS.function);
  }

  /** How many blocks are open. */
  get depth(): number {
    return this.#depth;
  }

  /** A generous estimate of the native stack that a call uses, in any of V8's execution tiers. */
  frameBytes(levels: number): number {
    return (
      FRAME_BYTES +
      REGISTER_BYTES * (this.#registers.size + this.#depthMax) +
      OPERATION_BYTES * Math.min(this.#lines.length, OPTIMIZED_OPERATIONS_MAX) +
      INLINED_OPERATION_BYTES * Math.min(this.#lines.length, INLINED_OPERATIONS_MAX) +
      LEVEL_BYTES * Math.max(levels - FREE_LEVELS, 0)
    );
  }

  get text(): string {
    let text = `let ${[...this.#registers].join()};${this.#collects ? 'const G=new Generation();' : ''}`;
    // Unlike `join`, this does not copy inner functions once for each level around them.
    for (const line of this.#lines) text += line;
    return compact(text);
  }

  emit(line: string, steps: number = 1): void {
    this.#count(OPERATIONS.line);
    this.#lines.push(compact(line));
    this.#steps += steps;
  }

  /** A block is charged for all of its own operations and captured variables when it is entered. */
  block(head: string, write: () => void): void {
    this.#count(OPERATIONS.block);
    const outerSteps = this.#steps;
    const outerBytes = this.#bytes;
    const place = this.#lines.push('') - 1;
    this.#steps = 1;
    this.#bytes = 0;
    this.#depthMax = Math.max(this.#depthMax, ++this.#depth);
    const outerVariables = this.#variables.length;
    write();
    this.#variables.length = outerVariables;
    this.#depth--;
    const captures = this.#bytes > 0 ? `spendContext(${this.#bytes});` : '';
    this.#lines[place] = compact(`${head}{spendSteps(${this.#steps});${captures}`);
    this.#lines.push('}');
    this.#steps = outerSteps + 1;
    this.#bytes = outerBytes;
  }

  /**
   * A loop gives back the garbage of each iteration: see `budget.ts`. `head` gets the expression that does
   * so, which it must evaluate after each iteration. The expression also clears the registers that only the
   * body uses, so that they keep no garbage alive. It adds no line and no register, because `frameBytes`
   * decides when a script overflows its stack, and that may change only with the cluster version.
   */
  loop(head: (reclaim: string) => string, write: () => void): void {
    const [mark, reserve] = [`g${this.#depth}`, `h${this.#depth}`];
    const outer = this.#written;
    const written = (this.#written = new Set(['m']));
    const place = this.#lines.length;
    const { temporaryCount } = this;
    const collection = this.#collection(reserve);
    this.block('', write);
    this.#written = outer;
    for (const register of written) outer.add(register);
    for (let index = 0; index < temporaryCount; index++) written.delete(`t${index}`);
    this.#count(OPERATIONS.loop + written.size * OPERATIONS.listedName);
    const reclaim = `${[...written].join('=')}=undefined,${reserve}=reclaimGarbage(${mark},${reserve})${collection}`;
    this.#lines[place] = compact(`var ${mark}=luaBytes(),${reserve}=0;${head(reclaim)}${this.#lines[place]}`);
  }

  /**
   * Code for the end of an iteration that passes the variables in scope to the collector, and clears the other
   * registers. A variable that is appended to counts twice, because V8 copies it when it is next read.
   */
  #collection(reserve: string): string {
    const { unit } = this;
    unit.listedVariables += this.#registers.size + this.#variables.length;
    if (unit.isResumable || unit.listedVariables > LISTED_VARIABLES_MAX) return '';
    this.#collects = true;
    this.#count(OPERATIONS.loop + (this.#registers.size + this.#variables.length) * OPERATIONS.listedName);
    const held = [
      ...[...this.#variables, ...this.#variables.filter(({ isAppendedTo }) => isAppendedTo)].map((variable) =>
        this.variable(variable),
      ),
      ...Array.from({ length: this.temporaryCount }, (_, index) => `t${index}`),
    ];
    const unused = [...this.#registers.difference(new Set(held))].filter((name) => !name.startsWith('p'));
    return `,G.isDue&&(${unused.join('=')}=undefined,G.collect([${['self', ...held].join()}],${reserve}))`;
  }

  /** Evaluates into a temporary, and frees all others from `first` on. */
  store(expression: string, first: number = this.temporaryCount, steps: number = 1): string {
    const temporary = this.#register(`t${first}`);
    this.temporaryCount = first + 1;
    this.#written.add(temporary);
    if (temporary !== expression) this.emit(`${temporary}=${expression};`, steps);
    return temporary;
  }

  /** Captured variables are declared in their block, so that each loop iteration has its own. */
  variable({ isCaptured, id, slot }: Variable): string {
    return isCaptured ? `u${id}` : this.#register(`r${slot}`);
  }

  declare(variable: Variable, value: string): void {
    const name = this.variable(variable);
    if (variable.isCaptured) {
      this.#bytes += CAPTURED_VARIABLE_BYTES;
      if (variable.isAssigned) this.#count(OPERATIONS.function);
      const reader = variable.isAssigned ? `,v${variable.id}=()=>${name}` : '';
      return this.emit(`let ${name}=captured(${value})${reader};`);
    }
    this.#variables.push(variable);
    this.#written.add(name);
    this.emit(`${this.use(variable)}=${value};`);
  }

  /** Code for a value that is assigned to the variable. */
  kept({ isCaptured, id }: Variable, value: string): string {
    return isCaptured ? `keptCaptured(${value},v${id})` : `kept(${value})`;
  }

  /** The flag that indicates that a variable has not been read since it was appended to. See `concat`. */
  unseenFlag(variable: Variable): string | undefined {
    return variable.isAppendedTo && !variable.isCaptured ? this.#register(`p${variable.slot}`) : undefined;
  }

  /** For any read or write other than an append. */
  use(variable: Variable): string {
    const flag = this.unseenFlag(variable);
    if (flag !== undefined) this.emit(`${flag}=false;`, 0);
    return this.variable(variable);
  }

  constant(value: Constant): string {
    return `K[${this.unit.constants.push(typeof value === 'string' ? ownCopy(value) : value) - 1}]`;
  }

  siteOf(line: number, left?: OperandName, right?: OperandName): Site {
    this.#count(OPERATIONS.site);
    return { source: this.unit.chunkName, line, left, right };
  }

  site(line: number, left?: OperandName, right?: OperandName): string {
    return this.constant(this.siteOf(line, left, right));
  }

  #count(operations: number): void {
    this.#operations += operations;
    this.unit.onOperations(operations, this.#operations);
  }

  #register(name: string): string {
    this.#registers.add(name);
    return name;
  }
}

/** The tree in which V8 keeps the parts of a concatenation is several times as large as their characters. */
function compact(code: string): string {
  return code.length <= COMPACT_LENGTH_MAX ? flattened(code) : code;
}

/** A constant must not keep the source of its chunk alive. */
function ownCopy(text: string): string {
  return text.length <= INTERNED_LENGTH_MAX ? interned(text) : detached(text);
}
