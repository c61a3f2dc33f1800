import {html, useEffect, useMemo} from '../lib/preact.js';
import {amount, clock, duration, listing, percent, plural} from '../lib/format.js';
import {useJson} from '../lib/live.js';
import {instanceId} from '../lib/members.js';
import {encode, readable} from '../lib/names.js';
import {LiveNumbers} from '../lib/numbers.js';
import {setParams} from '../lib/router.js';
import {Activity, Restores} from '../components/activity.js';
import {Icon, Mark} from '../components/icons.js';
import {Main} from '../components/main.js';
import {State} from '../components/state.js';
import {Task} from '../components/task.js';
import {Name, Sentence} from '../components/text.js';
import {Timeline} from '../components/timeline.js';

const PERIODS = [10, 30, 60];
const BUSY = 0.95;
const LEGEND = {
  '': 'Active',
  critical: 'Falling behind',
  restoring: 'Restoring',
  stuck: 'Stuck',
  standby: 'Standby',
  warmup: 'Warm-up',
};

/**
 * Returns the instances as `{id, name, threads}`. Each stream thread of an instance is a member. Adds the versions of the
 * members.
 */
function instancesOf({members, version, deployment}) {
  const instances = new Map();
  for (const member of members) {
    const id = instanceId(member);
    const number = member.waitingSince === undefined ? version?.number : deployment?.version;
    const {threads = []} = instances.get(id) ?? {};
    instances.set(id, {id, name: member.instance, threads: [...threads, {...member, version: number}]});
  }
  instances.forEach(({threads}) => threads.sort((a, b) => (a.thread ?? 0) - (b.thread ?? 0)));
  return [...instances.values()];
}

/** Returns a short period if nothing older is known, for example after a start of the proxy. */
function usefulPeriod(history) {
  const first = history?.lag.findIndex(value => value !== null) ?? -1;
  return first >= 0 && (history.lag.length - first) * history.intervalMs < PERIODS[0] * 60_000 ? PERIODS[0] : PERIODS[1];
}

function headline(instances, {kind, partial, instances: {seen, total}}) {
  if (total > seen) {
    const counted = `${seen} of ${total} ${kind === 'consumer' ? 'consumers' : 'instances'} seen`;
    const silent = instances.some(({threads}) => threads.every(({memberState}) => memberState === 'silent'));
    if (silent && seen === 0 && !partial) {
      return total === 1 ? `The only ${kind === 'consumer' ? 'consumer' : 'instance'} is silent.` : `${counted}. All are silent.`;
    }
    return !silent ? `${counted} here. The others use other proxies, or none.`
      : `${counted}. ${total - seen === 1 ? 'The other is' : 'The others are'} silent${partial ? ', or use other proxies' : ''}.`;
  }
  if (kind === 'consumer') {
    return plural(instances.length, 'consumer');
  }
  const working = instances.filter(({threads}) => threads.some(({active}) => active.length > 0)).length;
  return working < instances.length && working > 0
    ? `${working} of ${instances.length} instances ${working === 1 ? 'does' : 'do'} all the work`
    : plural(instances.length, 'instance') + ', ' + plural(instances.flatMap(({threads}) => threads).length, 'thread');
}

function Tasks({cluster, app, ids, kind, states}) {
  const label = {active: 'Active', standby: 'Standby', warmup: 'Warm-up'}[kind];
  const state = id => kind === 'active' ? states.get(id) ?? {text: 'running'} : {tone: kind, text: label.toLowerCase()};
  return html`
    <td class="tasks" data-label=${ids.length > 0 ? label : undefined}>
      ${ids.length > 0 && html`
        <span>${ids.map(id => html`
          <${Task} key=${id} cluster=${cluster} application=${app.application} task=${id} tone=${state(id).tone}
              text=${state(id).text}
              progress=${state(id).progress} />`)}</span>`}
    </td>`;
}

/** A busy thread is no problem in itself, so the bar has the colour of processing at any level. */
function Busy({ratio}) {
  return ratio === undefined ? html`<i class="quiet">not reported</i>` : html`
    <span class="busy number ${ratio >= BUSY ? 'full' : ''}"
        style=${{'--ratio': percent(ratio).replace('\u00a0', '')}}><i />${percent(ratio)}</span>`;
}

function InstanceName({name, threads, children}) {
  const {address, version} = threads[0];
  return html`
    <th class="instance" scope="rowgroup" rowspan=${threads.length}>
      <b><${Name} of=${name} length=${60} />${children}</b>
      ${address !== undefined && !name.includes(address) && html`<small class="number">${readable(address, 60)}</small>`}
      ${version !== undefined && html`<small>Version ${version}</small>`}
    </th>`;
}

