// Details of the selected topic, store, step or task.

import {html, useState} from '../lib/preact.js';
import {copy} from '../lib/clipboard.js';
import {age, amount, clock, duration, listing, percent, rate, tilde} from '../lib/format.js';
import {find, frames, neighbors} from '../lib/graph.js';
import {useJson} from '../lib/live.js';
import {threadName} from '../lib/members.js';
import {encode, readable} from '../lib/names.js';
import {href, setParams} from '../lib/router.js';
import {endingWith, historyPoints} from '../lib/series.js';
import {Estimate, unknownSince} from './amount.js';
import {Chart} from './chart.js';
import {Icon} from './icons.js';
import {State} from './state.js';
import {Name, Sentence} from './text.js';

const HISTORY_MINUTES = 30;
const KINDS = {input: 'Topic', output: 'Topic', internal: 'Internal topic'};
const STEP_KINDS = {source: 'Source', sink: 'Sink'};

function Panel({title, kind, fullName, children}) {
  return html`
    <aside class="details" aria-label="Details">
      <header aria-live="polite">
        <h2><${Name} of=${title} length=${300} /></h2>
        <button class="icon-button" type="button" aria-label="Close details"
            onClick=${() => setParams({node: undefined})}>
          <${Icon} name="close" />
        </button>
      </header>
      <p class="kind">${kind}</p>
      ${fullName !== undefined && fullName !== title && html`<p class="full-name mono">
        <${Name} of=${fullName} length=${1000} /></p>`}
      ${children}
    </aside>`;
}

function Big({value, text, tone = ''}) {
  return html`<p class="big"><b class=${tone === '' ? '' : 'text-' + tone}>${value}</b><span>${text}</span></p>`;
}

/** Facts with a name. Those without a value are left out. */
function Facts({of}) {
  const known = Object.entries(of).filter(([, value]) => value !== undefined && value.length !== 0);
  return known.length > 0 && html`
    <h3>Details</h3>
    <dl class="facts">
      ${known.map(([name, value]) => html`<dt>${name}</dt>
        <dd>${Array.isArray(value) ? value.map(each => html`<div>${each}</div>`) : value}</dd>`)}
    </dl>`;
}

function CopyName({name}) {
  const [copied, setCopied] = useState(false);
  return html`
    <button class="button" type="button" onClick=${() => copy(name).then(() => setCopied(true))}>
      ${copied ? 'Copied' : 'Copy name'}
    </button>`;
}

function NodeLink({node}) {
  return html`<button class="link" type="button" onClick=${() => setParams({node: node.id})}>
    <${Name} of=${node.label} length=${60} /></button>`;
}

function Problems({problems}) {
  return problems.map(problem => html`
    <p key=${problem.kind} class="reason ${problem.severity}"><b>
      <${Sentence} text=${problem.title} />.</b> <${Sentence} text=${problem.text} /></p>`);
}

function Partitions({partitions, troubled, tone, app, cluster}) {
  const most = Math.max(1, ...partitions.map(partition => partition.lag ?? 0));
  const average = partitions.reduce((sum, {lag = 0}) => sum + lag, 0) / partitions.length;
  return html`
    <h3>Partitions</h3>
    <table class="partitions">
      <thead><tr><th><span class="visually-hidden">Partition</span></th><th class="number">Behind</th><td />
        <th>Instance / thread</th></tr></thead>
      <tbody>
        ${partitions.map(({partition, lag, member, estimates, state, whyUnknown}) => {
          const hot = troubled && lag > 1000 && lag > 2 * average;
          const owner = app.members.find(each => each.member === member);
          return html`
            <tr key=${partition} class=${hot ? 'hot ' + tone : ''}>
              <td>${partition}<${State} of=${state} why=${whyUnknown} severity=${tone} /></td>
              <td class="number">${lag === undefined ? '?' : tilde({estimates}, 'lag') + amount(lag)}</td>
              <td class="bar"><i style=${{width: Math.max(2, (lag ?? 0) / most * 56) + 'px'}} /></td>
              <td>${owner && html`<${Estimate} kind="member" of=${{estimates}} /><a
                  href=${href({cluster, application: app.application, tab: 'members', params: {member}})}>${threadName(owner)}</a>`}</td>
            </tr>`;
        })}
      </tbody>
    </table>`;
}

