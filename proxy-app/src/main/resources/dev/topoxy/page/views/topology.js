import {html, useMemo, useState} from '../lib/preact.js';
import {problemTitle} from '../lib/format.js';
import {useJson, useText} from '../lib/live.js';
import {PHONE, useMedia} from '../lib/media.js';
import {encode} from '../lib/names.js';
import {LiveNumbers, topicUsers} from '../lib/numbers.js';
import {brief, nodeOf, placeOf} from '../lib/problems.js';
import {navigate, setParams} from '../lib/router.js';
import {useShortcut} from '../lib/shortcuts.js';
import {Details} from '../components/details.js';
import {Drawing} from '../components/drawing/drawing.js';
import {Icon, Mark} from '../components/icons.js';
import {Legend} from '../components/legend.js';
import {Main} from '../components/main.js';
import {Failure, Loading} from '../components/messages.js';
import {Outline} from '../components/outline.js';
import {PublishButton} from '../components/publish.js';
import {Stage} from '../components/stage.js';
import {Caution, Sentence} from '../components/text.js';

const EMPTY = {shapes: [], frames: [], edges: []};

/** Opens what a problem is about: a node of the drawing, or another tab. */
function open(problem, cluster, app) {
  const place = placeOf(problem, app);
  if (place.tab === 'topology') {
    setParams(place.params);
  } else {
    navigate({cluster, application: app.application, ...place});
  }
}

/** The summary has the whole texts, and the commands. */
function Problems({app, cluster, selected}) {
  return app.problems.length > 0 && html`
    <section class="problems" aria-label="Needs attention">
      ${app.problems.map(problem => html`
        <button key=${problem.kind + problem.title} type="button" class=${problem.severity}
            aria-pressed=${String(selected !== undefined && nodeOf(problem) === selected)}
                onClick=${() => open(problem, cluster, app)}>
          <${Mark} state=${problem.severity} class=${problem.effect ? 'mark' : 'mark ' + problem.severity} />
          <span>
            <span class="brief"><b><${Sentence} text=${problemTitle(problem, app)} /></b><${Sentence} text=${brief(problem)} /></span>
            <${Caution} of=${problem} />
          </span>
        </button>`)}
    </section>`;
}

/** Why there is no drawing. A topology that is too large for one is shown as text. */
function NoDrawing({source, group, revision, children}) {
  const {data: text} = useText(source.error.permanent ? group + '/topology.txt' : undefined, revision);
  if (source.error.status !== 404) {
    return html`
      <${Failure} title="The topology cannot be drawn" source=${source} />
      ${text !== undefined && html`<div class="card message"><pre tabindex="0">${text}</pre></div>`}`;
  }
  return html`
    <div class="card message">
      <h2>No topology yet</h2>
      <p><${Sentence} text=${source.error.message} /></p>
      ${children}
    </div>`;
}

/** Explains why the drawing is incomplete or may be out of date. */
function Notice({state, title, reason, children}) {
  return html`
    <div class="notice">
      <${Mark} state=${state} decorative />
      <span role="status"><b>${title}</b> <${Sentence} text=${reason} /></span>
      ${children}
    </div>`;
}

/** The topology of an application as a drawing or as lists, with live numbers and details. */
export function Topology({cluster, app, params}) {
  const base = `clusters/${encode(cluster)}/`;
  const group = `${base}groups/${encode(app.application)}`;
  // The drawing includes the outputs that only the traffic shows.
  const outputs = (app.topics ?? []).filter(({kind}) => kind === 'output').map(({topic}) => topic);
  const revision = [app.version?.storedAt, ...outputs.sort()].join();
  const source = useJson(group + '/drawing', revision);
  const publish = html`<${PublishButton} group=${group} application=${app.application} onPublished=${source.retry} />`;
  // The drawing does not need the lineage. Requesting that afterwards shows the drawing sooner.
  const lineage = useJson((source.data ?? source.error) && base + 'lineage');
  const users = useMemo(() => topicUsers(lineage.data), [lineage.data]);
  const notes = useMemo(() => new LiveNumbers(app, users), [app, users]);
  const phone = useMedia(PHONE);
  const [legend, setLegend] = useState(false);
  const drawing = source.data;
  const selected = params.node;
  const outlined = (params.view ?? (phone ? 'outline' : 'drawing')) === 'outline';

  const troubled = [...new Set(app.problems.map(nodeOf).filter(node => node !== undefined))];

  function next() {
    if (troubled.length > 0) {
      setParams({node: troubled[(troubled.indexOf(selected) + 1) % troubled.length]});
    }
  }
  useShortcut('n', next);
  useShortcut('Escape', () => setParams({node: undefined}));

  const content = useMemo(() => drawing && html`<${Drawing} drawing=${drawing} notes=${notes} selected=${selected} />`,
    [drawing, notes, selected]);
  const tools = html`
    ${troubled.length > 0 && html`
      <div class="tool"><button class="tool-button" type="button" onClick=${next}>Next problem <kbd>N</kbd></button>
      </div>`}
    <div class="tool wide-only">
      <button class="tool-button" type="button" aria-expanded=${String(legend)}
          onClick=${() => setLegend(!legend)}>Legend</button>
    </div>
    <div class="tool wide-only">
      <button class="tool-button" type="button" onClick=${() => setParams({view: 'outline'})}>
        <${Icon} name="outline" /> Outline</button>
    </div>`;
  return html`
    <${Problems} app=${app} cluster=${cluster} selected=${selected} />
    ${drawing?.partial && html`
      <${Notice} state="unknown" title="Only topics and subtopologies are known." reason=${drawing.reason}>
        ${publish}
      </${Notice}>`}
    ${drawing !== undefined && app.version?.origin === 'published' && app.descriptionMismatch !== undefined && html`
      <${Notice} state="warning" title="This topology is out of date."
          reason=${`No published topology matches what runs. This one differs: ${app.descriptionMismatch}.`}>
        ${publish}
      </${Notice}>`}
    ${app.version !== undefined && app.descriptionRejected !== undefined && html`
      <${Notice} state="warning" title="This topology may be out of date."
          reason=${'The latest description was rejected: ' + app.descriptionRejected} />`}
    <${Main} class="topology">
      <div class="view-switch" role="group" aria-label="View">
        <button type="button" aria-pressed=${String(outlined)}
            onClick=${() => setParams({view: 'outline'})}>Outline</button>
        <button type="button" aria-pressed=${String(!outlined)}
            onClick=${() => setParams({view: 'drawing'})}>Drawing</button>
      </div>
      ${drawing === undefined && html`
        <div class="page">${source.error === undefined ? html`<${Loading} what="topology" overdue=${source.overdue} />`
          : html`<${NoDrawing} source=${source} group=${group} revision=${revision}>${publish}</${NoDrawing}>`}</div>`}
      ${drawing !== undefined && outlined && html`
        <div class="outline-page">
          <button class="button back" type="button" onClick=${() => setParams({view: undefined})}>
            <${Icon} name="drawing" /> Back to the drawing</button>
          <${Outline} drawing=${drawing} notes=${notes} />
        </div>`}
      ${drawing !== undefined && !outlined && html`
        <${Stage} drawing=${drawing} notes=${notes} name=${app.application + '-topology'} label="Topology"
            selected=${selected} troubled=${troubled}
            onSelect=${node => setParams({node})} tools=${tools}>${content}</${Stage}>
        ${legend && html`<${Legend} partial=${drawing.partial} />`}`}
      ${selected !== undefined && html`
        <${Details} id=${selected} drawing=${drawing ?? EMPTY} notes=${notes} app=${app} cluster=${cluster} />`}
    </${Main}>`;
}
