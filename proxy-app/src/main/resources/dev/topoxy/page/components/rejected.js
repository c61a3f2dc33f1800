import {html} from '../lib/preact.js';
import {ago} from '../lib/format.js';
import {Command} from './command.js';
import {Name, Sentence} from './text.js';

/** Clients that the brokers keep out. They may be applications that cannot start, or anyone else. */
export function RejectedClients({clients = [], now}) {
  return clients.length > 0 && html`
    <section class="rejected" aria-labelledby="rejected-clients">
      <div class="list-head">
        <h2 id="rejected-clients">Rejected clients <span class="quiet">Not verified: clients choose these names</span></h2>
      </div>
      <ol class="card">
        ${clients.map(client => html`
          <li>
            <span><${Name} of=${client.clientId} length=${60} /> <span class="quiet">from ${client.address}</span></span>
            <p><b><${Sentence} text=${client.title} /></b> <${Sentence} text=${client.text} /></p>
            <span class="quiet number">${ago(client.last, now)}</span>
            ${client.command !== undefined && html`<${Command} text=${client.command} />`}
          </li>`)}
      </ol>
    </section>`;
}
