import {html} from '../lib/preact.js';
import {listing, plural} from '../lib/format.js';
import {readable} from '../lib/names.js';
import {Finding} from './finding.js';
import {Sentence} from './text.js';

const TOPICS_SHOWN = 3;

/** The causes that no right or setting of Topoxy removes. Others open the list. */
const EXPECTED = ['not_proxied', 'pending', 'uncertain'];

function manual(kind) {
  return 'risks.html#' + encodeURIComponent(kind);
}

function Risk({risk}) {
  return html`
    <li>
      <h3><${Sentence} text=${risk.title} /> ${risk.losesData && html`<span class="chip warning">May lose data</span>`}</h3>
      <${Finding} of=${risk} />
      <a class="link manual-link" href=${manual(risk.kind)}>About this risk</a>
    </li>`;
}

function Omitted({omitted: {kinds, topics, reason}}) {
  return html`
    <li>
      <p><${Sentence} text=${reason} /></p>
      <p>
        ${kinds.map((kind, i) => html`${i > 0 && ', '}<a class="link manual-link" href=${manual(kind)}>${kind}</a>`)}
        ${topics.length > 0 && ' in ' + listing(topics.map(topic => readable(topic, 80)), TOPICS_SHOWN)}
      </p>
    </li>`;
}

/** Harm that has not begun, worst first, and the kinds of it that could not be checked. */
export function Risks({app: {risks = [], ignoredRisks = [], notChecked = []}}) {
  const kinds = new Set(notChecked.flatMap(omitted => omitted.kinds));
  return risks.length + ignoredRisks.length + notChecked.length > 0 && html`
    <section class="card risks" aria-label="Risks">
      <h2>${risks.length + ignoredRisks.length === 0 ? 'No risk found' : plural(risks.length, 'risk')}</h2>
      ${risks.length > 0 && html`<ul>${risks.map(risk => html`<${Risk} key=${risk.kind + risk.topics} risk=${risk} />`)}</ul>`}
      ${ignoredRisks.length > 0 && html`
        <details>
          <summary>Ignored by the configuration: ${plural(ignoredRisks.length, 'risk')}</summary>
          <ul>${ignoredRisks.map(risk => html`<${Risk} key=${risk.kind + risk.topics} risk=${risk} />`)}</ul>
        </details>`}
      ${notChecked.length > 0 && html`
        <details open=${notChecked.some(({cause}) => !EXPECTED.includes(cause))}>
          <summary>Not checked: ${plural(kinds.size, 'kind')} of risk</summary>
          <ul>${notChecked.map(omitted => html`<${Omitted} key=${omitted.reason} omitted=${omitted} />`)}</ul>
        </details>`}
    </section>`;
}
