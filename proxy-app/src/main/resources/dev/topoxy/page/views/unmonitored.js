import {html} from '../lib/preact.js';
import {plural} from '../lib/format.js';
import {href} from '../lib/router.js';
import {Icon} from '../components/icons.js';
import {LastDeployment} from '../components/last-deployment.js';
import {Main} from '../components/main.js';
import {Name} from '../components/text.js';

/** The applications of a cluster without monitoring, with their versions. */
export function Unmonitored({cluster, data}) {
  return html`
    <${Main} class="page overview">
      <div class="summary"><h1>${plural(data.total, 'application')}</h1></div>
      ${data.total > 0 && html`
        <section class="card panel" aria-label="Applications and their last deployment">
          <ul class="items">
            ${data.applications.map(app => html`
              <li key=${app.application}>
                <${Icon} name="drawing" />
                <a href=${href({cluster, application: app.application})}><${Name} of=${app.application} /></a>
                <span class="number"><${LastDeployment} cluster=${cluster} app=${app} now=${Date.parse(data.time)} /></span>
              </li>`)}
          </ul>
        </section>`}
      <p class="footnote">
        An application appears when it joins with <code>group.protocol=streams</code>, or when its topology is published.
        ${!data.complete && ' The list is not complete yet.'}
        ${data.total > data.applications.length && ` These are the first ${data.applications.length}. Search finds the others.`}
      </p>
    </${Main}>`;
}
