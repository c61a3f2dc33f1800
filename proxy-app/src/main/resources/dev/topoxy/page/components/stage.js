import {html, useEffect, useLayoutEffect, useRef} from '../lib/preact.js';
import {Camera} from '../lib/camera.js';
import {PHONE} from '../lib/media.js';
import {savePng, saveSvg} from '../lib/picture.js';
import {useMenu} from '../lib/shortcuts.js';
import {Icon} from './icons.js';

const DIRECTIONS = {ArrowUp: [0, -1], ArrowDown: [0, 1], ArrowLeft: [-1, 0], ArrowRight: [1, 0]};

/** What a comparison opens with, the most important first: the edit, its losses, other nodes, and edges. */
const CHANGES = ['.step:is(.added, .removed)', '.loss', '.node:is(.added, .removed, .changed)', '.wire:not(.arrow):is(.added, .removed)'];

/** Returns the nearest node in a direction. Distance across the direction counts more. */
function nearest(nodes, current, [dx, dy]) {
  const center = node => {
    const box = node.getBoundingClientRect();
    return [box.x + box.width / 2, box.y + box.height / 2];
  };
  const [x, y] = current === undefined ? [0, 0] : center(current);
  let best;
  let least = Infinity;
  for (const node of nodes) {
    const [nodeX, nodeY] = center(node);
    const along = (nodeX - x) * dx + (nodeY - y) * dy;
    const across = Math.abs((nodeX - x) * dy) + Math.abs((nodeY - y) * dx);
    if (node !== current && along > 3 && along + across * 2.5 < least) {
      least = along + across * 2.5;
      best = node;
    }
  }
  return best;
}

function Minimap({drawing, notes, view, onMove}) {
  return html`
    <svg class="minimap" viewBox="-10 -10 ${drawing.width + 20} ${drawing.height + 20}" aria-hidden="true"
        onPointerDown=${event => {
          const point = new DOMPoint(event.clientX, event.clientY).matrixTransform(event.currentTarget.getScreenCTM().inverse());
          onMove(point.x, point.y);
        }}>
      ${drawing.frames.map(({x, y, width, height}) => html`<rect class="frame" x=${x} y=${y} width=${width}
          height=${height} rx="20" />`)}
      ${drawing.shapes.map(shape => html`
        <rect class="shape ${notes.shape(shape).tone ?? ''} ${shape.change ?? ''}" x=${shape.x} y=${shape.y}
            width=${shape.width}
            height=${shape.height} rx=${shape.kind === 'topic' ? 20 : 10} />`)}
      <rect class="view" ref=${view} rx="14" />
    </svg>`;
}

function Export({group, drawing, name}) {
  const {ref, open, setOpen} = useMenu();
  const save = action => () => {
    setOpen(false);
    action(group.current.firstElementChild, drawing, name);
  };
  return html`
    <div class="tool menu" ref=${ref}>
      <button class="tool-button" type="button" aria-expanded=${String(open)} onClick=${() => setOpen(!open)}>
        <${Icon} name="export" /> Export
      </button>
      ${open && html`
        <div class="menu-items">
          <button type="button" onClick=${save(saveSvg)}>SVG image</button>
          <button type="button" onClick=${save(savePng)}>PNG image</button>
        </div>`}
    </div>`;
}

/**
 * Shows a drawing that people can move and zoom, by mouse, touch and keyboard.
 *
 * @param selected id of the selected node; the stage moves to it when it changes
 * @param troubled ids of the nodes with problems, which the stage opens with; without any, it shows everything, or on a
 *     phone the start of the flow
 * @param onSelect called with the id of a node
 * @param tools more buttons
 * @param small whether the stage is a small part of a page, with room only for the zoom buttons
 * @param children content of the SVG element, {@link Drawing}
 */
