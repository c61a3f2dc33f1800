import {html} from '../../lib/preact.js';
import {readable} from '../../lib/names.js';
import {Mark} from '../icons.js';
import {shorten, textWidth, wrap} from './fit.js';
import {stepIcon} from './step-icons.js';

const STEP_HEIGHT = 22;
const BAR = 6;
const CELL = 24;
const EDGE_GAP = 8;
const KINDS = {input: 'topic', output: 'topic', internal: 'internal topic'};

/** Attributes of an element that people can select. */
function node(id, selected, ...classes) {
  const on = id === selected ? 'selected' : '';
  return {'data-id': id, role: 'button', tabindex: '-1', class: ['node', ...classes, on].filter(Boolean).join(' ')};
}

function Sign({change, x, y}) {
  return change !== 'added' && change !== 'removed' ? null : html`
    <path class="sign ${change}" d="M${x} ${y}h8${change === 'added' ? 'm-4-4v8' : ''}" />`;
}

/** Reduces many partitions to a few bars, each with the highest value of its partitions. */
function reduced(values, count) {
  const size = Math.ceil(values.length / count);
  return Array.from({length: Math.ceil(values.length / size)}, (_, i) => Math.max(...values.slice(i * size, (i + 1) * size)));
}

function PartitionBars({values, x, y, room}) {
  const count = Math.floor(room / BAR);
  if (count < 2 || values.length === 0) {
    return null;
  }
  const bars = reduced(values.map(value => value ?? 0), count);
  const sum = bars.reduce((total, value) => total + value, 0);
  return bars.map((value, i) => {
    const height = Math.min(22, 2 + 4 * Math.log10(1 + value));
    const high = bars.length > 1 && value > 2 * (sum - value) / (bars.length - 1) && value > 1000;
    return html`<rect class="partition ${high ? 'high' : ''}" x=${x - (bars.length - i) * BAR + 2} y=${y - height}
        width="4" height=${height} rx="1" />`;
  });
}

export function Topic({shape, note, selected}) {
  const {x, y, width, height, label, name, role, change} = shape;
  const internal = role === 'internal';
  const left = x + 17;
  const nameLeft = left + (internal || change ? 15 : 0);
  const text = shorten(label, x + width - 14 - nameLeft, '600 13px');
  const nameY = note.note ? y + 17 : y + height / 2 + 4.5;
  const noteLeft = left + (note.growing ? 11 : 0);
  const used = Math.max(nameLeft + textWidth(text, '600 13px'), noteLeft + textWidth(note.note ?? '', '600 12px'));
  return html`
    <g ...${node(shape.id, selected, 'topic', role, note.tone, change)}>
      <title>${[readable(name, 2000), KINDS[role] ?? 'topic', note.note].filter(Boolean).join(', ')}</title>
      ${note.tone === 'critical' && html`
        <rect class="glow" x=${x - 5} y=${y - 5} width=${width + 10} height=${height + 10} rx=${height / 2 + 5} />`}
      <rect class="shape" x=${x} y=${y} width=${width} height=${height} rx=${height / 2} />
      ${change !== undefined ? html`<${Sign} change=${change} x=${left} y=${nameY - 4} />`
        : internal && html`<path class="icon" transform="translate(${x + 16} ${nameY - 10.5})"
            d=${stepIcon('repartition')} />`}
      <text class="name" x=${nameLeft} y=${nameY}>${text}</text>
      ${note.growing && html`<path class="growing" d="M${left + 0.5} ${y + 30.5}l6-6m-4.6 0h4.6v4.6" />`}
      ${note.note && html`<text class="note" x=${noteLeft} y=${y + 31}>${note.note}</text>`}
      ${note.bars && html`<${PartitionBars} values=${note.bars} x=${x + width - 15} y=${y + 31}
          room=${x + width - 21 - used} />`}
      ${note.tone === 'unknown' && html`<path class="no-bars"
          d="M${x + width - 44} ${y + 28}v-6m7 0v6m7 0v-6m7 0v6" />`}
    </g>`;
}

export function Store({shape, note, selected}) {
  const {x, y, width, height, label, name, id, change} = shape;
  const half = width / 2;
  const body = `M${x} ${y + 6}a${half} 6 0 0 1 ${width} 0v${height - 12}a${half} 6 0 0 1 ${-width} 0z`;
  const room = width - (change === undefined ? 12 : 28);
  const lines = height >= 56 ? wrap(label, room, '500 12px') : [shorten(label, room, '500 12px')];
  const top = y + (height - (lines.length + Number(Boolean(note.note))) * 13) / 2 + 13;
  const full = height - 8;
  const middle = x + half + (change === undefined ? 0 : 6);
  return html`
    <g ...${node(id, selected, 'store', note.tone, change)}>
      <title>${[readable(name, 2000), 'state store', note.note].filter(Boolean).join(', ')}</title>
      <path class="shape" d=${body} />
      ${note.progress > 0 && html`
        <path class="progress"
            d="M${x + 1} ${y + height - 6 - full * note.progress * 0.8}h${width - 2}V${y + height - 6}a${half - 1} 5 0 0 1 ${2 - width} 0z" />`}
      <path class="lid" d="M${x} ${y + 6}a${half} 6 0 0 0 ${width} 0a${half} 6 0 0 0 ${-width} 0z" />
      <${Sign} change=${change} x=${x + 9} y=${y + 20} />
      ${lines.map((line, i) => html`<text class="name" x=${middle} y=${top + i * 13}>${line}</text>`)}
      ${note.note && html`<text class="note" x=${x + half}
          y=${top + lines.length * 13}>${shorten(note.note, width - 8, '600 12px')}</text>`}
    </g>`;
}

