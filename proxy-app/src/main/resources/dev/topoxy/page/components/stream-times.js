import {html, useState} from '../lib/preact.js';
import {age, clock, day} from '../lib/format.js';
import {Name, Sentence} from './text.js';

const TASKS_SHOWN = 6;
const URGENT_FIRST = ['ahead', 'standing', 'trailing', 'current'];

/** Says how the stream time of a task relates to the clock, unless it is current. */
function remark({state, streamTime, since}, now) {
  const lead = Date.parse(streamTime) - now;
  return {ahead: age(lead) + ' ahead', standing: 'stands for ' + age(now - Date.parse(since)), trailing: age(-lead) + ' behind'}[state];
}

function TaskTime({task, now}) {
  const isToday = new Date(task.streamTime).toDateString() === new Date(now).toDateString();
  const date = isToday ? '' : day(task.streamTime, now) + ', ';
  return html`
    <li>
      <span>${/_\d+$/.test(task.task) ? 'Task' : 'Partition'} <${Name} of=${task.task} /></span>
      ${task.state !== 'current' && html`<span class="chip ${task.state === 'ahead' ? 'critical' : ''}">${remark(task, now)}</span>`}
      <time class="number" datetime=${task.streamTime}>${date}${clock(task.streamTime, true)}</time>
    </li>`;
}

/** The stream time of each task, and why windows may emit nothing. Tasks whose time is not current come first. */
export function StreamTimes({app}) {
  const [all, setAll] = useState(false);
  const tasks = app.streamTimes.toSorted((a, b) => URGENT_FIRST.indexOf(a.state) - URGENT_FIRST.indexOf(b.state));
  const shown = all ? tasks : tasks.slice(0, TASKS_SHOWN);
  return html`
    ${app.whyNoResults !== undefined && html`<p class="remark"><${Sentence} text=${app.whyNoResults} /></p>`}
    <ul class="items stream-times">
      ${shown.map(task => html`<${TaskTime} key=${task.task} task=${task} now=${Date.parse(app.time)} />`)}
    </ul>
    ${shown.length < tasks.length && html`
      <p class="remark"><button class="link" type="button" onClick=${() => setAll(true)}>Show ${tasks.length - shown.length} more</button></p>`}`;
}
