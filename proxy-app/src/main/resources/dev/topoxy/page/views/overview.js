import {html, useState} from '../lib/preact.js';
import {age, amount, clock, duration, listing, plural, problemTitle, timeBehind} from '../lib/format.js';
import {readable} from '../lib/names.js';
import {brief} from '../lib/problems.js';
import {href, setParams} from '../lib/router.js';
import {useShortcut} from '../lib/shortcuts.js';
import {Estimate, Missing, unknownSince} from '../components/amount.js';
import {DescriptionState, FailedDescriptions, Obstacles, failureCount} from '../components/descriptions.js';
import {Icon, Mark} from '../components/icons.js';
import {LastDeployment} from '../components/last-deployment.js';
import {Main} from '../components/main.js';
import {NotLoaded} from '../components/messages.js';
import {RejectedClients} from '../components/rejected.js';
import {Sparkline} from '../components/sparkline.js';
import {Caution, Name, Sentence, Team} from '../components/text.js';
import {Unmonitored} from './unmonitored.js';

const OLD_MS = 10_000;
const RECENT_MS = 3_600_000;
const PROBLEMS_SHOWN = 4;
const ROWS_SHOWN = 24;
const FLEET_FROM = 50;

const FILTERS = {critical: 'Critical', warning: 'Warning', restoring: 'Restoring', unknown: 'Unknown'};
const STATUS = {
  critical: 'Critical', warning: 'Warning', restoring: 'Restoring', unknown: 'Unknown',
  healthy: 'Healthy',
};

/** Orders of the table. Applications without a value come last. */
const ORDERS = {
  urgent: {label: 'Most urgent first'},
  risks: {label: 'Most risks first', value: app => app.risks?.length},
  name: {label: 'By name', value: app => app.application, ascending: true},
  lag: {label: 'Most records behind first', value: app => app.lag},
  in: {label: 'Most records in first', value: app => app.recordsInPerSecond},
  out: {label: 'Most records out first', value: app => app.recordsOutPerSecond},
  oldest: {label: 'Longest time behind first', value: app => app.lagMs},
  tasks: {label: 'Most tasks first', value: app => app.tasks?.total},
  instances: {label: 'Most instances first', value: app => app.instances?.total ?? app.instances?.seen},
  deployed: {label: 'Last deployment first', value: app => app.version?.storedAt},
};

function sorted(applications, order) {
  const {value, ascending} = ORDERS[order] ?? ORDERS.urgent;
  if (value === undefined) {
    return applications;
  }
  return applications.slice().sort((one, other) => {
    const [a, b] = [value(one), value(other)];
    if (a === undefined || b === undefined) {
      return Number(a === undefined) - Number(b === undefined);
    }
    return a === b ? 0 : (a < b) === Boolean(ascending) ? -1 : 1;
  });
}

/** Returns for each delayed application the one that delays it. */
function delays(applications) {
  const causes = new Map();
  for (const app of applications) {
    app.problems.flatMap(problem => problem.affects ?? []).forEach(affected => causes.set(affected, app.application));
  }
  return causes;
}

function Trend({app, width, height}) {
  const endingNow = app.lagHistory && [...app.lagHistory, app.lag ?? null];
  // A lag below five seconds of input looks flat.
  return html`<${Sparkline} values=${endingNow} width=${width} height=${height}
      title="The highest lag of each minute in the last hour, and then the current lag"
      atLeast=${Math.max(100, 5 * (app.recordsInPerSecond ?? 0))}
      tone=${isFallingBehind(app) ? app.status : ''} />`;
}

function isFallingBehind(app) {
  return app.problems.some(problem => problem.kind === 'falling_behind') || (app.status === 'critical' && app.lagOverdue > 0);
}

