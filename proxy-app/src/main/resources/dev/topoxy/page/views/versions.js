import {html, useMemo, useState} from '../vendor/preact/standalone.module.js';
import {getText} from '../lib/api.js';
import {copy} from '../lib/clipboard.js';
import {moment} from '../lib/format.js';
import {useJson} from '../lib/live.js';
import {encode} from '../lib/names.js';
import {ChangeNotes} from '../lib/numbers.js';
import {setParams} from '../lib/router.js';
import {Deployment} from '../components/deployment.js';
import {Drawing} from '../components/drawing/drawing.js';
import {Icon, Mark} from '../components/icons.js';
import {Main} from '../components/main.js';
import {Loading, NotLoaded} from '../components/messages.js';
import {Stage} from '../components/stage.js';
import {Sentence} from '../components/text.js';

const SUMMARIES = 12;
const DRAWING_WIDTH = 620;
const BUTTONS_HEIGHT = 110;
const STATES = {running: '', waiting: 'info', rejected: 'critical'};
const NO_CHANGES = [{severity: 'good', title: 'Only steps have changed', text: 'All stores and internal topics keep their contents.'}];

/** Returns the path of a comparison. An id can repeat when an earlier topology is deployed again with other steps. */
function diffPath(group, from, to) {
  return `${group}/diff?from=${from.number}&to=${to.number}`;
}

/**
 * Returns the time that stands for a version in an address, because numbers change when the oldest version is deleted. A
 * version that is not stored yet is the newest one, the default.
 */
function addressOf({planned, storedAt}) {
  return planned === undefined ? storedAt : undefined;
}

function Summary({group, from, to}) {
  const {data} = useJson(diffPath(group, from, to));
  const [first] = data?.consequenceDetails ?? [];
  const text = first === undefined ? 'Only steps changed. No state lost.' : first.title;
  return html`<p>${data !== undefined && html`<${Sentence} text=${text} />`}</p>`;
}

/**
 * Returns the version of a deployment that waits or has failed, in the form of a stored one, or undefined. It is stored
 * when it runs.
 */
function plannedVersion({deployment, version}) {
  return deployment && {
    number: deployment.version ?? (version?.number ?? 0) + 1,
    storedAt: deployment.since,
    state: deployment.state === 'waiting' ? 'waiting' : 'rejected',
    planned: deployment,
  };
}

function PlannedSummary({planned}) {
  const [first] = planned.consequences ?? [];
  const text = planned.allowed === undefined ? 'Not compared yet' : first?.title ?? NO_CHANGES[0].title;
  return html`<p><${Sentence} text=${text} /></p>`;
}

function History({versions, group, app, selected}) {
  const now = Date.parse(app.time);
  return html`
    <ol class="history">
      ${versions.map((version, i) => {
        const state = version.state ?? (version.number === app.version?.number ? 'running' : '');
        return html`
          <li key=${version.storedAt} class=${state}>
            <button type="button" aria-current=${version === selected ? 'true' : undefined}
                onClick=${() => setParams({version: addressOf(version), from: undefined})}>
              <span class="version">${version.number}</span>
              <span class="when">${moment(version.storedAt, now)}${state !== '' && html` <span
                  class="chip ${STATES[state]}">${state}</span>`}</span>
              ${version.planned !== undefined ? html`<${PlannedSummary} planned=${version.planned} />`
                : versions[i + 1] === undefined ? html`<p>First seen</p>`
                  : i < SUMMARIES && html`<${Summary} group=${group} from=${versions[i + 1]} to=${version} />`}
            </button>
          </li>`;
      })}
    </ol>`;
}

function Consequences({list}) {
  return html`
    <ul class="consequences">
      ${list.map(({severity, title, text}) => html`
        <li key=${title}>
          <${Mark} state=${severity === 'info' ? 'note' : severity} />
          <b><${Sentence} text=${title} /></b>
          ${text && html`<p><${Sentence} text=${text} /></p>`}
        </li>`)}
    </ul>`;
}

function CopyText({load}) {
  const [copied, setCopied] = useState(false);
  return html`
    <button class="button" type="button" onClick=${async () => {
      await copy(await load());
      setCopied(true);
    }}><${Icon} name="copy" /> ${copied ? 'Copied' : 'Copy as text'}</button>`;
}

function ChangeDrawing({group, from, to, app}) {
  const source = useJson(diffPath(group + '/drawing', from, to), {revision: to.storedAt});
  const drawing = source.data;
  const notes = useMemo(() => new ChangeNotes(app, drawing), [app, drawing]);
  const height = drawing && drawing.height * Math.min(1, DRAWING_WIDTH / drawing.width) + BUTTONS_HEIGHT;
  return html`
    <figure aria-label="Changes in the topology. The list beside it describes them in words."
        style=${{'--height': height && height + 'px'}}>
      ${drawing === undefined ? html`<${NotLoaded} what="drawing" source=${source} />` : html`
        <${Stage} drawing=${drawing} notes=${notes} label="Changes in the topology" small>
          <${Drawing} drawing=${drawing} notes=${notes} />
        </${Stage}>`}
    </figure>`;
}

