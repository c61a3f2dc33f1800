import {html} from '../lib/preact.js';
import {Sentence} from './text.js';

/** Says what an application that is only known from the brokers would gain by connecting through the proxy. */
export function Discovered({app: {discovered}}) {
  return discovered !== undefined && html`
    <section class="card discovered" aria-label="Discovered application">
      <h2>This application does not connect through Topoxy</h2>
      <p>You see what the brokers say about it. <${Sentence} text=${discovered.howToConnect} /> You gain:</p>
      <ul>${discovered.gains.map(gain => html`<li>${gain}</li>`)}</ul>
    </section>`;
}