function LagChart({cluster, app, topic, lag, tone}) {
  const path = `clusters/${encode(cluster)}/applications/${encode(app.application)}/history?minutes=${HISTORY_MINUTES}`;
  const {data} = useJson(app.lagHistory && path);
  const lags = new Map(Object.entries(data?.lagByTopic ?? {})).get(topic);
  if (lags === undefined || lags.every(lag => lag === null)) {
    return html`<div class="chart" />`;
  }
  const recent = historyPoints(data, lags, Date.parse(data.end) - HISTORY_MINUTES * 60_000);
  const all = endingWith(recent, data.intervalMs, app, lag);
  // Without older values, for example after a start of the proxy, the chart starts with the first one.
  const points = all.slice(all.findIndex(({value}) => value !== null));
  const event = app.rebalances.find(({cause}) => cause !== 'assignment');
  const events = event === undefined ? [] : [{
    time: Date.parse(event.time),
    text: `${readable(event.instances?.[0] ?? 'a member', 24)} ${event.cause.replace('_', ' ')}, ${clock(event.time)}`,
  }];
  return html`
    <${Chart} key=${topic} points=${points} intervalMs=${data.intervalMs} tone=${tone}
        events=${events}
        format=${value => amount(value) + ' behind'}
            label=${`Records behind in the last ${HISTORY_MINUTES} minutes`} />`;
}

function isGlobal({kind}) {
  return kind === 'global';
}

function TopicDetails({shape, drawing, notes, app, cluster}) {
  const topic = notes.topics.get(shape.name) ?? {};
  const {reads, writes} = frames(drawing, shape);
  const {readers = [], writers = []} = notes.users.get(shape.name) ?? {};
  const tone = notes.topicTone(shape.name);
  const problems = app.problems.filter(problem => problem.topic === shape.name);
  const slow = app.members.find(({member}) => problems.some(problem => problem.member === member));
  const uses = [
    reads.length > 0 && 'Input of ' + listing(reads.map(({label}) => label)).toLowerCase(),
    writes.length > 0 && 'Output of ' + listing(writes.map(({label}) => label)).toLowerCase()
      + (drawing.edges.some(edge => edge.to === shape.id && edge.inferred) ? ' (inferred)' : ''),
  ];
  const others = names => names.filter(name => name !== app.application)
    .map(name => html`<a class="link" href=${href({cluster, application: name})}><${Name} of=${name} length=${60} />
    </a>`);
  return html`
    <${Panel} title=${shape.label} fullName=${shape.name}
        kind=${[KINDS[shape.role] ?? 'Topic', ...uses].filter(Boolean).join(' · ')}>
      ${topic.missing && html`<p class="reason warning">The brokers do not have this topic.</p>`}
      ${topic.lag !== undefined && html`
        <${Big} value=${amount(topic.lag)} text=${'records behind' + (topic.estimates?.includes('lag') ? ', estimated' : '')}
            tone=${tone} />
        <${LagChart} cluster=${cluster} app=${app} topic=${shape.name} lag=${topic.lag} tone=${tone} />`}
      ${topic.unknownPartitions !== undefined && html`
        <p class="reason">The lag is ${unknownSince(app.lagUnknown?.since)}. <${Sentence} text=${app.lagUnknown?.reason} /></p>`}
      ${topic.lag === undefined && topic.unknownPartitions === undefined && shape.role !== 'output' && html`
        <p class="reason">Lag and flow are not reported. <${Sentence}
            text=${reads.some(isGlobal) ? 'Kafka Streams measures neither for global stores.' : app.noMetrics} /></p>`}
      <${Problems} problems=${problems} />
      ${topic.partitions?.length > 0 && html`<${Partitions} partitions=${topic.partitions} troubled=${problems.length > 0}
          tone=${tone} app=${app} cluster=${cluster} />`}
      <${Facts} of=${{
        Read: topic.inPerSecond === undefined ? undefined : tilde(topic, 'inPerSecond') + rate(topic.inPerSecond),
        Written: topic.outPerSecond === undefined ? undefined : tilde(topic, 'outPerSecond') + rate(topic.outPerSecond),
        'Written by': shape.role !== 'input' ? undefined : others(writers).length === 0 ? 'no other known application' : others(writers),
        'Read by': shape.role === 'internal' ? undefined : others(readers).length > 0 ? others(readers)
          : shape.role === 'output' ? 'no other known application' : undefined,
      }} />
      <div class="actions">
        ${slow && html`
          <a class="button"
              href=${href({cluster, application: app.application, tab: 'members', params: {member: slow.member}})}>
            Show ${slow.thread === undefined ? '' : `thread ${slow.thread} on `}${readable(slow.instance, 20)}
          </a>`}
        <${CopyName} key=${shape.id} name=${shape.name} />
      </div>
      <div class="actions"><a class="button" href=${href({cluster, view: 'lineage', params: {node: 't:' + shape.name}})}>
        What would a change break?</a></div>
    </${Panel}>`;
}

/** Returns the changelog of a store as a link. A store may have none, which its topology description does not show. */
function useChangelog(cluster, app, topic) {
  const {data, error} = useJson(`clusters/${encode(cluster)}/topics/${encode(topic)}`);
  if (data === undefined && error === undefined) {
    return undefined;
  }
  const use = data?.uses.find(({application, role}) => application === app.application && role === 'changelog');
  if (use === undefined) {
    return 'none known';
  }
  const isAssumed = data.partitions === undefined && use.source !== 'observed';
  const doubt = data.missing ? ', which the brokers do not have' : isAssumed && ', if the store has one';
  return html`
    <a class="link" href=${href({cluster, view: 'lineage', params: {node: 't:' + topic}})}><${Name} of=${topic} length=${300} /></a>${
      doubt}`;
}

