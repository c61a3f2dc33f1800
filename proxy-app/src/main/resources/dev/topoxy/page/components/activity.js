import {html} from '../lib/preact.js';
import {amount, clock, duration, listing, percent} from '../lib/format.js';
import {readable} from '../lib/names.js';
import {Name} from './text.js';

const PERIOD_MS = 10 * 60_000;
const MAX_THREADS = 40;
const SLOW_MS = 1_000;

const ACTIVITIES = new Map([
  ['idle', 'Idle'],
  ['processing', 'Processing'],
  ['waiting_for_broker', 'Waiting for a broker'],
  ['throttled', 'Throttled'],
  ['restoring', 'Restoring'],
  ['loading_global_table', 'Loading a global table'],
  ['rebalancing', 'Rebalancing'],
  ['refetching', 'Fetching the same records again'],
  ['unknown', 'Unknown'],
]);
const ROLES = {active: 'Active', global: 'Starting, loads global tables', warmup: 'Warm-up', standby: 'Standby'};
const REASONS = {
  lost_state: 'its local state was lost',
  new_task: 'the task is new here',
  no_state: 'it has no local state',
  outdated_state: 'its local state is outdated',
};

function describe({activity, broker}) {
  if (broker === undefined) {
    return ACTIVITIES.get(activity) ?? 'Unknown';
  }
  return (activity === 'throttled' ? 'Throttled by broker ' : 'Waiting for broker ') + broker;
}

/** Returns whether a thread was a member and no longer is, and Topoxy sees nothing else of it. */
function hasLeft({member, spans}, members) {
  return member !== undefined && spans.at(-1).activity === 'unknown'
    && !members.some(each => each.member === member && each.memberState !== 'gone');
}

function Thread({instance, thread, spans, start, now}) {
  const place = time => Math.max(0, (Date.parse(time) - start) / (now - start) * 100);
  return html`
    <tr>
      <th scope="row"><${Name} of=${instance} length=${40} />${!instance.startsWith(thread) && html`${' '}<small
          class="quiet">${readable(thread, 40)}</small>`}</th>
      <td class="spans" aria-hidden="true"><div>
        ${spans.map(span => html`
          <i class="doing ${span.activity}" title="${describe(span)}, from ${clock(span.from, true)} to ${clock(span.to, true)}"
              style=${{'--from': place(span.from) + '%', '--width': place(span.to) - place(span.from) + '%'}} />`)}
      </div></td>
      <td>${describe(spans.at(-1))}</td>
    </tr>`;
}

function responseTime({broker, address, responseMs, overdueMs}) {
  const usual = responseMs === undefined ? 'not measured' : duration(Math.max(1, responseMs));
  return html`<li class=${Math.max(responseMs ?? 0, overdueMs) >= SLOW_MS ? 'text-warning' : ''}>
    Broker ${broker} (${readable(address, 60)}): ${usual}${responseMs !== undefined && ' in the last minute'}${overdueMs >= SLOW_MS && `, ${duration(overdueMs)} overdue`}</li>`;
}

/** What each present thread has done in the last minutes, on one time axis, and how long the brokers take. */
export function Activity({app: {threads: all = [], members, brokers = [], time}}) {
  const threads = all.filter(thread => !hasLeft(thread, members));
  if (threads.length === 0) {
    return null;
  }
  const shown = threads.slice(0, MAX_THREADS);
  const now = Math.max(Date.parse(time), ...shown.map(({spans}) => Date.parse(spans.at(-1).to)));
  const start = Math.max(now - PERIOD_MS, Math.min(...shown.map(({spans}) => Date.parse(spans[0].from))));
  const seen = new Set(shown.flatMap(({spans}) => spans.map(({activity}) => activity)));
  return html`
    <div class="section-head">
      <h2>Where the time goes</h2>
      <div class="task-legend" aria-hidden="true">
        ${[...ACTIVITIES].filter(([name]) => seen.has(name)).map(([name, text]) => html`<span><i class="doing ${name}" />${text}</span>`)}
      </div>
    </div>
    <section class="card activity" aria-label="What the threads do">
      <table>
        <thead><tr><th>Thread</th><th>Since ${clock(start)}</th><th>Now</th></tr></thead>
        <tbody>${shown.map(thread => html`<${Thread} ...${thread} start=${start} now=${now} />`)}</tbody>
      </table>
      ${threads.length > shown.length && html`<p class="quiet">${threads.length - shown.length} more threads are not shown.</p>`}
      ${brokers.length > 0 && html`<ul class="soft" aria-label="Response times">${brokers.map(responseTime)}</ul>`}
    </section>`;
}

function Restore({role, instance, thread, stores, progress, remaining, timeLeftMs, stuck, reason}) {
  const left = timeLeftMs === undefined ? amount(remaining) + ' records' : 'about ' + duration(timeLeftMs);
  return html`
    <tr>
      <th scope="row"><${Name} of=${instance} length=${40} />${thread !== undefined && html`${' '}<small
          class="quiet">Thread ${thread}</small>`}</th>
      <td>${listing(stores.map(store => readable(store, 40)))}${' '}
        <small class="quiet">${ROLES[role]}${REASONS[reason] && ': ' + REASONS[reason]}</small></td>
      <td class="number ${stuck ? 'text-warning' : ''}">${percent(progress)}, ${left} left${stuck && ', stuck'}</td>
    </tr>`;
}

/** The stores that threads restore or load, with their progress. */
export function Restores({app: {restores = []}}) {
  return restores.length > 0 && html`
    <div class="section-head"><h2>Restores</h2></div>
    <section class="card activity" aria-label="Restores">
      <table>
        <thead><tr><th>Instance</th><th>Stores</th><th>Progress</th></tr></thead>
        <tbody>${restores.map(restore => html`<${Restore} ...${restore} />`)}</tbody>
      </table>
    </section>`;
}