function Problem({cluster, app, alike, now}) {
  const [first, ...others] = app.problems;
  const affected = (first.affects ?? []).map(name => readable(name, 60));
  const summary = first.evidence ?? '';
  const text = affected.length === 0 ? brief(first) : `${summary} Delays ${listing(affected, affected.length > 3 ? 2 : 3)}.`;
  // The first version may have run long before Topoxy saw it.
  const deployed = app.version?.number > 1 && now - Date.parse(app.version.storedAt) < RECENT_MS;
  return html`
    <li class=${app.status}>
      <${Mark} state=${app.status} />
      <a class="application" href=${href({cluster, application: app.application})}><${Name} of=${app.application} /></a>
      <p>
        <b><${Sentence} text=${problemTitle(first, app)} /></b>
        <span><${Sentence} text=${alike.length === 0 ? text : `Also in ${listing(alike)}. ${summary}`} /></span>
        ${app.problems.map(problem => html`<${Caution} of=${problem} />`)}
      </p>
      <div class="also">
        <${Team} of=${app} />
        ${others.slice(0, 2).map(problem => html`<span class="chip ${problem.effect ? '' : problem.severity}">
          <span>${readable(problemTitle(problem, app))}</span></span>`)}
        ${others.length === 0 && deployed && html`
          <span class="chip">Version ${app.version.number} since ${clock(app.version.storedAt)}</span>`}
      </div>
      <${Trend} app=${app} width=${150} height=${38} />
      <span class="since number">${first.since && age(now - Date.parse(first.since)) + (first.beganEarlier ? '+' : '')}</span>
      <${Icon} name="chevronRight" />
    </li>`;
}

/** Returns one entry for the applications that have the same problem with the brokers or with Topoxy. It leads to the first. */
function onceEach(applications, shared) {
  return applications.flatMap(app => {
    const names = shared.find(problem => problem.applications.includes(app.application))?.applications ?? [];
    const [first, ...others] = applications.filter(each => each === app || names.includes(each.application));
    return first === app ? [{app, alike: others.map(({application}) => readable(application, 60))}] : [];
  });
}

function Problems({cluster, applications, shared = [], now}) {
  const [all, setAll] = useState(false);
  const entries = onceEach(applications, shared);
  const shown = all || entries.length === PROBLEMS_SHOWN + 1 ? entries : entries.slice(0, PROBLEMS_SHOWN);
  return html`
    <ol class="card problem-list" aria-label="Needs attention, most urgent first">
      ${shown.map(({app, alike}) => html`<${Problem} key=${app.application} cluster=${cluster} app=${app} alike=${alike} now=${now} />`)}
      ${shown.length < entries.length && html`
        <li class="more" key=""><button class="link" type="button" onClick=${() => setAll(true)}>
          Show ${entries.length - shown.length} more
        </button></li>`}
    </ol>`;
}

/** One cell for each application, so that problems of a large fleet are visible at a glance. */
function Fleet({cluster, applications}) {
  return html`
    <div class="card fleet" role="group" aria-label="All applications by name">
      ${sorted(applications, 'name').map(app => {
        const label = readable(app.application) + ': ' + STATUS[app.status];
        return html`<a key=${app.application} class=${app.status} href=${href({cluster, application: app.application})}
            title=${label} aria-label=${label} tabindex=${app.status === 'healthy' ? -1 : undefined} />`;
      })}
    </div>`;
}

function Column({order, current, children, ...rest}) {
  const pressed = order === current;
  return html`
    <th aria-sort=${pressed ? ORDERS[order].ascending ? 'ascending' : 'descending' : undefined} ...${rest}>
      <button type="button" onClick=${() => setParams({sort: pressed ? undefined : order})}>${children}</button>
    </th>`;
}

function Numbers({app, cause}) {
  if (app.lag === undefined && app.recordsInPerSecond === undefined) {
    const {since, reason = app.noMetrics} = app.lagUnknown ?? {};
    return html`<td class="not-reported" colspan="4" title=${reason}><i>Lag ${unknownSince(since)}.</i>${' '}
      <span><${Sentence} text=${reason} /></span></td>`;
  }
  const value = (kind, field) => app[field] === undefined ? html`<${Missing} />`
    : html`<${Estimate} kind=${kind} of=${app} field=${field} />${amount(app[field])}${app.partial && html`<span
        class="at-least" title="At least: other instances use another proxy">+</span>`}`;
  const delayed = cause !== undefined && app.oldestRecordMs >= OLD_MS && !(app.lagMs >= app.oldestRecordMs);
  return html`
    <td class="number lag ${isFallingBehind(app) ? 'critical' : ''}">${value('lag', 'lag')}</td>
    <td class="number ${delayed || isFallingBehind(app) ? 'old' : ''}">
      ${delayed ? html`<span class="via">via ${readable(cause, 30)}</span> ${duration(app.oldestRecordMs)}`
        : timeBehind(app) === undefined ? html`<${Missing} />` : html`<${Estimate} kind="lagMs" of=${app} />${age(app.lagMs)}`}
    </td>
    <td class="number">${value('in', 'recordsInPerSecond')}</td>
    <td class="number">${value('out', 'recordsOutPerSecond')}</td>`;
}