function StoreDetails({shape, drawing, notes, app, cluster}) {
  const topic = `${app.application}-${shape.name}-changelog`;
  const changelog = useChangelog(cluster, app, topic);
  const restoring = notes.tasks({id: shape.frame}).filter(({state}) => state === 'restoring' || state === 'stuck');
  return html`
    <${Panel} title=${shape.label} fullName=${shape.name} kind="State store">
      <${Problems} problems=${app.problems.filter(problem => problem.topic === topic)} />
      ${restoring.length > 0 && html`
        <p class="reason info">It is restored from its changelog topic by ${listing(restoring.map(({task}) => task))}.</p>`}
      <${Facts} of=${{
        'Used by': neighbors(drawing, shape.id).stores.map(node => html`<${NodeLink} node=${node} />`),
        Changelog: changelog,
      }} />
      <div class="actions"><${CopyName} key=${shape.id} name=${shape.name} /></div>
    </${Panel}>`;
}

function StepDetails({shape, step, drawing, notes}) {
  const numbers = notes.nodes.get(step.id);
  const {from, to, stores} = neighbors(drawing, step.id);
  const links = nodes => nodes.map(node => html`<${NodeLink} node=${node} />`);
  const frame = drawing.frames.find(each => each.id === shape.frame);
  return html`
    <${Panel} title=${step.label} fullName=${step.id}
        kind=${[STEP_KINDS[step.icon] ?? 'Step', frame?.label].filter(Boolean).join(' · ')}>
      ${numbers?.latencyMs !== undefined && html`<${Big} value=${duration(numbers.latencyMs)}
          text="age of its records" />`}
      ${numbers === undefined && notes.measured && html`
        <p class="reason">Kafka Streams measures records where they enter and leave a subtopology, not at steps in between.</p>`}
      <${Facts} of=${{
        From: links(from), To: links(to), Stores: links(stores),
        Records: numbers?.recordsPerSecond === undefined ? undefined : rate(numbers.recordsPerSecond),
        'Oldest record': numbers?.maxLatencyMs === undefined ? undefined : duration(numbers.maxLatencyMs),
      }} />
      <div class="actions"><${CopyName} key=${step.id} name=${step.id} /></div>
    </${Panel}>`;
}

function TaskDetails({task, app, cluster}) {
  const member = app.members.find(each => each.member === task.member);
  const problems = app.problems.filter(problem => problem.task === task.task);
  const restoring = task.state === 'restoring' || task.state === 'stuck';
  return html`
    <${Panel} title=${'Task ' + task.task}
        kind=${`Partition ${task.partition} of subtopology ${task.task.split('_')[0]}`}>
      ${restoring && task.progress !== undefined && html`
        <${Big} value=${percent(task.progress)} text="restored" tone=${task.state === 'stuck' ? 'warning' : 'info'} />`}
      <${Problems} problems=${problems} />
      ${restoring && problems.length === 0 && html`<p
          class="reason info">Until it is done, partition ${task.partition} is not processed.</p>`}
      <${Facts} of=${{
        State: task.text,
        'Records left': task.remaining === undefined ? undefined : amount(task.remaining),
        'Records dropped': task.dropped > 0 ? amount(task.dropped) : undefined,
        'Runs on': member && html`
          <a class="link"
              href=${href({cluster, application: app.application, tab: 'members', params: {member: member.member}})}>${threadName(member)}</a>`,
        'Last heartbeat': member?.lastSeen && age(Date.parse(app.time) - Date.parse(member.lastSeen)) + ' ago',
      }} />
    </${Panel}>`;
}

/**
 * Returns a topic that the drawing does not contain: one of a pattern, or of an application whose topology is unknown or
 * too large.
 */
function findUndrawn(notes, id) {
  const topic = id.startsWith('t:') ? notes.topics.get(id.slice(2)) : undefined;
  return topic && {shape: {id, kind: 'topic', name: topic.topic, label: topic.topic, role: topic.kind}};
}

/** Shows the node with an id, or nothing if it is unknown. */
export function Details({id, drawing, notes, app, cluster}) {
  if (id.startsWith('task:')) {
    const task = [...notes.subtopologies.values()].flat().find(each => 'task:' + each.task === id);
    return task && html`<${TaskDetails} task=${task} app=${app} cluster=${cluster} />`;
  }
  const found = find(drawing, id) ?? findUndrawn(notes, id);
  if (found === undefined) {
    return null;
  }
  const View = found.step !== undefined ? StepDetails : found.shape.kind === 'topic' ? TopicDetails : StoreDetails;
  return html`<${View} ...${found} drawing=${drawing} notes=${notes} app=${app} cluster=${cluster} />`;
}
