const MIN_SCALE = 0.1;
const MAX_SCALE = 2.5;
const READABLE_SCALE = 0.85;
const LEGIBLE_SCALE = 0.6;
const MARGIN = 24;
const BUTTONS_HEIGHT = 50;
const MIN_VIEW_HEIGHT = 240;

/** Returns the smallest box that contains two others. */
function union(one, other) {
  const x = Math.min(one.x, other.x);
  const y = Math.min(one.y, other.y);
  const width = Math.max(one.x + one.width, other.x + other.width) - x;
  return {x, y, width, height: Math.max(one.y + one.height, other.y + other.height) - y};
}

/** The visible part of a drawing. Moves the drawing without rendering it again. */
export class Camera {
  x = 0;
  y = 0;
  scale = 1;

  /** Whether the drawing was moved or zoomed after `start`. */
  moved = false;

  /**
   * Creates a camera.
   *
   * @param svg element that shows the drawing
   * @param group element that contains the drawing
   * @param drawing drawing of the API
   * @param onMove called with the visible part, in coordinates of the drawing
   */
  constructor(svg, group, drawing, onMove) {
    this.svg = svg;
    this.group = group;
    this.drawing = drawing;
    this.onMove = onMove;
  }

  place() {
    this.group.setAttribute('transform', `translate(${this.x} ${this.y}) scale(${this.scale})`);
    const {clientWidth, clientHeight} = this.svg;
    this.onMove({x: -this.x / this.scale, y: -this.y / this.scale, width: clientWidth / this.scale, height: clientHeight / this.scale});
  }

  moveBy(x, y) {
    this.moved = true;
    this.x += x;
    this.y += y;
    this.place();
  }

  /** Zooms around a point of the element. The default is its center. */
  zoom(factor, x = this.svg.clientWidth / 2, y = this.svg.clientHeight / 2) {
    this.moved = true;
    const scale = Math.min(MAX_SCALE, Math.max(Math.min(MIN_SCALE, this.wholeScale()), this.scale * factor));
    this.x = x - (x - this.x) * scale / this.scale;
    this.y = y - (y - this.y) * scale / this.scale;
    this.scale = scale;
    this.place();
  }

  /** Returns the scale at which the whole drawing is visible. */
  wholeScale() {
    const room = size => Math.max(1, size - 40);
    const {width, height} = this.drawing;
    return Math.min(room(this.svg.clientWidth) / width, room(this.svg.clientHeight - BUTTONS_HEIGHT) / height, 1.15);
  }

  /** Shows the whole drawing, above the buttons. */
  fit() {
    const {clientWidth: width, clientHeight: height} = this.svg;
    this.scale = this.wholeScale();
    this.x = (width - this.drawing.width * this.scale) / 2;
    this.y = (height - BUTTONS_HEIGHT - this.drawing.height * this.scale) / 2;
    this.place();
  }

  /**
   * Shows everything, unless there are important elements that would be too small to read.
   *
   * @param important groups of elements, the most important group first. None is empty.
   */
  start(important) {
    this.fit();
    this.moved = false;
    if (important.length === 0) {
      return;
    }
    if (this.scale < READABLE_SCALE) {
      this.scale = Math.min(1, Math.max(READABLE_SCALE, (this.svg.clientWidth - 28) / this.drawing.width));
    }
    this.frame(important);
  }

  /** Returns the height of the part of the element that is above its buttons and, if possible, in the window. */
  viewHeight() {
    const inWindow = innerHeight - this.svg.getBoundingClientRect().top;
    return Math.min(this.svg.clientHeight - BUTTONS_HEIGHT, inWindow >= MIN_VIEW_HEIGHT ? inWindow : innerHeight);
  }

  /** Shows the first element, and as many others as stay legible: group by group, and the nearest first. Never zooms in. */
  frame(groups) {
    const width = this.svg.clientWidth;
    const height = this.viewHeight();
    const scaleFor = box => Math.min((width - 2 * MARGIN) / box.width, (height - 2 * MARGIN) / box.height);
    const first = groups[0][0].getBBox();
    const distance = ({x, y}) => Math.hypot(x - first.x, y - first.y);
    const shown = groups
      .flatMap(group => group.map(element => element.getBBox()).sort((one, other) => distance(one) - distance(other)))
      .reduce((box, next) => scaleFor(union(box, next)) >= LEGIBLE_SCALE ? union(box, next) : box, first);
    this.scale = Math.max(MIN_SCALE, Math.min(this.scale, scaleFor(shown)));
    // Shows as much of the drawing as possible, but above all the box.
    const offset = (room, whole, start, size) => {
      const centered = room / 2 - (start + size / 2) * this.scale;
      const spare = room - whole * this.scale;
      return spare >= 2 * MARGIN ? spare / 2 : Math.min(MARGIN, Math.max(spare - MARGIN, centered));
    };
    this.x = offset(width, this.drawing.width, shown.x, shown.width);
    this.y = offset(height, this.drawing.height, shown.y, shown.height);
    this.place();
  }

  center(x, y) {
    this.moved = true;
    this.x = this.svg.clientWidth / 2 - x * this.scale;
    this.y = this.svg.clientHeight / 2 - y * this.scale;
    this.place();
  }

  /** Centres an element of the drawing unless it is visible and legible. */
  reveal(element) {
    const tiny = this.scale < LEGIBLE_SCALE;
    const view = this.svg.getBoundingClientRect();
    const box = element.getBoundingClientRect();
    if (tiny || box.left < view.left || box.right > view.right || box.top < view.top || box.bottom > view.bottom - BUTTONS_HEIGHT) {
      const {x, y, width, height} = element.getBBox();
      this.scale = tiny ? READABLE_SCALE : this.scale;
      this.center(x + width / 2, y + height / 2);
    }
  }
}
