import {html} from '../lib/preact.js';
import {age, clock, problemTitle} from '../lib/format.js';
import {placeOf} from '../lib/problems.js';
import {href} from '../lib/router.js';
import {reasonOf} from './descriptions.js';
import {Finding} from './finding.js';
import {Icon, Mark} from './icons.js';
import {Caution, Name, Sentence} from './text.js';

const LINKS = {
  topology: 'Show in the topology', timeline: 'Show the timeline', members: 'Show the members', versions: 'Show the versions',
};

/** The title of a stop already has its age. */
function Since({problem: {kind, since, beganEarlier}, now}) {
  if (beganEarlier) {
    return html`<span class="since number" title="Topoxy did not see it begin">since ${clock(since)} or earlier</span>`;
  }
  return html`<span class="since number">since ${clock(since)}${kind !== 'stopped' && ` · ${age(now - Date.parse(since))}`}</span>`;
}

function ManualLink({problem: {kind}}) {
  return html`<a class="link manual-link" href=${'problems.html#' + encodeURIComponent(kind)}>About this problem</a>`;
}

function Leading({problem, app, cluster, now}) {
  const place = placeOf(problem, app);
  return html`
    <div class="leading ${problem.severity}">
      <${Mark} state=${problem.severity} />
      <div>
        <header>
          <h2><${Sentence} text=${problemTitle(problem, app)} /></h2>
          <${Since} problem=${problem} now=${now} />
        </header>
        <${Finding} key=${problem.kind} of=${problem} />
        <footer>
          <a class="link" href=${href({cluster, application: app.application, ...place})}>
            ${LINKS[place.tab]} <${Icon} name="chevronRight" /></a>
          <${ManualLink} problem=${problem} />
          ${problem.affects !== undefined && html`
            <span>Delays ${problem.affects.map((name, i) => html`${i > 0 && ', '}<a class="link"
                href=${href({cluster, application: name})}><${Name} of=${name} length=${40} /></a>`)}</span>`}
        </footer>
      </div>
    </div>`;
}

function Others({title, problems, app, now}) {
  return problems.length > 0 && html`
    <div class="others">
      <h3>${title}</h3>
      <ul>
        ${problems.map(problem => html`
          <li key=${problem.kind + problem.topic + problem.task}>
            <${Mark} state=${problem.severity} class=${problem.effect ? 'mark' : 'mark ' + problem.severity} />
            <div>
              <p><b><${Sentence} text=${problemTitle({...problem, effect: false}, app)} /></b>${' '}
                <${Since} problem=${problem} now=${now} /></p>
              ${problem.effect ? html`<${Caution} of=${problem} />`
                : html`<${Finding} of=${problem} /><${ManualLink} problem=${problem} />`}
            </div>
          </li>`)}
      </ul>
    </div>`;
}

/** Problems that the configuration declares normal. */
function Ignored({app, now}) {
  return app.ignoredProblems !== undefined && html`
    <div class="others ignored">
      <h3>Ignored</h3>
      <ul>
        ${app.ignoredProblems.map(problem => html`
          <li key=${problem.kind + problem.topic + problem.task}>
            <${Mark} state="info" decorative />
            <div>
              <p><b><${Sentence} text=${problem.title} /></b> <${Since} problem=${problem} now=${now} /></p>
              <p>The configuration declares this normal. <${ManualLink} problem=${problem} /></p>
              <${Caution} of=${problem} />
            </div>
          </li>`)}
      </ul>
    </div>`;
}

function statusText({status, whyUnknown, stopped, lag}) {
  if (status === 'healthy' && stopped) {
    return ['Healthy', 'It is a job that pauses between its runs.'];
  }
  if (status === 'healthy') {
    return ['Healthy', lag === 0 ? 'No records wait.' : 'Records are being processed.'];
  }
  if (stopped) {
    return ['Stopped', 'No instance is running.' + (lag === 0 ? ' No records wait.' : '')];
  }
  return ['The status is unknown', whyUnknown];
}

/** One line about the state of an application. */
function Remark({label, state, title, text}) {
  return html`
    <section class="card diagnosis calm" aria-label=${label}>
      <${Mark} state=${state} decorative /><h2><${Sentence} text=${title} /></h2><p><${Sentence} text=${text} /></p>
    </section>`;
}

function Status({app}) {
  const [title, text] = statusText(app);
  return html`<${Remark} label="Status" state=${app.status} title=${title} text=${text} />`;
}

export function FailedDescription({app: {topologyDescription}}) {
  return topologyDescription?.failed && html`
    <${Remark} label="Topology description" state="warning" title="The topology description has failed"
        text=${reasonOf(topologyDescription)} />`;
}

/** The state of an application: its leading problem with the fix, then the effects, then other problems. */
export function Diagnosis({app, cluster}) {
  const [leading, ...others] = app.problems;
  const now = Date.parse(app.time);
  if (leading === undefined) {
    return html`
      <${Status} app=${app} />
      ${app.ignoredProblems !== undefined && html`
        <section class="card diagnosis" aria-label="Ignored"><${Ignored} app=${app} now=${now} /></section>`}`;
  }
  return html`
    ${app.status === 'unknown' && html`<${Status} app=${app} />`}
    <section class="card diagnosis" aria-label="Needs attention">
      <${Leading} problem=${leading} app=${app} cluster=${cluster} now=${now} />
      <${Others} title="Effects" problems=${others.filter(({effect}) => effect)} app=${app} now=${now} />
      <${Others} title="Also" problems=${others.filter(({effect}) => !effect)} app=${app} now=${now} />
      <${Ignored} app=${app} now=${now} />
    </section>`;
}
