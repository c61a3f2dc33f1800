import {html} from '../lib/preact.js';
import {readable} from '../lib/names.js';
import {Command} from './command.js';
import {Name, Sentence} from './text.js';

const STATUSES = {
  done: {label: 'Done', tone: 'good'},
  not_yet: {label: 'Not yet', tone: 'warning'},
  not_visible: {label: 'Not visible', tone: ''},
  failed: {label: 'Failed', tone: 'critical'},
};

/** A checkbox with which the user confirms a condition of one application. */
export function Confirmation({application, condition, confirmations: {confirmed, toggle}, children}) {
  const item = `${application}:${condition}`;
  return html`
    <label class="confirmation">
      <input type="checkbox" value=${item} checked=${confirmed.includes(item)} onChange=${() => toggle(item)} />
      <span>${children}</span>
    </label>`;
}

function Step({step: {application, status, text, condition, code, command}, confirmations}) {
  const {label, tone} = STATUSES[status];
  const sentences = html`<${Sentence} text=${text} />`;
  return html`
    <li>
      <span class="chip ${tone}">${label}</span>
      ${application !== undefined && html`${' '}<b><${Name} of=${application} length=${60} /></b>`}
      ${condition === undefined
        ? html`<p>${sentences}</p>`
        : html`<${Confirmation} ...${{application, condition, confirmations}}>${sentences}<//>`}
      ${code.length > 0 && html`<pre tabindex="0">${code.map(line => readable(line, 2000)).join('\n')}</pre>`}
      ${command !== undefined && html`<${Command} text=${command} />`}
    </li>`;
}

/** The way to more partitions, or the reasons why there is none. */
export function GrowthPlan({change: {steps, obstacles}, confirmations}) {
  if (obstacles.length > 0) {
    return html`
      <h3>There is no safe way</h3>
      ${obstacles.map(text => html`<p class="reason critical"><${Sentence} text=${text} /></p>`)}
      <p class="topic-gap">Create a new topic with enough partitions, and start new applications on it.</p>`;
  }
  return steps.length > 0 && html`
    <h3>Steps</h3>
    <ol class="growth-steps">${steps.map(step => html`<${Step} step=${step} confirmations=${confirmations} />`)}</ol>`;
}