function Decision({allowed}) {
  return allowed !== undefined && html`
    <span class="chip ${allowed ? '' : 'critical'}">${allowed ? 'Allowed' : 'Not allowed'} by your settings</span>`;
}

/** The consequences of a version that does not run yet and cannot be drawn. */
function PlannedComparison({version}) {
  const {allowed, consequences} = version.planned;
  return html`
    <div class="comparison-head">
      <h2>What version ${version.number} changes</h2>
      <${Decision} allowed=${allowed} />
    </div>
    <div class="card">
      ${allowed === undefined ? html`<${Loading} what="changes" />` : html`<${Consequences}
          list=${consequences.length === 0 ? NO_CHANGES : consequences} />`}
    </div>
    ${allowed !== undefined && html`
      <p class="footnote">A drawing needs the descriptions of both versions.</p>`}`;
}

function Comparison({group, versions, from, to, app}) {
  const path = diffPath(group, from, to);
  // Before a deployment, the proxy also compares the settings of internal topics.
  const checked = from.number === app.version?.number ? to.planned?.consequences : undefined;
  const source = useJson(checked === undefined ? path : undefined, {revision: to.storedAt});
  const consequences = checked ?? source.data?.consequenceDetails;
  const loadText = () => checked?.length > 0
    ? checked.map(({title, text}) => `${title}. ${text}`).join('\n')
    : getText(path.replace('/diff?', '/diff.txt?'));
  return html`
    <div class="comparison-head">
      <h2>What version ${to.number} changes</h2>
      <label class="cluster">
        compared with
        <select value=${from.storedAt}
            onChange=${event => setParams({version: addressOf(to), from: event.target.value})}>
          ${versions.filter(version => version !== to).map(({number, storedAt}) => html`<option
              value=${storedAt}>version ${number}</option>`)}
        </select>
        <${Icon} name="chevronDown" />
      </label>
      <${Decision} allowed=${to.planned?.allowed} />
      <${CopyText} key=${path} load=${loadText} />
    </div>
    <div class="card comparison">
      ${consequences === undefined ? html`<${NotLoaded} what="changes" source=${source} />` : html`<${Consequences}
          list=${consequences.length === 0 ? NO_CHANGES : consequences} />`}
      <${ChangeDrawing} key=${from.number + '-' + to.number} group=${group} from=${from} to=${to} app=${app} />
    </div>`;
}

/** Stored versions of a topology, a deployment in progress, and what a version changes. */
export function Versions({cluster, app, params}) {
  const group = `clusters/${encode(cluster)}/groups/${encode(app.application)}`;
  const source = useJson(group + '/history', {revision: app.version?.storedAt});
  const missing = source.error?.status === 404;
  const stored = useMemo(
    () => missing ? [] : source.data?.versions.map((version, i, all) => ({...version, number: all.length - i})),
    [source.data, missing],
  );
  const planned = plannedVersion(app);
  const all = stored && [...planned === undefined ? [] : [planned], ...stored];
  const to = params.version === undefined ? all?.[0] : stored?.find(({storedAt}) => storedAt === params.version);
  const from = stored?.find(version => version !== to && version.storedAt === params.from) ?? stored?.[stored.indexOf(to) + 1]
    ?? stored?.find(version => version !== to);
  return html`
    <${Main} class="page versions">
      ${planned !== undefined && html`<${Deployment} cluster=${cluster} app=${app} />`}
      ${all === undefined && html`<${NotLoaded} what="versions" source=${source} />`}
      ${all?.length === 0 && html`
        <div class="card message"><h2>No versions yet</h2><p><${Sentence} text=${source.error?.message ?? ''} /></p></div>`}
      ${all?.length > 0 && html`
        <div class="columns">
          <div>
            <h2>History</h2>
            <${History} versions=${all} group=${group} app=${app} selected=${to} />
          </div>
          <div>
            ${to === undefined
              ? html`<div class="card message"><h2>This version is no longer stored</h2>
                <p>The history contains only the newest versions. Select one of them.</p></div>`
              : to.planned !== undefined && (from === undefined || !to.planned.described) ? html`<${PlannedComparison} version=${to} />`
              : from === undefined
                ? html`<div class="card message"><h2>One version so far</h2>
                  <p>When the topology changes, this page compares the versions.</p></div>`
                : html`<${Comparison} group=${group} versions=${stored} from=${from} to=${to} app=${app} />`}
          </div>
        </div>`}
    </${Main}>`;
}
