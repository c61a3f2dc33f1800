import {html} from '../lib/preact.js';

/** Splits values at the gaps, where nothing was measured. */
export function segments(values, point) {
  const found = [];
  let open = false;
  values.forEach((value, i) => {
    if (value === null || value === undefined) {
      open = false;
    } else if (open) {
      found.at(-1).push(point(value, i));
    } else {
      found.push([point(value, i)]);
      open = true;
    }
  });
  return found;
}

/**
 * A small line of values without axes.
 *
 * @param title says what a point stands for
 * @param atLeast smallest height of the scale, so that noise looks flat
 */
export function Sparkline({values = [], width, height, title, tone = '', atLeast = 1}) {
  const most = Math.max(atLeast, ...values.filter(value => value !== null));
  const step = width / Math.max(1, values.length - 1);
  const y = value => height - 1.5 - value / most * (height - 4);
  const lines = segments(values, (value, i) => [(i * step).toFixed(1), y(value).toFixed(1)]);
  const path = line => 'M' + line.map(point => point.join(' ')).join('L');
  const known = lines.length === 0 ? width : lines[0][0][0];
  return html`
    <svg class="sparkline ${tone}" width=${width} height=${height} viewBox="0 0 ${width} ${height}" aria-hidden="true">
      ${title && html`<title>${title}</title>`}
      ${known > 0 && html`<path class="line" d="M0 ${height - 1.5}H${known}" stroke-dasharray="1 5" />`}
      ${lines.map(line => html`
        <path class="area" d="${path(line)}V${height}H${line[0][0]}z" />
        <path class="line" d=${path(line)} />`)}
    </svg>`;
}