function Step({step, x, y, width, first, note, selected}) {
  const room = width - 39 - (note.note === undefined ? 0 : textWidth(note.note, '650 12px') + 8);
  const font = (step.generated ? 400 : 550) + ' 12.5px';
  return html`
    <g ...${node(step.id, selected, 'step', step.icon, step.generated && 'generated', step.change)}>
      <title>${readable(step.id, 2000)}</title>
      <rect class="target" x=${x + 2} y=${y} width=${width - 4} height=${STEP_HEIGHT} rx="5" />
      ${!first && html`<path class="chain" d="M${x + 16} ${y - 3.5}v7" />`}
      ${step.change === 'added' || step.change === 'removed'
        ? html`<${Sign} change=${step.change} x=${x + 12} y=${y + 11} />`
        : html`<path class="icon" transform="translate(${x + 10} ${y + 5})" d=${stepIcon(step.icon)} />`}
      <text x=${x + 29} y=${y + 15}>${shorten(step.label, room, font)}</text>
      ${note.note && html`<text class="latency ${note.tone}" x=${x + width - 10} y=${y + 15}>${note.note}</text>`}
    </g>`;
}

/** Steps that pass records on directly. */
export function Steps({shape, notes, drawing, selected}) {
  const {x, y, width, height, steps, change} = shape;
  const top = y + (height - steps.length * STEP_HEIGHT) / 2;
  return html`
    <g class="steps ${change ?? ''} ${steps.length === 0 ? 'unknown' : ''}">
      <rect class="shape" x=${x} y=${y} width=${width} height=${height} rx="7" />
      ${steps.length === 0 && html`<text class="note" x=${x + width / 2} y=${y + height / 2 + 4}
          text-anchor="middle">steps not reported</text>`}
      ${steps.map((step, i) => html`
        <${Step} key=${step.id} step=${step} x=${x} y=${top + i * STEP_HEIGHT} width=${width} first=${i === 0}
            note=${notes.step(step, shape, drawing)} selected=${selected} />`)}
    </g>`;
}

export function ApplicationShape({shape, note, selected}) {
  const {x, y, width, height, label, name, id} = shape;
  return html`
    <g ...${node(id, selected, 'application', note.tone)}>
      <title>${[readable(name, 2000), 'application', note.note].filter(Boolean).join(', ')}</title>
      <rect class="shape" x=${x} y=${y} width=${width} height=${height} rx="9" />
      ${note.status && html`<${Mark} state=${note.status} decorative x=${x + 12} y=${y + height / 2 - 7.5} width="15"
          height="15" />`}
      <text class="name" x=${x + 36} y=${y + height / 2 - 3}>${shorten(label, width - 46, '600 13px')}</text>
      <text class="note" x=${x + 36} y=${y + height / 2 + 12}>${note.note}</text>
    </g>`;
}

function TaskCell({task, x, y, selected}) {
  return html`
    <g ...${node('task:' + task.task, selected, 'task', task.tone)}>
      <title>Task ${task.task}, ${task.text}</title>
      <rect class="shape" x=${x} y=${y} width="21" height="18" rx="4.5" />
      ${task.progress > 0 && html`
        <rect class="progress" x=${x + 1} y=${y + 17 - 16 * task.progress} width="19" height=${16 * task.progress}
            rx="3" />`}
      <text x=${x + 10.5} y=${y + 13}>${task.partition}</text>
    </g>`;
}

/** Returns the rightmost stretch that no edge crosses and that is wide enough, or else the whole one. */
function freeStretch(from, to, crossings, width) {
  const inside = crossings.filter(x => x > from - EDGE_GAP && x < to + EDGE_GAP);
  const ends = [...inside.map(x => x - EDGE_GAP), to];
  return [from, ...inside.map(x => x + EDGE_GAP)].map((start, i) => [start, ends[i]])
    .findLast(([start, end]) => end - start >= width) ?? [from, to];
}

/** A subtopology: its name and its tasks. If there is not enough room, only tasks with problems are shown. */
export function Frame({frame, tasks, selected}) {
  const {x, y, width, label, kind, titleX, crossings} = frame;
  const title = shorten(label, width - 30, '600 12px');
  const afterTitle = titleX + textWidth(title, '600 12px') + 14;
  // The tasks take the wider side of the title.
  const [start, end] = titleX - 29 - x > x + width - 13 - afterTitle ? [x + 15, titleX - 14] : [afterTitle, x + width - 13];
  const most = Math.floor((end - start) / CELL);
  const shown = tasks.length <= most ? tasks : tasks.filter(({tone}) => tone !== '').slice(0, Math.max(0, most - 2));
  const needed = kind === 'global' ? 'on every instance' : tasks.length > shown.length ? `${tasks.length} tasks` : '';
  const [from, to] = freeStretch(start, end, crossings, shown.length * CELL + textWidth(needed, '400 12px'));
  const left = to - shown.length * CELL + 3;
  const text = needed || (tasks.length > 0 && left - from > 40 ? 'Tasks' : '');
  return html`
    <g class="frame-title">
      <text class="title" x=${titleX} y=${y + 22}>${title}</text>
      ${text !== '' && html`<text x=${left - 7 + (shown.length === 0 ? 4 : 0)} y=${y + 22}
          text-anchor="end">${text}</text>`}
      ${shown.map((task, i) => html`<${TaskCell} key=${task.task} task=${task} x=${left + i * CELL} y=${y + 9}
          selected=${selected} />`)}
    </g>`;
}
