/** Reads the frames of a console's live channel as they arrive. */
import assert from 'node:assert/strict';
import type { FeedMessage } from '../console/feed-message.ts';

export async function* framesOf(response: Response): AsyncGenerator<FeedMessage> {
  let text = '';
  assert(response.body !== null);
  for await (const chunk of response.body.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    for (let end = text.indexOf('\n\n'); end >= 0; end = text.indexOf('\n\n')) {
      const event = text.slice(0, end);
      text = text.slice(end + 2);
      if (event.startsWith('event: frame\n'))
        yield JSON.parse(event.slice(event.indexOf('{'))) as FeedMessage;
    }
  }
}
