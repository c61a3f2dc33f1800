import {html} from '../lib/preact.js';

const ICONS = {
  arrowUp: 'M4.5 11.5l7-7M6 4.5h5.5V10',
  bolt: 'M9 2L4 9h4l-1 5 5-7H8z',
  chevronDown: 'M4.5 6.5L8 10l3.5-3.5',
  chevronRight: 'M6.5 4.5L10 8l-3.5 3.5',
  close: 'M4 4l8 8M12 4l-8 8',
  copy: 'M5.5 5.5h8v8h-8zM10.5 5.5v-3h-8v8h3',
  drawing: 'M5 3.5H2.5V6H5zM13.5 3.5H11V6h2.5zM9.3 10.5H6.7V13h2.6zM3.7 6v1.5H8V10.5M12.3 6v1.5H8',
  export: 'M8 2.5v8M4.5 7.5L8 11l3.5-3.5M3 13.5h10',
  fit: 'M2.5 6V2.5H6M10 2.5h3.5V6M13.5 10v3.5H10M6 13.5H2.5V10',
  minus: 'M3 8h10',
  outline: 'M5.5 4h8M5.5 8h8M5.5 12h8M2.5 4h.01M2.5 8h.01M2.5 12h.01',
  plus: 'M8 3v10M3 8h10',
  search: 'M11 11l3 3M12.5 7.2a5.3 5.3 0 1 1-10.6 0 5.3 5.3 0 0 1 10.6 0z',
  swap: 'M3 5.5h10L10.5 3M13 10.5H3L5.5 13',
  theme: 'M14 8A6 6 0 1 1 2 8a6 6 0 0 1 12 0zM8 2v12M8 5h5.2M8 8h6M8 11h5.2',
  user: 'M10.5 5a2.5 2.5 0 1 1-5 0 2.5 2.5 0 0 1 5 0zM3 14a5 4 0 0 1 10 0',
  application: 'M5 3.5H2.5V6H5zM13.5 3.5H11V6h2.5zM9.3 10.5H6.7V13h2.6zM3.7 6v1.5H8V10.5M12.3 6v1.5H8',
  topic: 'M5 5h6a3 3 0 0 1 0 6H5a3 3 0 0 1 0-6z',
  store: 'M3 4.5a5 2 0 0 0 10 0 5 2 0 0 0-10 0v7a5 2 0 0 0 10 0v-7',
};

/** A decorative icon. Its meaning must also be in a text. */
export function Icon({name}) {
  return html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d=${ICONS[name]} /></svg>`;
}

const CLOCK = {label: 'Notice', outline: 'M14.2 8A6.2 6.2 0 1 1 1.8 8a6.2 6.2 0 0 1 12.4 0zM8 4.6V8l2.3 1.5'};
const CHECK = {label: 'Healthy', outline: 'M3.2 8.5l3.2 3.2 6.4-7'};
const MARKS = {
  critical: {label: 'Critical', filled: 'M5.3 1h5.4L15 5.3v5.4L10.7 15H5.3L1 10.7V5.3z', cutout: 'M8 4.6v4M8 11.3v.01'},
  warning: {
    label: 'Warning',
    filled: 'M8 1.4c.5 0 .9.2 1.1.7l5.7 10.4c.5.9-.1 1.9-1.1 1.9H2.3c-1 0-1.6-1-1.1-1.9L6.9 2.1c.2-.5.6-.7 1.1-.7z',
    cutout: 'M8 5.7v3.4M8 11.7v.01',
  },
  restoring: {label: 'Restoring', outline: 'M13.6 5.4A6.2 6.2 0 1 0 14.2 8M14 2v3.5h-3.5'},
  info: CLOCK,
  good: {...CHECK, label: 'Good'},
  healthy: CHECK,
  unknown: {label: 'Unknown', outline: 'M14 8A6 6 0 1 1 2 8a6 6 0 0 1 12 0z', dashes: '2.2 2.6'},
  note: {label: 'Note', outline: 'M14 8A6 6 0 1 1 2 8a6 6 0 0 1 12 0z', dashes: '2.2 2.6'},
};

/** The mark of a state, which differs in shape and color. `decorative` hides it from screen readers. */
export function Mark({state, decorative, ...rest}) {
  const {label, filled, cutout, outline, dashes} = MARKS[state] ?? MARKS.unknown;
  const name = decorative ? {'aria-hidden': 'true'} : {role: 'img', 'aria-label': label};
  return html`
    <svg class="mark ${state}" viewBox="0 0 16 16" ...${name} ...${rest}>
      ${filled && html`<path class="filled" d=${filled} /><path class="cutout" d=${cutout} />`}
      ${outline && html`<path class="outline" d=${outline} stroke-dasharray=${dashes} />`}
    </svg>`;
}
