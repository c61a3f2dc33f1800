import {html} from '../lib/preact.js';
import {age, rate} from '../lib/format.js';
import {href} from '../lib/router.js';
import {Estimate, Missing, unknownSince} from '../components/amount.js';
import {Diagnosis, FailedDescription} from '../components/diagnosis.js';
import {Discovered} from '../components/discovered.js';
import {Events, useTimeline} from '../components/events.js';
import {Icon} from '../components/icons.js';
import {LagChart} from '../components/lag-chart.js';
import {Main} from '../components/main.js';
import {Risks} from '../components/risks.js';
import {StreamTimes} from '../components/stream-times.js';
import {Name, Sentence} from '../components/text.js';
import {Topics} from '../components/topics.js';

const CHART_MINUTES = 60;
const EVENTS_SHOWN = 5;

function Panel({title, action, children}) {
  return html`<section class="card panel"><header><h2>${title}</h2>${action}</header>${children}</section>`;
}

function CatchUp({app: {caughtUpInMs}}) {
  return caughtUpInMs !== undefined && html`<span class="catch-up quiet">Will have caught up in about ${age(caughtUpInMs)}</span>`;
}

/** Changelogs are internal topics that an application only reads while it restores a store. */
function isRead({kind, partitions, unknownPartitions}) {
  return kind === 'input' || partitions.length > 0 || unknownPartitions !== undefined;
}

function Inputs({app, cluster}) {
  const topics = app.topics.filter(isRead);
  const {lagUnknown} = app;
  return html`
    <${Panel} title="Reads">
      ${lagUnknown !== undefined && html`
        <p class="remark"><b>The lag is ${unknownSince(lagUnknown.since)}.</b> <${Sentence} text=${lagUnknown.reason} /></p>`}
      ${topics.length === 0 ? html`<p class="remark">No topics are known yet. They appear when the application reads.</p>`
        : html`<${Topics} topics=${topics} app=${app} cluster=${cluster} />`}
    </${Panel}>`;
}

/** A topic or store with one number. It leads to its node in the drawing, unless there is none. */
function Item({icon, name, node, app, cluster, children}) {
  const label = html`<${Name} of=${name} />`;
  return html`
    <li>
      <${Icon} name=${icon} />
      ${app.kind !== 'streams' ? html`<span>${label}</span>`
        : html`<a href=${href({cluster, application: app.application, tab: 'topology', params: {node}})}>${label}</a>`}
      <span class="number">${children}</span>
    </li>`;
}

function Outputs({app, cluster}) {
  const topics = app.topics.filter(({kind}) => kind === 'output');
  return topics.length > 0 && html`
    <${Panel} title="Writes">
      <ul class="items">
        ${topics.map(topic => html`
          <${Item} key=${topic.topic} icon="topic" name=${topic.topic} node=${'t:' + topic.topic} app=${app} cluster=${cluster}>
            ${topic.missing ? html`<${Missing} text="missing" />` : topic.outPerSecond === undefined ? html`<${Missing} />`
              : html`<${Estimate} kind="out" of=${topic} field="outPerSecond" />${rate(topic.outPerSecond)}`}
          </${Item}>`)}
      </ul>
    </${Panel}>`;
}

function Stores({app, cluster}) {
  const names = app.storeNames.toSorted();
  return names.length > 0 && html`
    <${Panel} title="Stores">
      <ul class="items">
        ${names.map(name => html`
          <${Item} key=${name} icon="store" name=${name} node=${'s:' + name} app=${app} cluster=${cluster} />`)}
      </ul>
    </${Panel}>`;
}

/** The first view of every application: what is wrong, its lag, its topics and stores, its risks, and the latest events. */
export function Summary({cluster, app}) {
  const {data: timeline, error} = useTimeline(cluster, app.application, CHART_MINUTES);
  const events = timeline?.events.slice(-EVENTS_SHOWN).reverse();
  const hasEstimates = app.topics.some(({estimates}) => estimates?.some(field => field !== 'lagMs'));
  const toTimeline = html`
    <a class="link" href=${href({cluster, application: app.application, tab: 'timeline'})}>Timeline <${Icon} name="chevronRight" /></a>`;
  return html`
    <${Main} class="page glance">
      <${Diagnosis} app=${app} cluster=${cluster} />
      <${FailedDescription} app=${app} />
      <${Discovered} app=${app} />
      <div>
        <${Panel} title="Records behind" action=${html`<${CatchUp} app=${app} />`}>
          ${timeline === undefined ? html`<div class="lag-chart" />` : html`<${LagChart} timeline=${timeline} app=${app} />`}
        </${Panel}>
        <${Inputs} app=${app} cluster=${cluster} />
        <p class="footnote">
          Records count as behind until their offsets are committed. Coloured bands mark problems.${hasEstimates && ' A tilde (~) marks an estimate.'}
        </p>
        ${app.kind === 'streams' && app.members.length > 0 && !app.discovered && app.noMetrics !== undefined && html`
          <p class="footnote no-metrics">No live metrics: <${Sentence} text=${app.noMetrics} /></p>`}
        <${Risks} app=${app} />
      </div>
      <div>
        <${Panel} title="Latest events" action=${toTimeline}>
          ${error !== undefined && html`<p class="remark"><${Sentence} text=${error.message} /></p>`}
          ${events?.length === 0 && html`<p class="remark">Topoxy knows of no event in the last hour.</p>`}
          ${events?.length > 0 && html`<${Events} events=${events} brief />`}
        </${Panel}>
        ${app.learned !== undefined && html`
          <${Panel} title="Learned as normal"><p class="remark"><${Sentence} text=${app.learned.join(' ')} /></p></${Panel}>`}
        <${Outputs} app=${app} cluster=${cluster} />
        <${Stores} app=${app} cluster=${cluster} />
        ${app.streamTimes !== undefined && html`<${Panel} title="Stream time"><${StreamTimes} app=${app} /></${Panel}>`}
      </div>
    </${Main}>`;
}
