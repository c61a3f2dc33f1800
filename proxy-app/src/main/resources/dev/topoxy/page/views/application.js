import {html} from '../lib/preact.js';
import {age, amount, rate, timeBehind} from '../lib/format.js';
import {readable} from '../lib/names.js';
import {href} from '../lib/router.js';
import {Estimate} from '../components/amount.js';
import {Icon} from '../components/icons.js';
import {lazy} from '../components/lazy.js';
import {Main} from '../components/main.js';
import {NotLoaded} from '../components/messages.js';
import {Team} from '../components/text.js';
import {Summary} from './summary.js';
import {Topology} from './topology.js';

const TABS = new Map([
  ['summary', {label: 'Summary', View: Summary, needsMonitor: true}],
  ['topology', {label: 'Topology', View: Topology, streamsOnly: true}],
  ['timeline', {label: 'Timeline', View: lazy(async () => (await import('./timeline.js')).Timeline), needsMonitor: true}],
  ['members', {label: 'Members', View: lazy(async () => (await import('./members.js')).Members), needsMonitor: true}],
  ['versions', {label: 'Versions', View: lazy(async () => (await import('./versions.js')).Versions), streamsOnly: true}],
]);

function Figure({name, value, format = String, estimate, tone, children}) {
  return html`
    <div>
      <dt>${name}</dt>
      <dd class=${tone}>
        ${value === undefined ? html`<span class="unknown">unknown</span>` : html`${estimate}${format(value)}${children}`}
      </dd>
    </div>`;
}

function StreamsFigures({app}) {
  const {running, total} = app.tasks ?? {};
  return html`
    <${Figure} name="Tasks running" value=${running ?? total ?? (app.stopped ? 'none' : undefined)}>
      ${running !== undefined && running !== total && html` <small>of ${total}</small>`}
    </${Figure}>
    <${Figure} name="Version" value=${app.version?.number}>
      ${app.deployment?.state === 'waiting' && html` <small>${app.deployment.version ?? 'next'} waits</small>`}
    </${Figure}>`;
}

function Consumers({seen, total}) {
  return html`<${Figure} name="Consumers" value=${seen}>${total > seen && html` <small>of ${total}</small>`}</${Figure}>`;
}

function Figures({app}) {
  const critical = app.status === 'critical' && app.lagOverdue > 0;
  const growing = app.lagPerMinute > Math.max(60, app.lag / 50);
  const least = app.partial ? '+' : '';
  const estimate = (kind, field) => html`<${Estimate} kind=${kind} of=${app} field=${field} />`;
  const isStreams = app.kind === 'streams';
  return html`
    <dl class="figures">
      <${Figure} name="In" value=${app.recordsInPerSecond} format=${value => rate(value, true) + least}
          estimate=${estimate('in', 'recordsInPerSecond')} />
      ${(isStreams || app.recordsOutPerSecond !== undefined) && html`
        <${Figure} name="Out" value=${app.recordsOutPerSecond} format=${value => rate(value, true) + least}
            estimate=${estimate('out', 'recordsOutPerSecond')} />`}
      <${Figure} name="Behind" value=${app.lag} format=${value => amount(value) + least} estimate=${estimate('lag')}
          tone=${critical ? 'text-critical' : undefined}>
        ${growing && html` <${Icon} name="arrowUp" />`}
      </${Figure}>
      <${Figure} name="Time behind" value=${timeBehind(app)} format=${age} estimate=${estimate('lagMs')} />
      ${isStreams ? html`<${StreamsFigures} app=${app} />` : html`<${Consumers} ...${app.instances} />`}
    </dl>`;
}

function hasTab(app, {streamsOnly, needsMonitor}) {
  return !(streamsOnly && app.kind !== 'streams') && !(needsMonitor && app.monitoringOff);
}

/** One application: its name, key figures and tabs. */
export function Application({cluster, route, live}) {
  const {application} = route;
  const tabs = [...TABS].filter(([, each]) => live.data === undefined || hasTab(live.data, each));
  const [tab, {View}] = tabs.find(([name]) => name === route.tab) ?? tabs[0];
  return html`
    <section class="application-head" aria-label="Application">
      <div class="breadcrumb">
        <a href=${href({cluster})}>Applications</a><${Icon} name="chevronRight" />
        <h1 title=${readable(application, 2000)}><bdi>${readable(application)}</bdi></h1>
        <${Team} of=${live.data ?? {}} />
      </div>
      <nav class="tabs" aria-label="Views of the application">
        ${tabs.map(([name, {label}]) => html`
          <a href=${href({cluster, application, tab: name === 'summary' ? undefined : name})}
              aria-current=${name === tab ? 'page' : undefined}>${label}</a>`)}
      </nav>
      ${live.data !== undefined && (live.data.monitoringOff
        ? html`<p class="monitoring-off quiet">Monitoring is off</p>` : html`<${Figures} app=${live.data} />`)}
    </section>
    ${live.data === undefined
      ? html`<${Main} class="page"><${NotLoaded} what="application" source=${live} /></${Main}>`
      : html`<${View} cluster=${cluster} app=${live.data} params=${route.params} />`}`;
}
