import {html} from '../vendor/preact/standalone.module.js';
import {amount, duration, rate} from '../lib/format.js';
import {readable} from '../lib/names.js';
import {href} from '../lib/router.js';
import {Icon} from '../components/icons.js';
import {lazy} from '../components/lazy.js';
import {Main} from '../components/main.js';
import {NotLoaded} from '../components/messages.js';
import {Topology} from './topology.js';

const Members = lazy(async () => (await import('./members.js')).Members);
const Versions = lazy(async () => (await import('./versions.js')).Versions);
const TABS = {topology: ['Topology', Topology], members: ['Members', Members], versions: ['Versions', Versions]};

function Figure({name, value, format = String, tone, children}) {
  return html`
    <div>
      <dt>${name}</dt>
      <dd class=${tone}>
        ${value === undefined ? html`<span class="unknown">not reported</span>` : html`${format(value)}${children}`}
      </dd>
    </div>`;
}

function Figures({app}) {
  const critical = app.problems.some(({kind, severity}) => kind === 'falling_behind' && severity === 'critical');
  const growing = app.lagPerMinute > Math.max(60, app.lag / 50);
  const least = app.partial ? '+' : '';
  const {running, total} = app.tasks ?? {};
  return html`
    <dl class="figures">
      <${Figure} name="In" value=${app.recordsInPerSecond} format=${value => rate(value, true) + least} />
      <${Figure} name="Out" value=${app.recordsOutPerSecond} format=${value => rate(value, true) + least} />
      <${Figure} name="Behind" value=${app.lag} format=${value => amount(value) + least} tone=${critical ? 'text-critical' : undefined}>
        ${growing && html` <${Icon} name="arrowUp" />`}
      </${Figure}>
      <${Figure} name="Oldest record" value=${app.oldestRecordMs} format=${duration} />
      <${Figure} name="Tasks running" value=${running ?? total}>
        ${running !== undefined && running !== total && html` <small>of ${total}</small>`}
      </${Figure}>
      <${Figure} name="Version" value=${app.version?.number}>
        ${app.deployment?.state === 'waiting' && html` <small>${app.deployment.version ?? 'next'} waits</small>`}
      </${Figure}>
    </dl>`;
}

/** One application: its name, key figures and tabs. */
export function Application({cluster, route, live}) {
  const {application} = route;
  const tab = route.tab in TABS ? route.tab : 'topology';
  const View = TABS[tab][1];
  return html`
    <section class="application-head" aria-label="Application">
      <div class="breadcrumb">
        <a href=${href({cluster})}>Applications</a><${Icon} name="chevronRight" />
        <h1 title=${readable(application, 2000)}><bdi>${readable(application)}</bdi></h1>
      </div>
      <nav class="tabs" aria-label="Views of the application">
        ${Object.entries(TABS).map(([name, [label]]) => html`
          <a href=${href({cluster, application, tab: name === 'topology' ? undefined : name})}
              aria-current=${name === tab ? 'page' : undefined}>${label}</a>`)}
      </nav>
      ${live.data !== undefined && html`<${Figures} app=${live.data} />`}
    </section>
    ${live.data === undefined
      ? html`<${Main} class="page"><${NotLoaded} what="application" source=${live} /></${Main}>`
      : html`<${View} cluster=${cluster} app=${live.data} params=${route.params} />`}`;
}
