import {html, useState} from '../lib/preact.js';
import {copy} from '../lib/clipboard.js';

/** The lines of the configuration that declare a finding normal, if it may be intended. */
export function IfIntended({lines}) {
  const [copied, setCopied] = useState();
  return lines !== undefined && html`
    <details class="intended">
      <summary>Is this intended?</summary>
      <p>Add these lines to Topoxy's configuration file, or to <code>settings</code> of the Helm chart.</p>
      <div class="notice command">
        <pre>${lines}</pre>
        <button class="link" type="button" onClick=${() => copy(lines).then(() => setCopied(lines))}>
          ${copied === lines ? 'Copied' : 'Copy lines'}
        </button>
      </div>
    </details>`;
}