function Tasks({running, total}) {
  return running === undefined || running === total ? total ?? running : html`<b>${running}</b> of ${total}`;
}

function Instances({seen, total}) {
  return total === undefined || seen === total || seen === 0 ? seen : `${seen} of ${total} seen`;
}

function RiskCount({risks = []}) {
  return risks.length > 0 && html`<span class="chip state ${risks.some(risk => risk.losesData) ? 'warning' : ''}"
      title=${readable(risks[0].title, 300)}>${plural(risks.length, 'risk')}</span>`;
}

/** An application that has stopped without harm is "unknown" only for programs. */
function isInDoubt(app) {
  return app.status === 'unknown' && !app.stopped;
}

function Row({cluster, app, cause, now}) {
  return html`
    <tr>
      <th scope="row">
        <a href=${href({cluster, application: app.application})} title=${app.whyUnknown && readable(app.whyUnknown, 2000)}>
          <${Mark} state=${app.status} />
          <${Name} of=${app.application} />${app.kind === 'consumer' && html`<small>consumer</small>`}${
            app.discovered && html`<small title="Does not connect through Topoxy">discovered</small>`}${
            app.stopped && html`<small>stopped</small>`}<${Team} of=${app} /><${RiskCount} risks=${app.risks} /></a>
        ${isInDoubt(app) && html`<p class="reason excerpt"><${Sentence} text=${app.whyUnknown} /></p>`}
      </th>
      <td class="trend"><${Trend} app=${app} width=${112} height=${24} /></td>
      <${Numbers} app=${app} cause=${cause} />
      <td class="number">${app.tasks ? html`<${Tasks} ...${app.tasks} />` : html`<${Missing}
          text=${app.kind === 'streams' && !app.stopped ? 'unknown' : 'none'} />`}</td>
      <td class="number">${app.instances && html`<${Instances} ...${app.instances} />`}</td>
      <td class="description"><${DescriptionState} of=${app.topologyDescription} /></td>
      <td class="deployed"><${LastDeployment} cluster=${cluster} app=${app} now=${now} /></td>
    </tr>`;
}

function Table({cluster, applications, causes, order, now}) {
  const [most, setMost] = useState(ROWS_SHOWN);
  const shown = sorted(applications, order).slice(0, applications.length <= ROWS_SHOWN + 6 ? undefined : most);
  const rest = applications.length - shown.length;
  return html`
    <div class="card application-table">
      <table>
        <thead>
          <tr>
            <${Column} order="name" current=${order}>Application</${Column}>
            <${Column} order="lag" current=${order} colspan="2">Records behind<span class="trend-heading">, last hour</span></${Column}>
            <${Column} order="oldest" current=${order} class="number">Time behind</${Column}>
            <${Column} order="in" current=${order} class="number">In /s</${Column}>
            <${Column} order="out" current=${order} class="number">Out /s</${Column}>
            <${Column} order="tasks" current=${order} class="number">Tasks</${Column}>
            <${Column} order="instances" current=${order} class="number">Instances</${Column}>
            <th>Description</th>
            <${Column} order="deployed" current=${order}>Last deployment</${Column}>
          </tr>
        </thead>
        <tbody>
          ${shown.map(app => html`
            <${Row} key=${app.application} cluster=${cluster} app=${app} cause=${causes.get(app.application)}
                now=${now} />`)}
        </tbody>
      </table>
      ${rest > 0 && html`
        <button class="show-more" type="button" onClick=${() => setMost(most + 100)}>
          Show ${Math.min(100, rest)} more of ${rest}
        </button>`}
    </div>`;
}

function Incomplete({list, ...props}) {
  return !list.complete && html`
    <p ...${props}>The list is not complete. <${Sentence} text=${list.incomplete ?? 'More applications may appear.'} /></p>`;
}

function Empty({list}) {
  return !list.complete ? html`
    <div class="card message">
      <h2>No applications so far</h2>
      <${Incomplete} list=${list} />
    </div>` : html`
    <div class="card message">
      <h2>No applications yet</h2>
      <p>
        Set <code>bootstrap.servers</code> of a Kafka Streams application to the address of this proxy. The application
        appears here as soon as it joins its group. With <code>--discover</code>, applications appear without any change.
      </p>
      <pre tabindex="0">
        <code>bootstrap.servers=${location.hostname || 'localhost'}:19092</code></pre>
    </div>`;
}

