/**
 * Turns the examples of docs/develop/timeouts.md into programs. Each program keeps writing to `SERVICE_PORT`,
 * and prints `@ok` for each acknowledged write.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type CommandLine, JAVA_LIBRARIES, type Language, PYTHON } from './languages.ts';

/** The programs have a network namespace of their own, in which every port is free. */
export const SERVICE_PORT = 6379;
const PAGE = path.join(import.meta.dirname, '../../../docs/develop/timeouts.md');

export interface Example {
  readonly language: Language;
  /** `save` writes a source file, and returns its path. */
  readonly command: (code: string, save: (name: string, source: string) => string) => CommandLine;
}

/** Like a web server, the program sends requests without waiting for the earlier ones. */
const IN_NODE: Example = {
  language: 'node',
  command: (code) => [
    process.execPath,
    '--input-type=module',
    '--eval',
    `
import { Redis } from 'ioredis';
import { createClient } from 'redis';
const [host, port] = ['127.0.0.1', ${SERVICE_PORT}];
${code}
setInterval(() => client.incr('n').then(() => console.log('@ok'), console.error), 100);`,
  ],
};

const inJava = (packages: readonly string[], writer: string, write: string): Example => ({
  language: 'java',
  command: (code, save) => [
    'java',
    '-XX:TieredStopAtLevel=1',
    '-cp',
    JAVA_LIBRARIES,
    save(
      'Main.java',
      `
${packages.map((name) => `import ${name}.*;`).join('\n')}
void main() throws Exception {
  String host = "127.0.0.1";
  int port = ${SERVICE_PORT};
  ${code}
  for (var writer = ${writer}; ; Thread.sleep(100)) {
    try {
      writer.${write};
      IO.println("@ok");
    } catch (RuntimeException error) {
      IO.println(error);
    }
  }
}`,
    ),
  ],
});

/** By the heading on the page. */
export const EXAMPLES: Readonly<Record<string, Example>> = {
  ioredis: IN_NODE,
  'node-redis': IN_NODE,
  'redis-py': {
    language: 'python',
    command: (code) => [
      PYTHON,
      '-u',
      '-c',
      `
import redis, time
host, port = "127.0.0.1", ${SERVICE_PORT}
${code}
while True:
    try:
        client.incr("n")
        print("@ok")
    except redis.RedisError as error:
        print(error)
    time.sleep(0.1)`,
    ],
  },
  'go-redis': {
    language: 'go',
    command: (code, save) => [
      'go',
      'run',
      save(
        'main.go',
        `
package main
import ("context"; "fmt"; "net"; "time"; "github.com/redis/go-redis/v9")
func main() {
  host, port := "127.0.0.1", "${SERVICE_PORT}"
  ${code}
  for range time.Tick(100 * time.Millisecond) {
    if err := client.Incr(context.Background(), "n").Err(); err != nil {
      fmt.Println(err)
    } else {
      fmt.Println("@ok")
    }
  }
}`,
      ),
    ],
  },
  'redis-rb': {
    language: 'ruby',
    command: (code) => [
      'ruby',
      '-rredis',
      '-e',
      `
$stdout.sync = true
host, port = "127.0.0.1", ${SERVICE_PORT}
${code}
loop do
  sleep 0.1
  client.incr("n")
  puts "@ok"
rescue Redis::BaseError => error
  puts error
end`,
    ],
  },
  Jedis: inJava(['redis.clients.jedis'], 'client', 'incr("n")'),
  Lettuce: inJava(['io.lettuce.core', 'java.time'], 'client.connect().sync()', 'incr("n")'),
  Redisson: inJava(['org.redisson', 'org.redisson.config'], 'client.getAtomicLong("n")', 'incrementAndGet()'),
};

export interface ExampleProgram {
  readonly name: string;
  readonly language: Language;
  readonly command: CommandLine;
}

/** A client that must hang, which shows that the failure is silent. */
export function programWithoutTimeouts(directory: string): ExampleProgram {
  return programOf('ioredis', 'const client = new Redis({ host, port });', directory);
}

export function programsOfManual(directory: string): ExampleProgram[] {
  const sections = [...readFileSync(PAGE, 'utf8').matchAll(/^## (\S+)$.*?^```\w+\n(.*?)^```$/gms)];
  assert.deepEqual(
    sections.map(([, name]) => name),
    Object.keys(EXAMPLES),
  );
  return sections.map(([, name = '', code = '']) => programOf(name, code, directory));
}

function programOf(name: string, code: string, directory: string): ExampleProgram {
  const { language, command } = EXAMPLES[name] as Example;
  const save = (file: string, source: string): string => {
    const target = path.join(directory, `${name}_${file}`);
    writeFileSync(target, source);
    return target;
  };
  return { name, language, command: command(code, save) };
}
