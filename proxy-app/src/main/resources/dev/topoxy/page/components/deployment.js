import {html} from '../lib/preact.js';
import {age, clock, deploymentTitle, listing, moment, plural} from '../lib/format.js';
import {instanceId} from '../lib/members.js';
import {readable} from '../lib/names.js';
import {href} from '../lib/router.js';
import {Mark} from './icons.js';
import {Name, Sentence} from './text.js';

const MAX_INSTANCES = 12;

/**
 * Returns the instances that members belong to, as `{name, tasks}`. Members that use other proxies are unknown, and appear
 * with their ids.
 */
function instancesOf(ids, members) {
  const instances = new Map();
  for (const id of ids) {
    const member = members.find(each => each.member === id) ?? {member: id, instance: id, active: []};
    const {tasks = 0} = instances.get(instanceId(member)) ?? {};
    instances.set(instanceId(member), {name: member.instance, tasks: tasks + member.active.length});
  }
  return [...instances.values()];
}

/** Returns the instances of the running version. Only the broker names those that this proxy does not know. */
function oldInstances({deployment: {oldMembers = [], oldInstances: names = []}, members}) {
  const areKnown = oldMembers.every(id => members.some(each => each.member === id));
  return areKnown ? instancesOf(oldMembers, members) : names.map(name => ({name}));
}

function Steps({app, old, version}) {
  const {newMembers = [], since} = app.deployment;
  const waiting = instancesOf(newMembers, app.members);
  return html`
    <ol class="deployment-steps">
      <li class="done"><b>New version seen</b>
        <p>${clock(since)}${waiting.length > 0 && `, on ${readable(waiting.at(-1).name, 40)}`}</p></li>
      <li class="current" aria-current="step">
        <b>Old instances leave${old.length > 0 && `, ${old.length} to go`}</b>
        <div class="deployment-instances">
          ${old.slice(0, MAX_INSTANCES).map(({name, tasks}) => html`
            <div><b><${Name} of=${name} length=${40} /></b>
              <span>${tasks === undefined ? 'running' : plural(tasks, 'task')}</span></div>`)}
          ${waiting.slice(0, MAX_INSTANCES).map(({name}) => html`
            <div class="new"><b><${Name} of=${name} length=${40} /></b><span>waiting</span></div>`)}
        </div>
      </li>
      <li class="later"><b>Processing pauses</b>
        <p>From the stop of the last old instance until the new ones have their tasks and have restored their stores. A
          killed, static or classic member adds the session timeout.</p></li>
      <li class="later"><b>${version} runs</b><p>From the committed offsets.</p></li>
    </ol>`;
}

/** A link to the comparison with the running version, which is on the same page. The newest version is the default. */
function ComparisonLink({cluster, app: {application, deployment: {version, described}}}) {
  return described && version !== undefined && html`
    <a class="link" href=${href({cluster, application, tab: 'versions'})}
        onClick=${() => document.querySelector('.comparison-head')?.scrollIntoView()}>See what changes</a>`;
}

/** A deployment that waits, usually for old instances, or that has failed. */
export function Deployment({cluster, app}) {
  const {deployment} = app;
  const version = deployment.version === undefined ? 'The new version' : 'Version ' + deployment.version;
  const now = Date.parse(app.time);
  if (deployment.state !== 'waiting') {
    return html`
      <section class="card deployment">
        <header>
          <${Mark} state="critical" />
          <div>
            <h2>${deploymentTitle(deployment)}</h2>
            <p><${Sentence} text=${deployment.rejection ? deployment.rejection.cause + '.' : deployment.reason} />${' '}
              <${ComparisonLink} cluster=${cluster} app=${app} /></p>
          </div>
          <div class="deadline"><b>${moment(deployment.since, now)}</b></div>
        </header>
      </section>`;
  }
  if (deployment.waiting.reason !== 'running_version') {
    return html`
      <section class="card deployment">
        <header>
          <${Mark} state="info" />
          <div>
            <h2>${deploymentTitle(deployment)}</h2>
            <p>${deployment.waiting.text}</p>
          </div>
          <div class="deadline"><b>${moment(deployment.since, now)}</b></div>
        </header>
      </section>`;
  }
  const old = oldInstances(app);
  const names = [...new Set(old.map(({name}) => readable(name, 40)))];
  return html`
    <section class="card deployment">
      <header>
        <${Mark} state="info" />
        <div>
          <h2>${deploymentTitle(deployment)}${names.length > 0 && ' for ' + listing(names)}</h2>
          <p>
            ${deployment.switchesProtocol ? 'A group can change its protocol' : 'A changed topology can start'} only when
            no old instance is left. Until then the new instances have no tasks, and the old ones do all the
            work. With Spring Boot, a stopped instance stays until its session times out, unless it
            had <code>spring.kafka.streams.leave-group-on-close=true</code>. <${ComparisonLink} cluster=${cluster} app=${app} />
          </p>
        </div>
        ${deployment.deadline !== undefined && html`
          <div class="deadline">
            <b>${age(Date.parse(deployment.deadline) - now)} left</b>
            At ${clock(deployment.deadline)} ${version.toLowerCase()} stops with an error
          </div>`}
      </header>
      <${Steps} app=${app} old=${old} version=${version} />
    </section>`;
}
