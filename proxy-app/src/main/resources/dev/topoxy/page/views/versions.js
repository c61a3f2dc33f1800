import {html, useMemo, useState} from '../lib/preact.js';
import {getText} from '../lib/api.js';
import {copy} from '../lib/clipboard.js';
import {moment} from '../lib/format.js';
import {useJson} from '../lib/live.js';
import {encode} from '../lib/names.js';
import {ChangeNotes} from '../lib/numbers.js';
import {href, setParams} from '../lib/router.js';
import {isPushed} from '../lib/versions.js';
import {Consequences, NO_CHANGES, Rejection} from '../components/consequences.js';
import {Deployment} from '../components/deployment.js';
import {Drawing} from '../components/drawing/drawing.js';
import {Icon} from '../components/icons.js';
import {Main} from '../components/main.js';
import {Loading, NotLoaded} from '../components/messages.js';
import {PublishButton, WithdrawButton} from '../components/publish.js';
import {Stage} from '../components/stage.js';
import {Name, Sentence} from '../components/text.js';

const SUMMARIES = 12;
const DRAWING_WIDTH = 620;
const BUTTONS_HEIGHT = 110;
const STATES = {running: '', waiting: 'info', rejected: 'critical', published: 'info'};
const SAME_TOPICS = {severity: 'good', title: 'No topics have changed'};

/**
 * Returns the path of a comparison. The same two versions can have several deployments, each with its own consequences.
 * Rejected and published versions in the history have no number.
 */
function diffPath(group, from, to) {
  return to.deployed?.from === from.number
    ? `${group}/diff?deployment=${to.deployed.time}`
    : `${group}/diff?from=${from.number}&to=${to.number ?? to.digest}`;
}

/**
 * Returns the time that stands for an entry in an address. A version that is not stored yet is the newest one, the
 * default.
 */
function addressOf({planned, deployed, storedAt, firstStoredAt}) {
  return planned === undefined ? deployed?.time ?? firstStoredAt ?? storedAt : undefined;
}

function isSameVersion(stored, entry) {
  return entry?.deployed?.to === stored.number;
}

function titleOf({number, state, deployed}) {
  if (deployed?.kind === 'rollback') {
    return `What the rollback to version ${number} changes`;
  }
  return `What ${number === undefined ? `the ${state} version` : 'version ' + number} changes`;
}

function Summary({group, from, to}) {
  const {data} = useJson(diffPath(group, from, to));
  const text = data?.rejection?.cause ?? data?.consequenceDetails[0]?.title
    ?? (data?.partial ? SAME_TOPICS.title : NO_CHANGES.title);
  return html`<p>${data !== undefined && html`<${Sentence} text=${text} />`}</p>`;
}

/**
 * Returns the version of a deployment that waits or has failed, in the form of a stored one, or undefined. It is stored
 * when it runs.
 */
function plannedVersion({deployment}) {
  return deployment && {
    number: deployment.version,
    storedAt: deployment.since,
    digest: deployment.digest,
    state: deployment.state === 'waiting' ? 'waiting' : 'rejected',
    reason: deployment.state === 'refused' ? deployment.reason : undefined,
    planned: deployment,
  };
}

/** Returns an entry for each deployment, newest first: its version, with the time and the predecessor that it had then. */
function deployedVersions(stored, deployments = []) {
  return deployments.map(deployed => {
    const version = stored.find(({number}) => number === deployed.to);
    const isLatest = deployed.time === version.storedAt;
    return {...version, deployed, isLatest, storedAt: deployed.time, previous: deployed.from ?? (isLatest ? version.previous : undefined)};
  });
}

/**
 * Returns all entries of the history, newest first. A rejected version is above the deployment that was running, unless it
 * is still the planned one. Published versions that have not run yet are at the top.
 */