function Waiting({name, threads, old}) {
  const names = old.length === 0 ? 'the old instances' : listing(old.map(each => readable(each, 40)));
  const {version, waitingSince} = threads[0];
  return html`
    <tbody class="waiting">
      <tr>
        <${InstanceName} name=${name} threads=${[{...threads[0], version: undefined}]} />
        <td colspan="6">
          <span class="chip info">
            <${Mark} state="info" decorative />
            ${version === undefined ? 'New version' : 'Version ' + version}, waiting since ${clock(waitingSince)}
          </span>
          ${' \u00a0'}Gets tasks when ${names} ${old.length === 1 ? 'has' : 'have'} left.
        </td>
      </tr>
    </tbody>`;
}

function Instance({name, threads, cluster, app, states, selected}) {
  return html`
    <tbody>
      ${threads.map((member, i) => html`
        <tr key=${member.member} class=${member.member === selected ? 'selected' : ''}>
          ${i === 0 && html`<${InstanceName} name=${name} threads=${threads} />`}
          <td class="thread">${member.thread === undefined ? '' : 'Thread ' + member.thread}<${State}
              of=${member.memberState} /></td>
          ${app.noMetrics === undefined && html`
            <td><${Busy} ratio=${member.busy} /></td>
            <td class="number rate">${member.recordsPerSecond !== undefined && amount(member.recordsPerSecond)}</td>`}
          <${Tasks} cluster=${cluster} app=${app} ids=${member.active} kind="active" states=${states} />
          <${Tasks} cluster=${cluster} app=${app} ids=${member.standby ?? []} kind="standby" states=${states} />
          <${Tasks} cluster=${cluster} app=${app} ids=${member.warmup ?? []} kind="warmup" states=${states} />
        </tr>`)}
    </tbody>`;
}

function Threads({instances, cluster, app, selected}) {
  const states = useMemo(() => {
    const tasks = [...new LiveNumbers(app, new Map()).subtopologies.values()].flat();
    return new Map(tasks.map(task => [task.task, task]));
  }, [app]);
  const waits = ({threads}) => threads.every(({waitingSince}) => waitingSince !== undefined);
  const old = [...new Set(instances.filter(each => !waits(each)).map(({name}) => name))];
  return html`
    <section class="card instances" aria-label="Instances, threads and tasks">
      <table>
        <thead><tr><th>Instance</th><td />
          ${app.noMetrics === undefined && html`<th>Busy</th><th class="number">Records/s</th>`}
          <th>Active tasks</th><th>Standby</th><th>Warm-up</th></tr></thead>
        ${instances.map(instance => waits(instance)
          ? html`<${Waiting} key=${instance.id} ...${instance} old=${old} />`
          : html`<${Instance} key=${instance.id} ...${instance} cluster=${cluster} app=${app} states=${states}
              selected=${selected} />`)}
      </table>
    </section>`;
}

/** Returns the partition numbers by topic. */
function byTopic(partitions) {
  const topics = new Map();
  for (const name of partitions) {
    const dash = name.lastIndexOf('-');
    const topic = name.slice(0, dash);
    topics.set(topic, [...topics.get(topic) ?? [], name.slice(dash + 1)]);
  }
  return [...topics];
}

function Partitions({partitions}) {
  if (partitions === undefined || partitions.length === 0) {
    return html`<i class="quiet">${partitions === undefined ? 'not known yet' : 'none'}</i>`;
  }
  return byTopic(partitions).map(([topic, numbers]) => html`
    <div key=${topic}><${Name} of=${topic} length=${60} />${' '}<span class="soft number">${numbers.join(', ')}</span></div>`);
}

function Consumers({instances, selected}) {
  return html`
    <section class="card instances" aria-label="Consumers and partitions">
      <table>
        <thead><tr><th>Consumer</th><th>Partitions</th></tr></thead>
        ${instances.map(({id, name, threads}) => html`
          <tbody key=${id}>
            ${threads.map((member, i) => html`
              <tr key=${member.member} class=${member.member === selected ? 'selected' : ''}>
                ${i === 0 && html`
                  <${InstanceName} name=${name} threads=${threads}><${State} of=${member.memberState} /></${InstanceName}>`}
                <td><${Partitions} partitions=${member.partitions} /></td>
              </tr>`)}
          </tbody>`)}
      </table>
    </section>`;
}

function longest({interruptions, followsUnseenRemoval}, now) {
  if (followsUnseenRemoval) {
    return undefined;
  }
  const times = interruptions.map(({from, to}) => {
    const end = to === undefined ? now : Date.parse(to);
    return {ms: end - Date.parse(from), open: to === undefined};
  });
  return times.reduce((most, each) => each.ms > (most?.ms ?? -1) ? each : most, undefined);
}

