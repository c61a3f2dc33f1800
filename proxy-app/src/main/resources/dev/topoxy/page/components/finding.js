import {html} from '../lib/preact.js';
import {Command} from './command.js';
import {IfIntended} from './intended.js';
import {Caution, Sentence} from './text.js';

/** The evidence, the next step and the caution of a problem or risk. It opens for the whole text and the command. */
export function Finding({of}) {
  const {text, evidence, nextStep, caution, command, ifIntended} = of;
  const isShortened = [evidence, nextStep, caution].filter(Boolean).join(' ').length < text.length;
  return html`
    <div class="finding">
      <div class=${isShortened ? 'shortened' : undefined}>
        ${evidence !== undefined && html`<p><${Sentence} text=${evidence} /></p>`}${' '}
        ${nextStep !== undefined && html`<p class="next-step"><${Sentence} text=${nextStep} /></p>`}
      </div>
      ${isShortened && html`<p class="whole"><${Sentence} text=${text} /></p>`}${' '}
      <${Caution} of=${of} />
      ${isShortened || command !== undefined ? html`
        <details>
          <summary>${command === undefined ? 'Details' : 'Details and command'}</summary>
          ${command !== undefined && html`<${Command} text=${command} />`}
          <${IfIntended} lines=${ifIntended} />
        </details>` : html`<${IfIntended} lines=${ifIntended} />`}
    </div>`;
}
