// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Rates over the last two minutes.

import {make, set, svg} from './text.js';

const SECONDS = 120;

/** Rounds up to 1, 2, 5, 10, 20 … units, so that the scale rarely changes. */
function above(value, base) {
  let unit = 1;
  while (value > unit * 500) unit *= base;
  for (let step = unit; ; step *= 10) {
    for (const times of [1, 2, 5]) if (value <= step * times) return step * times;
  }
}

export class Chart {
  /**
   * @param series [name, color, function from a sample to a counter]; the counter's rate is plotted
   * @param base 1000, or 1024 for bytes
   */
  constructor(place, title, series, format, base) {
    Object.assign(this, {series, format, base});
    this.lines = series.map(([, color]) => svg('path', {class: 'line', stroke: `var(${color})`}));
    this.areas = series.map(([, color]) => svg('path', {class: 'area', fill: `var(${color})`}));
    this.values = series.map(() => make('b'));
    this.top = make('span', {class: 'top'});
    this.time = make('span', {class: 'time'});
    const drawing = svg('svg', {viewBox: `0 0 ${SECONDS} 100`, preserveAspectRatio: 'none', 'aria-hidden': 'true'}, ...this.areas, ...this.lines);
    const plot = make('div', {class: 'plot'}, drawing, this.top, make('span', {class: 'from'}, '2 min ago'), this.time);
    place.append(make('figure', {}, make('figcaption', {}, make('span', {}, title),
      ...series.map(([name, color], i) => {
        const key = make('span', {class: 'key'}, name + ' ', this.values[i]);
        key.style.setProperty('--c', `var(${color})`);
        return key;
      })), plot));
    plot.addEventListener('pointermove', event => {
      const box = plot.getBoundingClientRect();
      this.ago = Math.round((1 - (event.clientX - box.left) / box.width) * SECONDS);
      this.showValues();
    });
    plot.addEventListener('pointerleave', () => {
      this.ago = 0;
      this.showValues();
    });
    this.ago = 0;
  }

  show(samples) {
    const now = samples.at(-1).at;
    this.points = samples.slice(1).map((sample, i) => {
      const seconds = Math.max(0.1, (sample.at - samples[i].at) / 1000);
      return {
        x: SECONDS - (now - sample.at) / 1000,
        rates: this.series.map(([, , count]) => Math.max(0, count(sample) - count(samples[i])) / seconds),
      };
    });
    const max = above(Math.max(1, ...this.points.flatMap(point => point.rates)), this.base);
    set(this.top, this.format(max));
    this.series.forEach((one, i) => {
      const line = this.points.map(({x, rates}) => `${x.toFixed(1)} ${(100 - rates[i] / max * 97).toFixed(1)}`).join('L');
      this.lines[i].setAttribute('d', line && 'M' + line);
      this.areas[i].setAttribute('d', line && `M${this.points[0].x} 100L${line}V100Z`);
    });
    this.showValues();
  }

  /** Shows the current values, or those under the pointer. */
  showValues() {
    const point = this.points?.at(-1 - this.ago);
    set(this.time, this.ago ? `${this.ago} s ago` : 'now');
    this.values.forEach((value, i) => set(value, point ? this.format(point.rates[i]) : '–'));
  }
}