function entries(planned, deployed, {rejected: rejections = [], published = []} = {}) {
  const rejected = rejections.map(({version, reason, running}) => ({...version, state: 'rejected', reason, running}))
    .filter(({digest}) => planned?.reason === undefined || digest !== planned.digest);
  const during = ({running, storedAt}) => {
    const runs = deployed.filter(({number}) => number === running);
    return runs.find(run => Date.parse(run.storedAt) <= Date.parse(storedAt)) ?? runs.at(-1);
  };
  const rejectedBy = run => rejected.filter(version => during(version) === run);
  return [
    ...planned === undefined ? [] : [planned],
    ...published.map(version => ({...version, state: 'published'})),
    ...deployed.flatMap(version => [...rejectedBy(version), version]),
    ...rejectedBy(undefined),
  ];
}

/** One line about a version that has not run. */
function PlannedSummary({version: {state, principal, planned, reason}}) {
  if (state === 'published') {
    return html`<p>By <${Name} of=${principal} length=${40} />, not running yet</p>`;
  }
  const text = reason !== undefined ? planned?.rejection?.cause ?? reason
    : planned.allowed === undefined ? 'Not compared yet' : (planned.consequences[0] ?? NO_CHANGES).title;
  return html`<p class="excerpt"><${Sentence} text=${text} /></p>`;
}

/** One line about where a deployment came from, unless that is simply the version before it. */
function Arrival({deployed: {from, to, kind}, canCompare}) {
  const source = from === undefined ? '' : ` from version ${from}`;
  const text = {rollback: 'Rollback' + source, again: 'Deployed again' + source}[kind]
    ?? (from === undefined ? !canCompare && 'First seen' : (!canCompare || from !== to - 1) && 'Deployed' + source);
  return text && html`<p>${text}</p>`;
}

function History({versions, group, app, selected}) {
  const now = Date.parse(app.time);
  return html`
    <ol class="history">
      ${versions.map((version, i) => {
        const state = version.state ?? (version.isLatest && version.number === app.version?.number ? 'running' : '');
        const previous = versions.find(each => each.state === undefined && each.number === version.previous);
        return html`
          <li key=${[state, version.number, version.storedAt].join()} class=${state}>
            <button type="button" aria-current=${version === selected ? 'true' : undefined}
                onClick=${() => setParams({version: addressOf(version), from: undefined})}>
              <span class="version">${version.number ?? (state === 'waiting' ? '?' : html`<${Icon} name="close" />`)}</span>
              <span class="when">${moment(version.storedAt, now)}${state !== '' && html` <span
                  class="chip ${STATES[state]}">${state}</span>`}</span>
              ${version.state !== undefined ? html`<${PlannedSummary} version=${version} />` : html`
                <${Arrival} deployed=${version.deployed} canCompare=${previous !== undefined} />
                ${previous !== undefined && i < SUMMARIES && html`<${Summary} group=${group} from=${previous} to=${version} />`}`}
            </button>
          </li>`;
      })}
    </ol>`;
}

function CopyText({load}) {
  const [copied, setCopied] = useState(false);
  return html`
    <button class="button" type="button" onClick=${async () => {
      await copy(await load());
      setCopied(true);
    }}><${Icon} name="copy" /> ${copied ? 'Copied' : 'Copy as text'}</button>`;
}

function ChangeDrawing({group, from, to, app, consequences, incomplete}) {
  const source = useJson(diffPath(group + '/drawing', from, to), to.digest);
  // Without the consequences, a store that loses its state would look harmless.
  const drawing = consequences && source.data;
  const notes = useMemo(
    () => drawing && new ChangeNotes(app, drawing, consequences, incomplete),
    [app, drawing, consequences, incomplete],
  );
  // A version that has just been deployed is neither waiting nor stored for a moment.
  const switching = to.state === 'waiting' && source.error?.status === 404;
  const height = drawing && drawing.height * Math.min(1, DRAWING_WIDTH / drawing.width) + BUTTONS_HEIGHT;
  return html`
    <figure aria-label="Changes in the topology. The list beside it describes them in words."
        style=${{'--height': height && height + 'px'}}>
      ${drawing === undefined ? html`<${NotLoaded} what="drawing" source=${switching ? {} : source} />` : html`
        <${Stage} drawing=${drawing} notes=${notes} label="Changes in the topology" small>
          <${Drawing} drawing=${drawing} notes=${notes} />
        </${Stage}>`}
    </figure>`;
}

