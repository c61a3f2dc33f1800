// The way to more partitions, as `topoxy topic --partitions` prints it: the verdict, and then the next step of each team.

import {html, useLayoutEffect, useRef, useState} from '../lib/preact.js';
import {clock, listing, plural} from '../lib/format.js';
import {useAnswer} from '../lib/live.js';
import {encode, readable} from '../lib/names.js';
import {reveal, useSteadyFocus} from '../lib/place.js';
import {useKept, useLapse, useTicks} from '../lib/ticks.js';
import {Command} from './command.js';
import {Name, Sentence} from './text.js';

const STATUSES = {
  done: {label: 'Done', tone: 'good'},
  failed: {label: 'Failed', tone: 'critical'},
};

const DUE = {label: 'Next', tone: 'info'};
const LATER = {label: 'Later', tone: ''};

const MOVES = {
  tables: 'tables',
  windows_and_joins: 'windows and joins',
  counts_and_sums: 'counts and sums',
};

/** The conditions that remove steps. Only the first two can also remove an obstacle. */
const WAIVERS = ['fixed_partitions', 'no_idling', 'late_records', 'any_order'];

/** The height of the verdict and its explanation, which a check brings into view. */
const VERDICT_PX = 160;

const isAddition = ({name}) => name === 'add_partitions';
const isComplete = ({stage, result}) => stage === 'after' && result === 'safe';
const keyOf = ({application, name}) => JSON.stringify([application, name]);
const teamName = application => application === undefined ? 'the topic’s owner' : readable(application, 60);

/** Returns the steps that are open and count now. Before the change, those that follow it do not. */
function openSteps({stage, steps}) {
  const last = stage === 'before' ? steps.find(isAddition)?.number : undefined;
  return steps.filter(step => step.status !== 'done' && step.number <= (last ?? Infinity));
}

function verdictOf({partitions, gaps, change: {stage, obstacles, result}}, count) {
  if (stage === undefined) {
    return {title: 'Topoxy cannot tell', tone: 'warning', text: 'The proxy that answered is too old to give a true answer.'};
  }
  if (partitions === undefined) {
    return {title: 'Topoxy cannot tell', tone: 'warning', text: ['It does not know the topic’s partitions.', ...gaps].join(' ')};
  }
  const has = `The topic has ${plural(partitions, 'partition')}.`;
  if (obstacles.length > 0) {
    return {title: 'No way in place', tone: 'critical', text: `${has} Do not raise it to ${count}. Move to a new topic instead.`};
  }
  const verdicts = stage === 'before' ? {
    safe: ['Add the partitions now', 'good', `All applications that Topoxy can see are ready for ${count}.`],
    breaks: ['Do not add partitions yet', 'warning', `Raising it to ${count} now would break applications.`],
    unknown: ['Do not add partitions yet', 'warning', `Topoxy cannot tell yet whether ${count} are safe.`],
  } : {
    safe: ['No step is open', 'good', 'All applications that Topoxy can see are fine with that count.'],
    breaks: ['Applications are broken', 'critical', 'Some applications do not work correctly with that count.'],
    unknown: ['Steps are open', 'warning', 'Topoxy cannot tell yet whether all applications are fine with that count.'],
  };
  const [title, tone, text] = verdicts[result];
  return {title, tone, text: `${has} ${text}`};
}

/** Returns what stands in place of the verdict while the page has no present answer. */
function substituteOf({error, overdue}, hasEarlier) {
  if (error !== undefined) {
    return {title: 'No answer', tone: 'warning', text: error.message};
  }
  return overdue ? {title: 'No answer', tone: 'warning', text: 'The proxy has not responded in time.'}
    : {title: hasEarlier ? 'Checking again…' : 'Checking…', tone: ''};
}

function Tick({item, ticks, children}) {
  return html`
    <label class="confirmation">
      <input type="checkbox" value=${item} checked=${ticks.has(item)} onChange=${() => ticks.toggle(item)} />
      <span>${children}</span>
    </label>`;
}

