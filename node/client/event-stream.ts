/** Parses server-sent events as a replica writes them: lines end with LF, and a space follows each colon. */

export interface ServerSentEvent {
  readonly event: string;
  readonly data: string;
}

const EVENT = 'event: ';
const DATA = 'data: ';

/** Skips comments and events without data. Throws if a line grows beyond `lineLengthMax` characters. */
export async function* readEvents(
  chunks: AsyncIterable<Uint8Array>,
  lineLengthMax = Number.POSITIVE_INFINITY,
): AsyncGenerator<ServerSentEvent> {
  const decoder = new TextDecoder();
  let partialLine = '';
  let event = 'message';
  let data: string[] = [];
  for await (const chunk of chunks) {
    const lines = decoder.decode(chunk, { stream: true }).split('\n');
    lines[0] = `${partialLine}${lines[0]}`;
    partialLine = lines.pop() ?? '';
    for (const line of lines) {
      if (line.startsWith(EVENT)) event = line.slice(EVENT.length);
      else if (line.startsWith(DATA)) data.push(line.slice(DATA.length));
      else if (line === '') {
        if (data.length > 0) yield { event, data: data.join('\n') };
        event = 'message';
        data = [];
      }
    }
    if (partialLine.length > lineLengthMax)
      throw new Error(`an event has more than ${lineLengthMax} characters`);
  }
}