export function Stage({drawing, notes, name, label, selected, troubled = [], onSelect = () => {}, tools, small, children}) {
  const svg = useRef();
  const group = useRef();
  const view = useRef();
  const camera = useRef();
  const pointers = useRef(new Map());
  const moved = useRef(false);
  const previous = useRef();

  const nodes = () => [...group.current.querySelectorAll('[data-id]')];
  const focused = () => document.activeElement.closest?.('[data-id]') ?? undefined;

  useLayoutEffect(() => {
    function start() {
      const important = [
        [selected, ...troubled].flatMap(id => nodes().filter(node => node.dataset.id === id)),
        ...CHANGES.map(selector => [...group.current.querySelectorAll(selector)]),
      ].filter(elements => elements.length > 0);
      const topmost = () => nodes().sort((one, other) => one.getBBox().y - other.getBBox().y).slice(0, 1);
      camera.current.start(important.length === 0 && matchMedia(PHONE).matches ? [topmost()] : important);
    }
    camera.current = new Camera(svg.current, group.current, drawing, visible => {
      const x = Math.max(0, visible.x);
      const y = Math.max(0, visible.y);
      const width = Math.max(0, Math.min(drawing.width, visible.x + visible.width) - x);
      const height = Math.max(0, Math.min(drawing.height, visible.y + visible.height) - y);
      Object.entries({x, y, width, height}).forEach(([key, value]) => view.current?.setAttribute(key, value));
      view.current?.ownerSVGElement.classList.toggle('all-in-view', width === drawing.width && height === drawing.height);
    });
    start();
    let windowWidth = innerWidth;
    const observer = new ResizeObserver(() => {
      // Nothing moves when details open beside the stage.
      if (windowWidth !== innerWidth && !camera.current.moved) {
        start();
      } else {
        camera.current.place();
      }
      windowWidth = innerWidth;
    });
    observer.observe(svg.current);
    const element = svg.current;
    function wheel(event) {
      const zooms = event.ctrlKey || event.metaKey;
      if (small && !zooms) {
        // The page scrolls.
        return;
      }
      event.preventDefault();
      if (zooms) {
        const box = element.getBoundingClientRect();
        camera.current.zoom(Math.exp(-event.deltaY / 200), event.clientX - box.left, event.clientY - box.top);
      } else {
        camera.current.moveBy(-event.deltaX, -event.deltaY);
      }
    }
    // Preact would add a passive listener, which cannot keep the page from scrolling.
    element.addEventListener('wheel', wheel, {passive: false});
    return () => {
      observer.disconnect();
      element.removeEventListener('wheel', wheel);
    };
  }, [drawing]);

  useEffect(() => {
    const node = nodes().find(each => each.dataset.id === (selected ?? previous.current));
    previous.current = selected;
    if (selected !== undefined && node) {
      camera.current.reveal(node);
    } else if (node && document.activeElement === document.body) {
      // The details had the focus, and are closed.
      node.focus({preventScroll: true});
    }
  }, [selected, drawing]);

  function pointerDown(event) {
    pointers.current.set(event.pointerId, [event.clientX, event.clientY]);
    moved.current = pointers.current.size > 1;
  }

  function pointerMove(event) {
    if (event.buttons === 0) {
      // The button was released outside of the page, or while a context menu was open.
      pointerUp(event);
    }
    const before = pointers.current.get(event.pointerId);
    if (before === undefined) {
      return;
    }
    const now = [event.clientX, event.clientY];
    if (!moved.current && Math.hypot(now[0] - before[0], now[1] - before[1]) < 4) {
      return;
    }
    if (!moved.current) {
      svg.current.setPointerCapture(event.pointerId);
    }
    moved.current = true;
    const other = [...pointers.current].find(([id]) => id !== event.pointerId)?.[1];
    if (other === undefined) {
      camera.current.moveBy(now[0] - before[0], now[1] - before[1]);
    } else {
      const distance = point => Math.hypot(point[0] - other[0], point[1] - other[1]) || 1;
      const box = svg.current.getBoundingClientRect();
      camera.current.zoom(distance(now) / distance(before), (now[0] + other[0]) / 2 - box.left, (now[1] + other[1]) / 2 - box.top);
    }
    pointers.current.set(event.pointerId, now);
  }

  function pointerUp(event) {
    pointers.current.delete(event.pointerId);
  }

  function click(event) {
    const node = event.target.closest('[data-id]');
    if (node !== null && !moved.current) {
      onSelect(node.dataset.id);
    }
  }

  function keyDown(event) {
    if (event.altKey || event.ctrlKey || event.metaKey) {
      // The browser goes back or zooms the page.
      return;
    }
    const direction = DIRECTIONS[event.key];
    if (direction !== undefined) {
      event.preventDefault();
      const next = nearest(nodes(), focused(), direction);
      if (next !== undefined) {
        next.focus({preventScroll: true});
        camera.current.reveal(next);
      }
    } else if (event.key === 'Enter' && focused() !== undefined) {
      onSelect(focused().dataset.id);
    } else if (event.key === '+' || event.key === '-') {
      camera.current.zoom(event.key === '+' ? 1.25 : 0.8);
    } else if (event.key === '0') {
      camera.current.fit();
    }
  }

  return html`
    <div class=${small ? 'stage small' : 'stage'}>
      <svg ref=${svg} class="canvas" role="application" tabindex="0"
          aria-label="${label}. Arrow keys move between nodes, Enter opens details, plus, minus and 0 zoom."
          onPointerDown=${pointerDown} onPointerMove=${pointerMove} onPointerUp=${pointerUp}
              onPointerCancel=${pointerUp}
          onClick=${click} onKeyDown=${keyDown}>
        <g ref=${group}>${children}</g>
      </svg>
      <div class="tools">
        <div class="tool" role="group" aria-label="Zoom">
          <button class="icon-button" type="button" aria-label="Zoom in" onClick=${() => camera.current.zoom(1.25)}>
            <${Icon} name="plus" /></button>
          <button class="icon-button" type="button" aria-label="Zoom out" onClick=${() => camera.current.zoom(0.8)}>
            <${Icon} name="minus" /></button>
          <button class="icon-button" type="button" aria-label="Show everything" onClick=${() => camera.current.fit()}>
            <${Icon} name="fit" /></button>
        </div>
        ${tools}
        ${!small && html`<${Export} group=${group} drawing=${drawing} name=${name} />`}
      </div>
      ${!small && html`<${Minimap} drawing=${drawing} notes=${notes} view=${view}
          onMove=${(x, y) => camera.current.center(x, y)} />`}
    </div>`;
}
