import {html, useState} from '../lib/preact.js';
import {age, amount, plural, timeBehind} from '../lib/format.js';
import {threadName} from '../lib/members.js';
import {href} from '../lib/router.js';
import {Estimate, Missing, unknownSince} from './amount.js';
import {Icon} from './icons.js';
import {isUnusual, State, WorstState} from './state.js';
import {Name} from './text.js';

/** Topics start expanded while their partitions fit into this many rows. */
const OPEN_ROWS = 12;
const PARTITIONS_SHOWN = 24;
const MAX_BARS = 32;

/** Lags below this number get a short bar, so that noise looks flat. */
const MIN_SCALE = 1000;

function partitionsOf(topic) {
  return [...topic.partitions, ...topic.unknownPartitions ?? []].sort((a, b) => a.partition - b.partition);
}

function Cell({value, format, wide, children}) {
  return html`<td class="number ${wide ? 'wide-only' : ''}">
    ${value === undefined ? html`<${Missing} />` : html`${children}${format(value)}`}</td>`;
}

const exact = number => number.toLocaleString('en');

function Lag({of, topic, since, children}) {
  return of.lag === undefined ? html`<td class="unknown" colspan="3">${unknownSince(since)}</td>` : html`
    <td class="number lag"><${Estimate} kind="lag" of=${topic} />${exact(of.lag)}</td>
    <td class="bar" aria-hidden="true">${children}</td>
    <${Cell} value=${timeBehind(of)} format=${age}><${Estimate} kind="lagMs" of=${of} /></${Cell}>`;
}

function Owner({partition, app, cluster}) {
  const id = partition.member || app.taskStates.find(({task}) => task === partition.task)?.member;
  const member = app.members.find(each => each.member === id);
  return member === undefined
    ? html`<span class="quiet">${app.partial ? 'elsewhere' : app.members.length === 0 ? 'none' : 'unknown'}</span>`
    : html`<a href=${href({cluster, application: app.application, tab: 'members', params: {member: id}})}>
        <${Estimate} kind="member" of=${partition} /><bdi>${threadName(member)}</bdi></a>`;
}

function Partition({partition, topic, scale, tone, topicTone, app, cluster}) {
  return html`
    <tr class="partition ${tone}">
      <th scope="row">Partition ${partition.partition}<${State} of=${partition.state} why=${partition.whyUnknown}
          severity=${tone || topicTone} /></th>
      <${Lag} of=${partition} topic=${topic} since=${partition.unknownSince}>
        <i style=${{width: 100 * partition.lag / scale + '%'}} />
      </${Lag}>
      <${Cell} value=${partition.inPerSecond} format=${amount} wide />
      <${Cell} value=${partition.committed} format=${exact} wide />
      <${Cell} value=${partition.end} format=${exact} wide />
      <td class="owner"><${Owner} partition=${partition} app=${app} cluster=${cluster} /></td>
    </tr>`;
}

function Topic({topic, startsOpen, scale, app, cluster}) {
  const [toggled, setOpen] = useState();
  const [all, setAll] = useState(false);
  const open = toggled ?? startsOpen;
  const partitions = partitionsOf(topic);
  const problems = app.problems.filter(problem => problem.topic === topic.topic && problem.severity !== 'info');
  const topicTone = problems[0]?.severity ?? '';
  const toneOf = number => problems.find(({partition}) => partition === number)?.severity ?? '';
  const urgent = partitions.toSorted((a, b) => toneOf(b.partition).length - toneOf(a.partition).length
    || isUnusual(b) - isUnusual(a) || (b.lag ?? 0) - (a.lag ?? 0));
  const shown = all ? partitions : partitions.filter(each => urgent.indexOf(each) < PARTITIONS_SHOWN);
  const name = html`<${Name} of=${topic.topic.replace(topic.kind === 'internal' ? app.application + '-' : '', '')} />`;
  return html`
    <tbody>
      <tr class="topic ${topicTone}">
        <th scope="rowgroup">
          ${partitions.length === 0 ? html`<span>${name}</span>` : html`
            <button type="button" aria-expanded=${String(open)} onClick=${() => setOpen(!open)}>
              <${Icon} name=${open ? 'chevronDown' : 'chevronRight'} />${name}
              ${!open && html`<${WorstState} partitions=${partitions} severity=${topicTone} />`}</button>`}
        </th>
        <${Lag} of=${topic} topic=${topic} since=${topic.unknownPartitions?.find(each => each.unknownSince)?.unknownSince}>
          ${!open && html`<span class="bars">${partitions.slice(0, MAX_BARS).map(({lag}) => html`
            <i style=${{height: 100 * lag / scale + '%'}} />`)}</span>`}
        </${Lag}>
        <${Cell} value=${topic.inPerSecond} format=${amount} wide><${Estimate} kind="in" of=${topic} field="inPerSecond" /></${Cell}>
        <td class="wide-only" colspan="2" />
        <td class="owner quiet">
          ${[topic.missing ? 'missing' : partitions.length > 0 && plural(partitions.length, 'partition'),
            topic.kind === 'internal' && 'internal'].filter(Boolean).join(', ')}
        </td>
      </tr>
      ${open && shown.map(partition => html`
        <${Partition} key=${partition.partition} partition=${partition} topic=${topic} scale=${scale}
            tone=${toneOf(partition.partition)} topicTone=${topicTone} app=${app} cluster=${cluster} />`)}
      ${open && shown.length < partitions.length && html`
        <tr class="partition"><td colspan="8"><button class="link" type="button" onClick=${() => setAll(true)}>
          Show ${partitions.length - shown.length} more</button></td></tr>`}
    </tbody>`;
}

/** The topics that an application reads, with the lag and the owner of each partition. Those with a problem come first. */
export function Topics({topics, app, cluster}) {
  const rank = topic => app.problems.some(problem => problem.topic === topic.topic) ? 0
    : partitionsOf(topic).length === 0 ? 3 : topic.kind === 'input' ? 1 : 2;
  const scale = topics.flatMap(topic => topic.partitions).reduce((most, {lag}) => Math.max(most, lag), MIN_SCALE);
  let rows = 0;
  return html`
    <table class="topics">
      <thead>
        <tr>
          <th>Topic</th><th class="number">Behind</th><td class="bar" />
          <th class="number" title="How long the oldest record has waited">Time</th>
          <th class="number wide-only">Read /s</th><th class="number wide-only">Committed</th>
          <th class="number wide-only">End</th><th class="owner">Owner</th>
        </tr>
      </thead>
      ${topics.toSorted((a, b) => rank(a) - rank(b)).map((topic, i) => {
        rows += partitionsOf(topic).length;
        return html`<${Topic} key=${topic.topic} topic=${topic} startsOpen=${i === 0 || rank(topic) === 0 || rows <= OPEN_ROWS}
            scale=${scale} app=${app} cluster=${cluster} />`;
      })}
    </table>`;
}
