import {html, useState} from '../lib/preact.js';
import {moment} from '../lib/format.js';
import {useJson} from '../lib/live.js';
import {encode} from '../lib/names.js';
import {href} from '../lib/router.js';
import {Confirmation, GrowthPlan} from './growth-plan.js';
import {NotLoaded} from './messages.js';
import {Name, Sentence} from './text.js';

const RESULTS = {
  safe: change => `The applications that Topoxy can see are fine with ${change}.`,
  breaks: change => `Applications would break after ${change}.`,
  unknown: change => `Topoxy cannot tell whether ${change} is safe.`,
};

const RESULTS_AFTERWARDS = {
  safe: change => `The applications that Topoxy can see have followed ${change}.`,
  breaks: change => `Applications are broken after ${change}.`,
  unknown: change => `Topoxy cannot tell whether all applications have followed ${change}.`,
};

const SOURCES = {described: 'In its topology', observed: 'Seen in its requests or offsets', guessed: 'Guessed from a name'};

/** Kafka's limit for the number of partitions. */
const MAX_PARTITIONS = 2 ** 31 - 1;

const TONES = {fine: '', unknown: 'warning'};

function words(constant) {
  return constant.replace('_', ' ');
}

function Uses({users: {uses, hasUnknownWriter}, cluster, now}) {
  return html`
    <ul class="topic-uses">
      ${uses.map(({application, role, source, lastSeen}) => html`
        <li>
          <a class="link" href=${href({cluster, application})}><${Name} of=${application} length=${60} /></a>
          <span>${words(role)}</span>
          <small>${SOURCES[source]}${lastSeen === undefined ? '' : ', last seen ' + moment(lastSeen, now)}</small>
        </li>`)}
    </ul>
    ${hasUnknownWriter && html`<p class="reason warning">A producer that Topoxy does not know has written the topic.</p>`}
    ${!hasUnknownWriter && uses.length === 0 && html`<p class="reason">Topoxy can show no user. See what may be missing.</p>`}`;
}

function Change({path, subject}) {
  const [confirmed, setConfirmed] = useState([]);
  const source = useJson(confirmed.length === 0 ? path : `${path}&confirm=${encode(confirmed.join(','))}`);
  const change = source.data?.change;
  if (source.error?.status === 400) {
    return html`<p class="reason warning" role="alert"><${Sentence} text=${source.error.message} /></p>`;
  }
  if (change === undefined) {
    return html`<${NotLoaded} what="answer" source=${source} />`;
  }
  const toggle = item => setConfirmed(confirmed.includes(item) ? confirmed.filter(each => each !== item) : [...confirmed, item]);
  const confirmations = {confirmed, toggle};
  const isMade = change.steps.some(({kind, status}) => kind === 'add_partitions' && status === 'done');
  return html`
    <p class="topic-result" role="status"><b>${(isMade ? RESULTS_AFTERWARDS : RESULTS)[change.result](subject)}</b></p>
    ${change.impacts.map(({application, outcome, reason, conditions}) => html`
      <p class="reason ${TONES[outcome] ?? 'critical'}"><b><${Name} of=${application} length=${60} />: ${words(outcome)}.</b>
        ${' '}<${Sentence} text=${reason} /></p>
      ${conditions.map(({name, statement}) => html`
        <${Confirmation} application=${application} condition=${name} confirmations=${confirmations}>
          Condition <code>${name}</code>: <${Sentence} text=${statement} />
        <//>`)}`)}
    <${GrowthPlan} change=${change} confirmations=${confirmations} />`;
}

/** Who uses a topic, and what more partitions or its deletion would break. It only asks, and changes nothing. */
export function TopicUsers({cluster, topic, now}) {
  const path = `clusters/${encode(cluster)}/topics/${encode(topic)}`;
  const [check, setCheck] = useState();
  const source = useJson(path);

  /** Each check gets a new key, so that it asks again, and never shows the answer to an earlier one. */
  function ask(query, subject) {
    setCheck({key: (check?.key ?? 0) + 1, path: path + query, subject});
    source.retry();
  }

  function checkPartitions(event) {
    event.preventDefault();
    const count = event.target.elements.partitions.valueAsNumber;
    ask('?ifPartitions=' + count, `an increase to ${count} partitions`);
  }

  const users = source.data;
  if (users === undefined) {
    return html`<${NotLoaded} what="answer" source=${source} />`;
  }
  const partitions = users.partitions ?? 1;
  return html`
    <h3>Used by</h3>
    <${Uses} users=${users} cluster=${cluster} now=${now} />
    <h3>What would a change break?</h3>
    <form class="topic-change" onSubmit=${checkPartitions}>
      <label>
        ${users.partitions === undefined ? 'Raise to' : `From ${partitions} to`}${' '}
        <input name="partitions" type="number" min=${partitions} max=${MAX_PARTITIONS} defaultValue=${2 * partitions}
            required />
        ${' '}partitions
      </label>
      <button class="button" type="submit" aria-label="Check the increase">Check</button>
      <span>Delete the topic</span>
      <button class="button" type="button" aria-label="Check the deletion"
          onClick=${() => ask('?ifDeleted=true', 'the deletion')}>Check</button>
    </form>
    ${check !== undefined && html`<${Change} ...${check} />`}
    <h3>What may be missing</h3>
    ${[...users.gaps, ...users.limits].map(text => html`<p class="topic-gap"><${Sentence} text=${text} /></p>`)}`;
}