function Decision({version: {planned, reason}}) {
  return planned?.allowed === true && reason === undefined && html`<span class="chip">Allowed by your settings</span>`;
}

/** A version that has not run and cannot be drawn. */
function PlannedComparison({version}) {
  const {allowed, consequences, rejection} = version.planned;
  return html`
    <div class="comparison-head">
      <h2>${titleOf(version)}</h2>
      <${Decision} version=${version} />
    </div>
    <div class="card">
      ${version.reason !== undefined ? html`<${Rejection} reason=${version.reason} rejection=${rejection} list=${consequences} />`
        : allowed === undefined ? html`<${Loading} what="changes" />` : html`<${Consequences} list=${consequences} />`}
    </div>
    ${allowed !== undefined && html`
      <p class="footnote">A drawing needs the descriptions of both versions.</p>`}`;
}

function Comparison({group, versions, from, to, app}) {
  const path = diffPath(group, from, to);
  const againstRunning = from.number === (to.planned === undefined ? to.running ?? from.number : app.version?.number);
  // Before a deployment, the proxy also compares the settings of internal topics.
  const checked = againstRunning && to.planned?.allowed !== undefined ? to.planned : undefined;
  const source = useJson(checked === undefined ? path : undefined, to.digest);
  const consequences = checked?.consequences ?? source.data?.consequenceDetails;
  const reason = againstRunning ? to.reason : undefined;
  // Stored descriptions lack these settings, so they may not explain the reason.
  const rejection = [(checked ?? source.data)?.rejection].find(each => each !== undefined && reason?.includes(each.cause));
  const loadText = async () => [
    ...reason === undefined ? [] : [reason],
    ...checked?.consequences.length > 0
      ? checked.consequences.map(({title, text}) => `${title}. ${text}`)
      : [await getText(path.replace('/diff?', '/diff.txt?'))],
  ].join('\n');
  return html`
    <div class="comparison-head">
      <h2>${titleOf(to)}</h2>
      <label class="cluster">
        compared with
        <select value=${addressOf(from)}
            onChange=${event => setParams({version: addressOf(to), from: event.target.value})}>
          ${versions.filter(version => !isSameVersion(version, to)).map(version => html`<option
              value=${addressOf(version)}>version ${version.number}</option>`)}
        </select>
        <${Icon} name="chevronDown" />
      </label>
      <${Decision} version=${to} />
      <${CopyText} key=${path} load=${loadText} />
    </div>
    <div class="card comparison">
      ${consequences === undefined ? html`<${NotLoaded} what="changes" source=${source} />`
        : reason === undefined
          ? html`<${Consequences} list=${consequences.length === 0 && source.data?.partial ? [SAME_TOPICS] : consequences} />`
          : html`<${Rejection} key=${path} reason=${reason} rejection=${rejection} list=${consequences} />`}
      <${ChangeDrawing} key=${path} group=${group} from=${from} to=${to} app=${app} consequences=${consequences}
          incomplete=${to.state === 'rejected' && checked === undefined} />
    </div>
    ${source.data?.partial && html`
      <p class="footnote">Only topics are compared, because no description was published for one of these versions.</p>`}`;
}

/** What no comparison of this application's versions can show. */
function NotCompared({group, app}) {
  // Older clients may run beside those that have sent the description.
  const {data} = useJson(isPushed(app) ? group : undefined);
  return html`
    <p class="footnote">Not compared: code, such as serdes, key selectors and aggregators, and what a named operator does.
      ${(!isPushed(app) || data?.partialTopology !== undefined) && html` Clients of this application have joined without a
        description. When they are deployed, only their topics can be compared.`}</p>`;
}

