import {html, useState} from '../lib/preact.js';
import {copy} from '../lib/clipboard.js';
import {readable} from '../lib/names.js';

/** The shell command of a problem. */
export function Command({text}) {
  const [copied, setCopied] = useState();
  return html`
    <div class="notice command">
      <code>${readable(text, 2000).split(' ').map((word, i) => html`${i > 0 && ' '}<span>${word}</span>`)}</code>
      <button class="link" type="button" onClick=${() => copy(text).then(() => setCopied(text))}>
        ${copied === text ? 'Copied' : 'Copy command'}
      </button>
    </div>`;
}