/** Returns what a step's checkbox confirms, if it has one. Nobody can tick a step before its turn. */
function tickOf(step, ticks, used) {
  const {isDue, status, confirmation} = step;
  if (confirmation === undefined) {
    // Topoxy has just seen that the step is done. Its checkbox may have the focus.
    return status === 'done' ? used.get(keyOf(step)) : undefined;
  }
  return isDue || ticks.has(confirmation) || used.get(keyOf(step)) === confirmation ? confirmation : undefined;
}

function Step({step, answer: {partitions, change}, ticks, used}) {
  const {number, title, status, isDue, text, code, command} = step;
  if (isAddition(step) && change.stage === 'before' && !isDue && used.has(keyOf(step))) {
    // Its tick says that the partitions were added while that was safe.
    used.set(keyOf(step), undefined);
  }
  const item = tickOf(step, ticks, used);
  const onUse = () => used.set(keyOf(step), item);
  const {label, tone} = STATUSES[status] ?? (isDue ? DUE : LATER);
  const isAwaited = isAddition(step) && change.stage === 'before' && ticks.has(item);
  return html`
    <li class="${isDue ? 'is-due' : ''} ${isAddition(step) ? 'is-addition' : ''}" tabindex="-1"
        onFocusIn=${onUse} onInput=${onUse}>
      <h5><span>${number}. <${Sentence} text=${title} /></span> <span class="chip ${tone}">${label}</span></h5>
      <p><${Sentence} text=${text} /></p>
      ${code.length > 0 && html`<pre tabindex="0">${code.map(line => readable(line, 2000)).join('\n')}</pre>`}
      ${command !== undefined && html`<${Command} text=${command} />`}
      ${item !== undefined && html`
        <${Tick} item=${item} ticks=${ticks}>${isAddition(step) ? 'I have added them' : 'I confirm this'}<//>`}
      ${isAwaited && html`<p class="topic-gap">Topoxy still sees ${plural(partitions, 'partition')}.</p>`}
    </li>`;
}

/** Says what a team waits for, if it has open steps, but can take none now. */
function waitOf(application, open) {
  const own = open.filter(step => step.application === application);
  if (own.length === 0 || own.some(({isDue}) => isDue)) {
    return undefined;
  }
  const [{number, title}] = own;
  const others = new Set(open.filter(step => step.isDue).map(step => teamName(step.application)));
  return `Step ${number}, “${title}”, ${others.size === 0 ? 'is not done yet' : 'waits for ' + listing([...others])}.`;
}

/**
 * The teams that have something to do, with their steps.
 *
 * @param used the steps that the user has worked with, as a map from a step's key to what its checkbox confirmed. They stay
 *     when they are done, so that nothing moves away.
 */
function Teams({answer, showsAll, used, ticks}) {
  const {change, uses} = answer;
  const open = openSteps(change);
  const users = new Set(uses.map(({application}) => application));
  const teams = new Map(change.impacts.map(({application, outcome, reason}) => {
    // Otherwise, the reason only repeats the step. An application downstream learns from it why it has one.
    const explains = showsAll || isComplete(change) || outcome !== 'fine' && (outcome !== 'unknown' || !users.has(application));
    return [application, {application, reason: explains ? reason : undefined, steps: []}];
  })).set(undefined, {steps: []});
  for (const step of change.steps) {
    // The topic may have been created with all its partitions, so only the user can have added them.
    const isListed = showsAll && !(isAddition(step) && change.stage === 'after');
    if (isListed || step.isDue || used.has(keyOf(step))) {
      teams.get(step.application).steps.push(step);
    }
  }
  const all = [...teams.values()].map(team => ({...team, wait: waitOf(team.application, open)}));
  const hasNews = ({reason, steps, wait}) => reason !== undefined || steps.length > 0 || wait !== undefined;
  const others = all.filter(team => !hasNews(team) && team.application !== undefined).map(team => teamName(team.application));
  return html`
    <div class="growth-teams">
      ${all.filter(hasNews).map(({application, reason, steps, wait}) => html`
        <div class="growth-team" key=${JSON.stringify([application])} tabindex="-1">
          <h4>${application === undefined ? 'The topic’s owner' : html`<${Name} of=${application} length=${60} />`}</h4>
          ${reason !== undefined && html`<p class="growth-reason"><${Sentence} text=${reason} /></p>`}
          ${steps.length > 0 && html`
            <ol class="growth-steps">
              ${steps.map(step => html`<${Step} key=${step.name} ...${{step, answer, ticks, used}} />`)}
            </ol>`}
          ${wait !== undefined && html`<p class="growth-wait">${wait}</p>`}
        </div>`)}
      ${others.length > 0 && html`<p class="growth-wait" key="others">No step is due for ${listing(others, 10)}.</p>`}
    </div>`;
}

/** The conditions that are no step, but remove steps or an obstacle. */
function Waivers({change: {impacts, steps, obstacles}, ticks}) {
  const names = obstacles.length > 0 ? WAIVERS.slice(0, 2) : WAIVERS;
  const ofSteps = new Set(steps.map(({confirmation}) => confirmation));
  const waivers = impacts
    .flatMap(({application, conditions}) => conditions.map(each => ({...each, item: `${application}:${each.name}`})))
    .filter(({name, item}) => names.includes(name) && !ofSteps.has(item));
  // An obstacle opens the list, and it stays open when a waiver removes the obstacle.
  const hadObstacle = useRef(false);
  hadObstacle.current ||= obstacles.length > 0;
  return waivers.length > 0 && html`
    <details class="growth-waivers" open=${hadObstacle.current}>
      <summary>Waivers that remove steps (${waivers.length})</summary>
      <p class="topic-gap">Tick one only if it is true. Topoxy cannot check it.</p>
      ${waivers.map(({statement, item}) => html`
        <${Tick} key=${item} item=${item} ticks=${ticks}>
          <code><${Name} of=${item} length=${300} /></code><small><${Sentence} text=${statement} /></small>
        <//>`)}
    </details>`;
}

/** All ticks, also those that the answer no longer mentions. One that is taken back keeps its place. */
function Given({items, steps, ticks}) {
  return items.length > 0 && html`
    <details class="growth-ticks">
      <summary>Your ticks (${ticks.given.length})</summary>
      ${items.map(item => {
        const step = steps.findLast(({confirmation}) => confirmation === item);
        const at = ticks.given.find(tick => tick.item === item)?.at;
        return html`
          <${Tick} key=${item} item=${item} ticks=${ticks}>
            <code><${Name} of=${item} length=${300} /></code>
            <small>${[step && `${step.number}. ${step.title}`, at && 'ticked at ' + clock(at)].filter(Boolean).join(', ')}</small>
          <//>`;
      })}
    </details>`;
}

function Move({change: {moves = [], obstacles, hasAllRecords}}) {
  const records = hasAllRecords === undefined ? 'Topoxy cannot see whether the topic still has all its records.'
    : hasAllRecords ? 'The topic still has all its records.' : 'The topic no longer has all its records.';
  return moves.length + obstacles.length > 0 && html`
    <div class="growth-move">
      <h4>Move to a new topic</h4>
      <p>
        ${obstacles.length === 0 && 'More partitions give the state no more tasks. If it needs more, move instead. '}
        ${records} See <code>docs/move.md</code>.
      </p>
      <ul>
        ${moves.map(({application, cases}) => html`
          <li>
            <b><${Name} of=${application} length=${60} /></b>:${' '}
            ${cases.map((name, i) => html`
              ${i > 0 && ', '}${MOVES[name] ?? name} (<code>docs/move.md#${name.replaceAll('_', '-')}</code>)`)}
          </li>`)}
      </ul>
    </div>`;
}

/**
 * Asks for the steps to a partition count, with the user's ticks. The last answer stays while the next one is loaded, but
 * without its verdict.
 *
 * @param path of the topic in the API. Like `count`, it must not change.
 * @param check a new value asks again, and brings the answer into view
 */
export function GrowthPlan({path, count, check}) {
  const root = useRef();
  const [round, setRound] = useState(0);
  const [showsAll, setShowsAll] = useKept('growth-all-steps', false);
  const ticks = useTicks(`growth-ticks ${path} ${count}`);
  const confirm = ticks.given.length === 0 ? '' : '&confirm=' + encode(ticks.given.map(({item}) => item).join(','));
  const source = useAnswer(`${path}?ifPartitions=${count}${confirm}`, `${check}.${round}`);
  const restsOnLapsedTicks = useLapse(ticks, source.data);
  const isPresent = source.data !== undefined && !source.overdue && !restsOnLapsedTicks;

  // What stays on the screen until the panel is closed: the last answer, the used steps, and each item that was ticked.
  const {current: visit} = useRef({steps: new Map(), items: new Set()});
  const isRefused = source.error?.permanent || source.error?.status === 404;
  const answer = visit.answer = isRefused ? undefined : source.data ?? visit.answer;
  ticks.given.forEach(({item}) => visit.items.add(item));

  useSteadyFocus(root);
  useLayoutEffect(() => reveal(root.current, VERDICT_PX), [check, answer === undefined]);

  function toggleAll() {
    visit.steps.clear();
    setShowsAll(!showsAll);
  }

  function goToNext() {
    const next = root.current.querySelector('.is-due');
    next.focus({preventScroll: true});
    next.closest('.growth-team').scrollIntoView({block: 'start'});
    next.scrollIntoView({block: 'nearest'});
  }

  // An older proxy sends steps that do harm.
  const steps = answer?.change.stage === undefined ? [] : answer.change.steps;
  const verdict = answer && verdictOf(answer, count);
  const {title, tone, text} = isPresent ? verdict : substituteOf(source, answer !== undefined);
  return html`
    <div class="growth ${isPresent ? '' : 'is-outdated'}" ref=${root} tabindex="-1">
      <div class="growth-verdict ${tone}">
        <div>
          <p class="topic-result" role="status"><b>${title}</b></p>
          ${steps.some(({isDue}) => isDue) && html`<button class="link" type="button" onClick=${goToNext}>Go to the next step</button>`}
        </div>
        <button class="button" type="button" onClick=${() => setRound(round + 1)}>Check again</button>
      </div>
      ${!isPresent && text !== undefined && html`<p class="reason warning" role="alert"><${Sentence} text=${text} /></p>`}
      <div role="status">
        ${ticks.lapsed.map(({item, why}) => html`
          <p class="reason warning growth-lapsed" key=${item}>
            The tick <code><${Name} of=${item} length=${300} /></code> was taken back, because ${why}.
          </p>`)}
      </div>
      ${answer !== undefined && html`
        <div class="growth-answer" aria-busy=${!isPresent}>
          <p class="growth-meaning"><${Sentence} text=${verdict.text} /></p>
          ${answer.change.obstacles.map(each => html`<p class="reason critical"><${Sentence} text=${each} /></p>`)}
          ${steps.length > 0 && html`
            <label class="confirmation growth-all">
              <input type="checkbox" checked=${showsAll} onChange=${toggleAll} /><span>List all steps</span>
            </label>
            <${Teams} answer=${answer} showsAll=${showsAll} used=${visit.steps} ticks=${ticks} />`}
          ${!isComplete(answer.change) && html`<${Move} change=${answer.change} />`}
          <${Waivers} change=${answer.change} ticks=${ticks} />
        </div>`}
      <${Given} items=${[...visit.items]} steps=${steps} ticks=${ticks} />
    </div>`;
}