/** Stored versions of a topology, a deployment in progress, and what a version changes. */
export function Versions({cluster, app, params}) {
  const group = `clusters/${encode(cluster)}/groups/${encode(app.application)}`;
  const planned = plannedVersion(app);
  const revision = [app.version?.storedAt, app.version?.origin, planned?.state, planned?.digest].join();
  const source = useJson(group + '/history', revision);
  const publish = !isPushed(app)
    && html`<${PublishButton} group=${group} application=${app.application} onPublished=${source.retry} />`;
  const missing = source.error?.status === 404;
  const stored = missing ? [] : source.data?.versions;
  const deployed = stored && deployedVersions(stored, missing ? [] : source.data.deployments);
  const all = stored && entries(planned, deployed, source.data);
  const addressed = source.data?.rejected.find(({version}) => version.storedAt === params.version)?.version;
  const to = params.version === undefined ? planned ?? deployed?.[0] ?? all?.[0]
    : all?.find(version => addressOf(version) === params.version) ?? (addressed && planned);
  const from = stored?.find(version => !isSameVersion(version, to) && addressOf(version) === params.from)
    ?? stored?.find(({number}) => number === (to?.running ?? to?.previous))
    // A version that has run has only changed what ran before it.
    ?? (deployed?.includes(to) ? undefined : stored?.[0]);

  async function showRest() {
    setParams({version: undefined, from: undefined});
    source.retry();
    // An application with a mistyped name has only existed through its published topology.
    try {
      await getText(`clusters/${encode(cluster)}/applications/${encode(app.application)}`);
    } catch (failure) {
      if (failure.status === 404) {
        location.replace(href({cluster}));
      }
    }
  }

  return html`
    <${Main} class="page versions">
      ${planned !== undefined && html`<${Deployment} cluster=${cluster} app=${app} />`}
      ${all === undefined && html`<${NotLoaded} what="versions" source=${source} />`}
      ${all?.length === 0 && html`
        <div class="card message"><h2>No versions yet</h2><p><${Sentence} text=${source.error?.message ?? ''} /></p>
          ${publish}</div>`}
      ${all?.length > 0 && html`
        <div class="columns">
          <div>
            <h2>History</h2>
            <${History} versions=${all} group=${group} app=${app} selected=${to} />
            ${publish}${' '}
            <${WithdrawButton} group=${group} application=${app.application} version=${to} onWithdrawn=${showRest} />
          </div>
          <div>
            ${to === undefined
              ? html`<div class="card message"><h2>This version is no longer stored</h2>
                <p>The history contains only the newest versions. Select one of them.</p></div>`
              : to.planned !== undefined && (from === undefined || !to.planned.described) ? html`<${PlannedComparison} version=${to} />`
              : from === undefined && to.previous !== undefined
                ? html`<div class="card message"><h2>Version ${to.previous} is no longer stored</h2>
                    <p>Version ${to.number} replaced it, so this deployment cannot be compared any more.</p></div>`
              : from === undefined && to.deployed !== undefined && to !== deployed.at(-1)
                ? html`<div class="card message"><h2>The version before is unknown</h2>
                    <p>The history does not say which version this deployment replaced.</p></div>`
              : from === undefined && stored.length > 1
                ? html`<div class="card message"><h2>The earliest version</h2>
                    <p>The history has no version that ran before this one.</p></div>`
              : from === undefined
                ? html`<div class="card message"><h2>One version so far</h2>
                  <p>When the topology changes, this page compares the versions. With a plugin, that needs <code>kafka.copy</code>.</p></div>`
                : html`<${Comparison} group=${group} versions=${stored} from=${from} to=${to} app=${app} />`}
            <${NotCompared} group=${group} app=${app} />
          </div>
        </div>`}
    </${Main}>`;
}