/** Counts the rebalances of a period, and claims nothing about the part of it that Topoxy has not observed. */
function rebalanceCount(recent, start, knownSince) {
  const from = knownSince === undefined ? start : Math.max(start, Date.parse(knownSince));
  const count = recent.length === 0 ? 'No rebalances' : plural(recent.length, 'rebalance');
  return recent.some(({time}) => Date.parse(time) < from)
    ? `At least ${count} since ${clock(start)}`
    : `${count} since ${clock(from)}`;
}

function Rebalances({rebalances, now, kind}) {
  const moved = kind === 'consumer' ? 'Partitions paused' : 'Tasks moved';
  return html`
    <div class="card rebalances">
      <table>
        <thead><tr><td /><th>Time</th><th>What happened</th><th>${moved}</th>
          <th>Longest interruption</th></tr></thead>
        <tbody>
          ${rebalances.map(rebalance => {
            const interruption = longest(rebalance, now);
            return html`
              <tr key=${rebalance.number}>
                <td><span class="event-number">${rebalance.number}</span></td>
                <td class="time number">${clock(rebalance.time, true)}</td>
                <td class="what"><${Sentence} text=${rebalance.text} /></td>
                <td class="number" data-label=${moved}>${rebalance.tasksMoved}</td>
                <td class="number ${interruption?.open ? 'text-warning' : ''}" data-label="Longest interruption">
                  ${interruption !== undefined ? duration(interruption.ms) + (interruption.open ? ' so far' : '')
                    : rebalance.followsUnseenRemoval || ['left', 'timed_out'].includes(rebalance.cause) ? 'unknown' : 'none seen'}
                </td>
              </tr>`;
          })}
        </tbody>
      </table>
    </div>`;
}

/** Instances, threads and tasks of an application, and what happened to them. */
export function Members({cluster, app, params}) {
  const path = `clusters/${encode(cluster)}/applications/${encode(app.application)}/history?minutes=60`;
  const history = useJson(app.lagHistory && path);
  const minutes = PERIODS.find(each => String(each) === params.minutes) ?? usefulPeriod(history.data);
  const instances = useMemo(() => instancesOf(app), [app]);
  useEffect(() => {
    document.querySelector('.instances .selected')?.scrollIntoView({block: 'nearest'});
  }, [params.member]);
  const now = Date.parse(app.time);
  const recent = app.rebalances.filter(({time}) => now - Date.parse(time) <= minutes * 60_000);
  const isConsumer = app.kind === 'consumer';
  if (app.members.length === 0) {
    return html`
      <${Main} class="page members">
        <div class="card message"><h2>No members</h2>
          <p>No instance of this application is ${app.discovered || app.threads ? 'in its group' : 'connected through this proxy'}.</p></div>
        <${Restores} app=${app} />
        <${Activity} app=${app} />
        ${app.rebalances.length > 0 && html`<${Rebalances} rebalances=${app.rebalances} now=${now} kind=${app.kind} />`}
      </${Main}>`;
  }
  return html`
    <${Main} class="page members">
      <div class="section-head">
        <h2>${headline(instances, app)}</h2>
        ${!isConsumer && html`
          <div class="task-legend" aria-hidden="true">
            ${Object.entries(LEGEND).map(([tone, text]) => html`<span>
              <i class="task ${tone}" style=${{'--progress': '50%'}} />${text}</span>`)}
          </div>`}
      </div>
      ${isConsumer
        ? html`<${Consumers} instances=${instances} selected=${params.member} />`
        : html`<${Threads} instances=${instances} cluster=${cluster} app=${app} selected=${params.member} />`}
      ${app.nextProbe !== undefined && html`
        <p class="soft">Some standby tasks are warming up. Kafka Streams checks at ${clock(app.nextProbe)} whether they can
          become active.</p>`}
      <${Restores} app=${app} />
      <${Activity} app=${app} />
      <div class="section-head">
        <h2>${app.discovered ? 'Rebalances are unknown until the application connects through Topoxy'
          : rebalanceCount(recent, now - minutes * 60_000, app.rebalancesSince)}</h2>
        <label class="select">
          <span class="visually-hidden">Period</span>
          <select value=${String(minutes)} onChange=${event => setParams({minutes: event.target.value})}>
            ${PERIODS.map(each => html`<option value=${each}>Last ${each} minutes</option>`)}
          </select>
          <${Icon} name="chevronDown" />
        </label>
      </div>
      <${Timeline} app=${app} instances=${instances} history=${history.data} minutes=${minutes} />
      ${recent.length > 0 && html`<${Rebalances} rebalances=${recent} now=${now} kind=${app.kind} />`}
    </${Main}>`;
}
