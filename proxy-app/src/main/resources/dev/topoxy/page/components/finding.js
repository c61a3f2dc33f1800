import {html} from '../lib/preact.js';
import {brief, evidenceAndStep} from '../lib/problems.js';
import {Command} from './command.js';
import {IfIntended} from './intended.js';
import {Sentence} from './text.js';

/**
 * The evidence and the next step of a problem or risk. It opens for the whole text and the command, which only appear
 * together, because the text may have cautions about the command.
 */
export function Finding({of: {text, command, ifIntended}}) {
  const [evidence, step] = evidenceAndStep(text);
  const isShortened = brief(text) !== text;
  return html`
    <div class="finding">
      <div class=${isShortened ? 'shortened' : undefined}>
        <p><${Sentence} text=${evidence} /></p>${' '}
        ${step !== '' && html`<p class="next-step"><${Sentence} text=${step} /></p>`}
      </div>
      ${isShortened && html`<p class="whole"><${Sentence} text=${text} /></p>`}
      ${isShortened || command !== undefined ? html`
        <details>
          <summary>${command === undefined ? 'Details' : 'Details and command'}</summary>
          ${command !== undefined && html`<${Command} text=${command} />`}
          <${IfIntended} lines=${ifIntended} />
        </details>` : html`<${IfIntended} lines=${ifIntended} />`}
    </div>`;
}
