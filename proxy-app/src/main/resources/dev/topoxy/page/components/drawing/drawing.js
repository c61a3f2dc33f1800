import {html} from '../../lib/preact.js';
import {Edge, Inferred, Rate, StoreLink} from './edge.js';
import {ApplicationShape, Frame, Steps, Store, Topic} from './shapes.js';

const SHAPES = {topic: Topic, store: Store, application: ApplicationShape};

/**
 * The content of an SVG element for a drawing of the API. Frames are below edges, and edges below shapes.
 *
 * @param notes texts and colors beside the names, see lib/numbers.js
 * @param selected id of the selected step, shape or task
 */
export function Drawing({drawing, notes, selected}) {
  const flows = drawing.edges.map(edge => edge.kind === 'store' ? undefined : notes.flow([edge], drawing));
  return html`
    <g class="drawing">
      ${drawing.frames.map(frame => html`<rect class="frame ${frame.kind === 'unknown' ? 'unplaced' : ''}" x=${frame.x}
          y=${frame.y} width=${frame.width} height=${frame.height} rx="12" />`)}
      ${drawing.edges.map((edge, i) => edge.kind === 'store'
        ? html`<${StoreLink} key=${i} edge=${edge} />`
        : html`<${Edge} key=${i} edge=${edge} flow=${flows[i]} />`)}
      ${drawing.frames.map(frame => html`<${Frame} key=${frame.id} frame=${frame} tasks=${notes.tasks(frame)}
          selected=${selected} />`)}
      ${drawing.shapes.map(shape => {
        const Shape = SHAPES[shape.kind];
        return Shape === undefined
          ? html`<${Steps} key=${shape.id} shape=${shape} notes=${notes} drawing=${drawing} selected=${selected} />`
          : html`<${Shape} key=${shape.id} shape=${shape} note=${notes.shape(shape)} selected=${selected} />`;
      })}
      ${drawing.edges.map((edge, i) => edge.inferred && html`<${Inferred} key=${i} edge=${edge} />`)}
      ${drawing.edges.map((edge, i) => flows[i] && html`<${Rate} key=${i} edge=${edge} flow=${flows[i]} />`)}
    </g>`;
}
