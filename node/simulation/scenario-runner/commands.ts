/**
 * The language of scenarios: one command a line.
 *
 *     cluster 3 [alpha 2]     replicas A, B, C, each knowing the configuration as slot 1
 *     spare D                 a fresh replica, with links to all others
 *     tick [A] 700            time passes, for all or for one
 *     campaign A              A's clock advances until it starts an election
 *     pass 300                time passes with instant delivery and writes; prints only notable events
 *     pass 300 AB             the same, but only the clocks of A and B advance
 *     deliver A B [n]         what A has sent to B arrives, all of it or the first n messages
 *     deliver all             all messages arrive, including those sent in response
 *     drop A B [n]            what A has sent to B is lost
 *     cut A B · mend A B      the link between them breaks silently · is reestablished
 *     persist A               A's writes become durable, and the messages that waited for them are sent
 *     crash A · restart A     A loses what was not on disk · starts again
 *     tear A                  A crashes during a write: its entries are on disk, but not its chosen mark
 *     fetch A B               a delayed `fetch` of A reaches B, and the reply reaches A
 *     disk A 3 in 1.B x=1     while A is down: its disk holds this acceptance
 *     copy A · restore A      A's disk is copied · while A is down: the copy replaces its disk
 *     name A BC               the addresses of B and C are named to the copy A, and answer if they run
 *     propose A x=1 · read A  requests
 *     urgent A x=1            A proposes a write for which a client waits at a follower
 *     configure A ABC D       A proposes other members: voters, and perhaps learners
 *     transfer A B            A is asked to transfer leadership to B
 *     probe A B               A asks B to confirm what is on its disk
 *     show A                  prints A's state
 */
import assert from 'node:assert/strict';
import type { Ballot, ReplicaId } from '../../src/paxos/ballot.ts';
import type { World } from './world.ts';

/** Runs every block of commands, and returns the file's text with the actual output. */
export function replay(text: string, world: World): string {
  const blocks = text.trimEnd().split(/\n\n+/);
  const told = blocks.map((block) => {
    const input = block.split('\n----')[0] ?? '';
    const commands = input.split('\n').filter((line) => !line.startsWith('#'));
    return commands.length === 0 ? input : `${input}\n----\n${runCommands(world, commands)}`;
  });
  return `${told.join('\n\n')}\n`;
}

/** Runs the lines of one block and returns what happened, as text. */
function runCommands(world: World, lines: readonly string[]): string {
  for (const line of lines) {
    const words = line.trim().split(/\s+/);
    const command = COMMANDS[words[0] ?? ''];
    assert(command !== undefined, `unknown command: ${line}`);
    command(world, words.slice(1));
  }
  return world.takeLines().join('\n') || 'nothing to tell';
}

const COMMANDS: Readonly<Record<string, (world: World, words: readonly string[]) => void>> = {
  cluster: (world, words) => world.form(number(words[0]), option(words, 'alpha', 256)),
  tick: (world, words) =>
    world.tick(words.length === 1 ? world.all : [world.replica(id(words[0]))], number(words.at(-1))),
  campaign: (world, words) => world.campaign(world.replica(id(words[0]))),
  pass: (world, words) =>
    world.pass(
      number(words[0]),
      words[1] === undefined ? world.all : ids(words[1]).map((each) => world.replica(each)),
    ),
  deliver: (world, words) => {
    if (words[0] === 'all') world.deliverAll();
    else world.deliver(id(words[0]), id(words[1]), countMax(words[2]));
  },
  drop: (world, words) => world.drop(id(words[0]), id(words[1]), countMax(words[2])),
  cut: (world, words) => world.cut(id(words[0]), id(words[1])),
  mend: (world, words) => world.mend(id(words[0]), id(words[1])),
  persist: (world, words) => {
    for (const name of words) world.persist(world.replica(id(name)));
  },
  crash: (world, words) => {
    for (const name of words) world.crash(world.replica(id(name)));
  },
  tear: (world, words) => {
    for (const replica of words.map((name) => world.replica(id(name)))) {
      replica.writeWithoutChosenMark();
      world.crash(replica);
    }
  },
  fetch: (world, words) => world.fetch(world.replica(id(words[0])), world.replica(id(words[1]))),
  restart: (world, words) => {
    for (const name of words) world.restart(world.replica(id(name)));
  },
  disk: (world, words) => {
    const replica = world.replica(id(words[0]));
    assert(!replica.isUp && words[2] === 'in', 'disk A 3 in 1.B x=1, while A is down');
    const value = { kind: 'commands', bytes: Buffer.from(words[4] ?? '') } as const;
    const entry = { slot: number(words[1]), ballot: ballot(words[3]), value };
    replica.disk.write({ kind: 'promise', ballot: entry.ballot });
    replica.disk.write({ kind: 'entry', entry });
  },
  copy: (world, words) => {
    for (const replica of words.map((name) => world.replica(id(name)))) replica.copy = replica.disk.copy();
  },
  restore: (world, words) => {
    for (const replica of words.map((name) => world.replica(id(name)))) {
      assert(!replica.isUp && replica.copy !== undefined, 'restore A, after copy A and while A is down');
      replica.disk = replica.copy.copy();
    }
  },
  name: (world, words) => world.name(world.replica(id(words[0])), ids(words[1] ?? '')),
  propose: (world, words) => world.propose(world.replica(id(words[0])), words.slice(1).join(' ')),
  urgent: (world, words) => world.propose(world.replica(id(words[0])), words.slice(1).join(' '), true),
  spare: (world, words) => world.addSpare(id(words[0])),
  configure: (world, words) =>
    world.configure(world.replica(id(words[0])), ids(words[1] ?? ''), ids(words[2] ?? '')),
  transfer: (world, words) => world.transfer(world.replica(id(words[0])), id(words[1])),
  probe: (world, words) => world.probe(world.replica(id(words[0])), id(words[1])),
  read: (world, words) => world.read(world.replica(id(words[0]))),
  show: (world, words) => {
    for (const name of words) for (const line of world.replica(id(name)).show()) world.say(line);
  },
};

function id(name: string | undefined): ReplicaId {
  assert(name !== undefined && /^[A-G]$/.test(name), `${name} must be the name of a replica, A to G`);
  return name.charCodeAt(0) - 64;
}

function ids(names: string): ReplicaId[] {
  return names.split('').map(id);
}

function number(word: string | undefined): number {
  const value = Number(word);
  assert(Number.isInteger(value) && value > 0, `${word} must be a whole number above 0`);
  return value;
}

function option(words: readonly string[], name: string, fallback: number): number {
  return words.includes(name) ? number(words[words.indexOf(name) + 1]) : fallback;
}

function countMax(word: string | undefined): number {
  return word === undefined ? Number.POSITIVE_INFINITY : number(word);
}

function ballot(word: string | undefined): Ballot {
  const [round, name] = (word ?? '').split('.');
  return { round: number(round), replica: id(name) };
}
