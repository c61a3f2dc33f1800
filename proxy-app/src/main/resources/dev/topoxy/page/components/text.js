import {html} from '../lib/preact.js';
import {readable} from '../lib/names.js';

/** A name that a client has chosen. It cannot change the direction of the text around it. */
export function Name({of, length}) {
  const text = readable(of, length);
  return html`<bdi title=${text === of ? undefined : readable(of, 2000)}>${text}</bdi>`;
}

/** A sentence of the API. Text between backticks is code. */
export function Sentence({text = ''}) {
  return readable(text, 2000).split('`').map((part, i) => i % 2 === 1 ? html`<code>${part}</code>` : part);
}
