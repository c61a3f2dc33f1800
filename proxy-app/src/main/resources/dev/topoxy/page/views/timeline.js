import {html, useState} from '../lib/preact.js';
import {day} from '../lib/format.js';
import {setParams} from '../lib/router.js';
import {Events, typeOf, useTimeline} from '../components/events.js';
import {LagChart} from '../components/lag-chart.js';
import {Main} from '../components/main.js';
import {NotLoaded} from '../components/messages.js';
import {Sentence} from '../components/text.js';

const RANGES = new Map([['1', '1 h'], ['6', '6 h'], ['24', '24 h']]);
const FILTERS = new Map([
  ['problems', {label: 'Problems', types: ['problem']}],
  ['errors', {label: 'Errors', types: ['error']}],
  ['members', {label: 'Members', types: ['joined', 'left', 'timed_out', 'rebalance', 'repeat']}],
  ['versions', {label: 'Versions', types: ['version', 'deployment', 'reset']}],
]);

function Filters({events, current}) {
  const counts = [...FILTERS].map(([name, {label, types}]) => [name, label,
    events.map(typeOf).filter(type => types.includes(type)).length]);
  return html`
    <div class="filters" role="group" aria-label="Kind of events">
      ${[[undefined, 'All', events.length], ...counts.filter(([name, , count]) => count > 0 || name === current)]
        .map(([name, label, count]) => html`
          <button key=${label} type="button" aria-pressed=${String(name === current)} onClick=${() => setParams({show: name})}>
            ${label} <b>${count}</b></button>`)}
    </div>`;
}

function Days({events, now, onPoint}) {
  const days = [...new Set(events.map(({time}) => day(time, now)))];
  return days.map(name => html`
    <div key=${name}>
      <h3>${name}</h3>
      <${Events} events=${events.filter(({time}) => day(time, now) === name)} onPoint=${onPoint} />
    </div>`);
}

/** What has happened to an application, newest first, below the chart of its lag. */
export function Timeline({cluster, app, params}) {
  const hours = RANGES.has(params.hours) ? params.hours : '24';
  const show = FILTERS.has(params.show) ? params.show : undefined;
  const source = useTimeline(cluster, app.application, hours * 60);
  const [pointed, setPointed] = useState();
  const timeline = source.data;
  const events = timeline?.events.filter(event => FILTERS.get(show)?.types.includes(typeOf(event)) ?? true).reverse();
  return html`
    <${Main} class="page chronicle">
      <section class="card panel">
        <header>
          <h2>Records behind</h2>
          <div class="segments" role="group" aria-label="Period">
            ${[...RANGES].map(([value, label]) => html`
              <button key=${value} type="button" aria-pressed=${String(value === hours)}
                  onClick=${() => setParams({hours: value})}>${label}</button>`)}
          </div>
        </header>
        ${timeline === undefined ? html`<div class="lag-chart" />`
          : html`<${LagChart} timeline=${timeline} app=${app} highlighted=${pointed} />`}
      </section>
      ${timeline === undefined ? html`<${NotLoaded} what="timeline" source=${source} />` : html`
        <div class="list-head"><h2>Events</h2><${Filters} events=${timeline.events} current=${show} /></div>
        <section class="card days" aria-label="Events, newest first">
          ${timeline.incomplete !== undefined && html`<p class="remark"><${Sentence} text=${timeline.incomplete} /></p>`}
          ${events.length === 0 && html`<p class="remark">Topoxy knows of no event in this period.</p>`}
          <${Days} events=${events} now=${Date.parse(timeline.to)} onPoint=${setPointed} />
        </section>
        <p class="footnote">
          <code>topoxy explain</code> prints this as text for a ticket.
          ${!timeline.durable && html` The timeline only survives a restart of Topoxy with the <code>file</code> or${' '}
            <code>kafka</code> store.`}
        </p>`}
    </${Main}>`;
}
