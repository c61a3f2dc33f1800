import {html, useLayoutEffect, useRef, useState} from '../lib/preact.js';
import {moment} from '../lib/format.js';
import {useJson} from '../lib/live.js';
import {encode} from '../lib/names.js';
import {reveal} from '../lib/place.js';
import {href} from '../lib/router.js';
import {useKept} from '../lib/ticks.js';
import {GrowthPlan} from './growth-plan.js';
import {NotLoaded} from './messages.js';
import {Name, Sentence} from './text.js';

const RESULTS = {
  safe: 'The applications that Topoxy can see are fine with the deletion.',
  breaks: 'Applications would break after the deletion.',
  unknown: 'Topoxy cannot tell whether the deletion is safe.',
};

const SOURCES = {described: 'In its topology', observed: 'Seen in its requests or offsets', guessed: 'Guessed from a name'};

/** Kafka's limit for the number of partitions. */
const MAX_PARTITIONS = 2 ** 31 - 1;

/** The height of the answer to a deletion that a check brings into view. */
const ANSWER_PX = 160;

const TONES = {fine: '', unknown: 'warning'};

function words(constant) {
  return constant.replace('_', ' ');
}

function evidence(role, source) {
  return role === 'table_input' && source === 'guessed' ? 'Guessed, because the table has no changelog' : SOURCES[source];
}

function Uses({users: {uses, hasUnknownWriter}, cluster, now}) {
  return html`
    <ul class="topic-uses">
      ${uses.map(({application, role, source, lastSeen}) => html`
        <li>
          <a class="link" href=${href({cluster, application})}><${Name} of=${application} length=${60} /></a>
          <span>${words(role)}</span>
          <small>${evidence(role, source)}${lastSeen === undefined ? '' : '. Last seen: ' + moment(lastSeen, now)}</small>
        </li>`)}
    </ul>
    ${hasUnknownWriter && html`<p class="reason warning">A producer that Topoxy does not know has written the topic.</p>`}
    ${!hasUnknownWriter && uses.length === 0 && html`<p class="reason">Topoxy can show no user. See what may be missing.</p>`}`;
}

function DeletionAnswer({source}) {
  const change = source.data?.change;
  if (source.error?.status === 400) {
    return html`<p class="reason warning" role="alert"><${Sentence} text=${source.error.message} /></p>`;
  }
  if (change === undefined) {
    return html`<${NotLoaded} what="answer" source=${source} />`;
  }
  return html`
    <p class="topic-result" role="status"><b>${RESULTS[change.result]}</b></p>
    ${change.impacts.map(({application, outcome, reason}) => html`
      <p class="reason ${TONES[outcome] ?? 'critical'}"><b><${Name} of=${application} length=${60} />: ${words(outcome)}.</b>
        ${' '}<${Sentence} text=${reason} /></p>`)}`;
}

function Deletion({path}) {
  const root = useRef();
  const source = useJson(path + '?ifDeleted=true');
  useLayoutEffect(() => reveal(root.current, ANSWER_PX), [source.data === undefined, source.error === undefined]);
  return html`<div ref=${root}><${DeletionAnswer} source=${source} /></div>`;
}

/** The form for a change, and its answer. If the user has checked an increase in this tab, it continues with that. */
function Changes({path, partitions, onCheck}) {
  const [lastCount, keepCount] = useKept('growth-count ' + path);
  const [check, setCheck] = useState({number: 0, count: lastCount >= (partitions ?? 1) ? lastCount : undefined});
  // The field keeps its count when the topic grows.
  const [proposed] = useState(check.count ?? 2 * (partitions ?? 1));

  /** Without a count, it checks the deletion. */
  function ask(count) {
    setCheck({number: check.number + 1, count});
    onCheck();
  }

  function checkPartitions(event) {
    event.preventDefault();
    const count = event.target.elements.partitions.valueAsNumber;
    keepCount(count);
    ask(count);
  }

  return html`
    <form class="topic-change" onSubmit=${checkPartitions}>
      <label>
        ${partitions === undefined ? 'Raise to' : `From ${partitions} to`}${' '}
        <input name="partitions" type="number" min=${partitions ?? 1} max=${MAX_PARTITIONS} defaultValue=${proposed}
            aria-describedby="present-count" required />
        ${' '}partitions
      </label>
      <button class="button" type="submit" aria-label="Check the increase">Check</button>
      <small id="present-count">
        Already added partitions? Enter the present count${partitions === undefined ? '' : `, ${partitions},`} for the remaining steps.
      </small>
      <span>Delete the topic</span>
      <button class="button" type="button" aria-label="Check the deletion" onClick=${() => ask()}>Check</button>
    </form>
    ${check.count !== undefined ? html`<${GrowthPlan} key=${check.count} path=${path} count=${check.count} check=${check.number} />`
      : check.number > 0 && html`<${Deletion} key=${check.number} path=${path} />`}`;
}

/** Who uses a topic, and what more partitions or its deletion would break. It only asks, and changes nothing. */
export function TopicUsers({cluster, topic, now}) {
  const path = `clusters/${encode(cluster)}/topics/${encode(topic)}`;
  const source = useJson(path);
  const users = source.data;
  if (users === undefined) {
    return html`<${NotLoaded} what="answer" source=${source} />`;
  }
  return html`
    ${users.missing && html`<p class="reason warning">The brokers do not have this topic.</p>`}
    <h3>Used by</h3>
    <${Uses} users=${users} cluster=${cluster} now=${now} />
    <h3>What would a change break?</h3>
    <${Changes} key=${path} path=${path} partitions=${users.partitions} onCheck=${source.retry} />
    <h3>What may be missing</h3>
    ${[...users.gaps, ...users.limits].map(text => html`<p class="topic-gap"><${Sentence} text=${text} /></p>`)}`;
}
