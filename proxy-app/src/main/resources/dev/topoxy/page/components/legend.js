import {html} from '../lib/preact.js';

const ENTRIES = [
  ['Topic', html`<g class="topic"><rect x="2" y="2" width="38" height="14" rx="7" class="shape" /></g>`],
  ['Repartition topic, internal', html`<g class="topic internal">
    <rect x="2" y="2" width="38" height="14" rx="7" class="shape" /></g>`],
  ['Steps that pass records on directly', html`<rect x="5" y="1" width="32" height="16" rx="4" class="shape" />
    <path class="icon" d="M10 6h.01M10 12h.01M14 6h16M14 12h11" />`],
  ['State store', html`<g class="store"><path class="shape" d="M8 4.5a13 3 0 0 1 26 0v9a13 3 0 0 1-26 0z" />
    <path class="lid" d="M8 4.5a13 3 0 0 0 26 0 13 3 0 0 0-26 0z" /></g>`],
  ['Measured flow, thicker is more', html`<path class="flow" stroke-width="4.5" d="M2 9h38" />`],
  ['Path inside a subtopology, not measured', html`<path class="wire" stroke-width="1.3" d="M2 9h38" />`],
  ['Not reported by the clients', html`<path class="wire unknown" stroke-width="1.3" d="M2 9h38" />`],
];

const PARTIAL_ENTRIES = [
  ['Inferred, but not seen', html`<path class="wire inferred" stroke-width="1.3" d="M2 9h38" />
    <g class="guess" transform="translate(21 9)"><circle r="6.5" /><text y="3.5">?</text></g>`],
  ['In one of the subtopologies', html`<rect class="frame unplaced" x="2" y="1" width="38" height="16" rx="5" />`],
];

/** Explains a drawing. A `partial` one has no steps. */
export function Legend({partial}) {
  const entries = partial ? [...ENTRIES, ...PARTIAL_ENTRIES] : ENTRIES;
  return html`
    <div class="legend" id="legend">
      ${entries.map(([text, sample]) => html`<svg class="drawing" viewBox="0 0 42 18" aria-hidden="true">${sample}</svg>
        <span>${text}</span>`)}
    </div>`;
}