function headline(need, {total, complete, counts: {healthy}, applications, failedDescriptions = 0}) {
  const failures = failedDescriptions > 0 ? [failureCount(failedDescriptions)] : [];
  const inDoubt = applications.filter(isInDoubt).length;
  if (need > 0) {
    return [`${need} of ${total} applications ${need === 1 ? 'needs' : 'need'} attention`, ...failures].join(', and ');
  }
  if (inDoubt > 0) {
    return [`The status of ${plural(inDoubt, 'application')} is unknown`, ...failures].join(', and ');
  }
  if (!complete) {
    return failures[0] ?? 'No problem found so far';
  }
  return failures[0] ?? (total === 1 && healthy === 1 ? 'The application is healthy' : 'No application needs attention');
}

/** All applications of a cluster, problems first. */
export function Overview({cluster, route, live}) {
  useShortcut('n', () => {
    const links = [...document.querySelectorAll('.problem-list .application')];
    links[(links.indexOf(document.activeElement) + 1) % links.length]?.focus();
  });
  const {data} = live;
  if (data?.monitoringOff) {
    return html`<${Unmonitored} cluster=${cluster} data=${data} />`;
  }
  if (data === undefined || data.total === 0) {
    return html`
      <${Main} class="page">
        <h1 class="visually-hidden">Applications</h1>
        ${data === undefined ? html`<${NotLoaded} what="applications" source=${live} />`
          : data.obstacles ? html`<${Obstacles} of=${data.obstacles} />`
          : html`<${Empty} list=${data} />`}
        <${RejectedClients} clients=${data?.rejectedClients} now=${Date.parse(data?.time)} />
      </${Main}>`;
  }
  const {filter, sort = 'urgent'} = route.params;
  const now = Date.parse(data.time);
  const applications = data.applications.filter(app => filter === undefined || app.status === filter);
  const urgent = applications.filter(app => ['critical', 'warning', 'restoring'].includes(app.status) && app.problems.length > 0);
  const {critical = 0, warning = 0, restoring = 0} = data.counts;
  return html`
    <${Main} class="page overview">
      <div class="summary">
        <h1>${headline(critical + warning + restoring, data)}</h1>
        <div class="filters" role="group" aria-label="Filter">
          <button type="button" aria-pressed=${String(filter === undefined)}
              onClick=${() => setParams({filter: undefined})}>
            All <b>${data.total}</b>
          </button>
          ${Object.entries(FILTERS).filter(([status]) => data.counts[status] > 0 || status === filter).map(([status, label]) => html`
            <button key=${status} type="button" aria-pressed=${String(filter === status)}
                onClick=${() => setParams({filter: filter === status ? undefined : status})}>
              <${Mark} state=${status} decorative />${label} <b>${data.counts[status] ?? 0}</b>
            </button>`)}
        </div>
      </div>
      <${Incomplete} list=${data} class="footnote" />
      ${urgent.length > 0 && html`<${Problems} cluster=${cluster} applications=${urgent} shared=${data.sharedProblems} now=${now} />`}
      <${Obstacles} of=${data.obstacles} />
      <${FailedDescriptions} cluster=${cluster} applications=${applications} />
      <div class="list-head">
        <h2>${filter === undefined ? 'All applications' : STATUS[filter]} <span
            class="quiet number">${applications.length}</span></h2>
        <label class="select">
          <span class="visually-hidden">Order</span>
          <select value=${sort}
              onChange=${event => setParams({sort: event.target.value === 'urgent' ? undefined : event.target.value})}>
            ${Object.entries(ORDERS).map(([name, {label}]) => html`<option value=${name}>${label}</option>`)}
          </select>
          <${Icon} name="chevronDown" />
        </label>
      </div>
      ${applications.length >= FLEET_FROM && html`<${Fleet} cluster=${cluster} applications=${applications} />`}
      <${Table} cluster=${cluster} applications=${applications} causes=${delays(data.applications)} order=${sort}
          now=${now} />
      ${data.total > data.applications.length && html`
        <p class="footnote">These are the ${data.applications.length} most urgent of ${data.total} applications. Search finds the others.</p>`}
      <${RejectedClients} clients=${data.rejectedClients} now=${now} />
    </${Main}>`;
}
