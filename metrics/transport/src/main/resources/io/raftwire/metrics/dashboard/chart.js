// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// A time chart on uPlot. Its legend shows the values under the pointer or the arrow keys, and
// otherwise the latest.

import uPlot from './uplot.js';
import {make, rows, set} from './dom.js';
import {bytes, bytesPerSecond, clock, count} from './format.js';

const COLORS = 10;
const RECENT_SAMPLES = 5;
const BINARY_STEPS = Array.from({length: 50}, (unused, power) => 2 ** power);
const FONT = '11px system-ui, sans-serif';

const css = name => getComputedStyle(document.documentElement).getPropertyValue(name);

export const colorName = color =>
  typeof color === 'string' ? `--${color}` : `--line-${color % COLORS}`;

export class Chart {
  #format;
  #height;
  #sparse;
  #stacked;
  #plot = null;
  #shape = '';
  #lines = [];
  #range = [0, 1];
  #isLive = true;
  #legend = make('ul', {class: 'legend'});
  #time = make('span', {class: 'muted'});
  #box;

  /**
   * A sparse chart also draws points, since a value may have no neighbor. In a stacked chart, the
   * top line is the sum.
   */
  constructor(title, format, {height = 130, sparse = false, stacked = false} = {}) {
    this.#stacked = stacked;
    this.#format = format;
    this.#height = height;
    this.#sparse = sparse;
    this.#box = make('div', {
      class: 'plot',
      tabindex: 0,
      role: 'img',
      'aria-label': `${title}. The arrow keys select a time.`,
    });
    this.element = make(
      'figure',
      {class: 'card'},
      make('figcaption', {}, make('h3', {}, title), this.#time),
      this.#box,
      this.#legend,
    );
    new ResizeObserver(() => this.#plot?.setSize(this.#size())).observe(this.#box);
    this.#box.addEventListener('keydown', event => this.#move(event));
    this.#box.addEventListener('blur', () => this.#plot?.setCursor({left: -10, top: -10}));
  }

  /**
   * Draws lines of {label, title, values, color, now}. The times are in seconds, a color is a
   * number or a tone, and `now` replaces the latest value in the legend. Data that is not live has
   * no current value.
   */
  show(times, span, lines, isLive = true) {
    this.#isLive = isLive;
    // If there are more lines than colors, the largest are drawn.
    const weight = line => line.values.reduce((sum, value) => sum + value, 0);
    const largest =
      lines.length <= COLORS
        ? lines
        : lines
            .map(line => [weight(line), line])
            .sort((a, b) => b[0] - a[0])
            .slice(0, COLORS)
            .map(pair => pair[1]);
    this.#lines = lines
      .filter(line => largest.includes(line))
      .map((line, i) => ({
        ...line,
        color: colorName(line.color ?? i),
      }));
    this.omitted = lines.length - largest.length;
    this.#range = [times.at(-1) - span, times.at(-1)];
    const sums = times.map(() => 0);
    // An unknown value stays a gap; at the height of the line below, it would look like 0.
    const stack = values => values.map((value, i) => (value === null ? null : (sums[i] += value)));
    // The first line is drawn last, so that a line of zeros does not cover it.
    const data = [
      times,
      ...this.#lines.map(line => (this.#stacked ? stack(line.values) : line.values)).reverse(),
    ];
    const shape = this.#lines.map(line => line.label + css(line.color)).join() + css('--muted');
    if (shape === this.#shape) {
      this.#plot.setData(data);
    } else {
      this.#shape = shape;
      this.#plot?.destroy();
      this.#plot = new uPlot(this.#options(), data, this.#box);
    }
    this.#describe();
  }

  #size() {
    return {width: this.#box.clientWidth, height: this.#height};
  }

  #options() {
    const axis = {
      stroke: css('--muted'),
      font: FONT,
      ticks: {show: false},
      grid: {stroke: css('--grid'), width: 1},
    };
    const binary = this.#format === bytes || this.#format === bytesPerSecond;
    const time = seconds => clock(1000 * seconds);
    return {
      ...this.#size(),
      padding: [8, 6, 0, 0],
      legend: {show: false},
      cursor: {y: false, drag: {x: false}, sync: {key: 'time'}},
      hooks: {setCursor: [() => this.#describe()]},
      scales: {
        x: {range: () => this.#range},
        y: {
          range: (plot, min, max) => [
            0,
            Math.max(binary || this.#format === count ? 8 : 0, max * 1.1) || 1,
          ],
        },
      },
      axes: [
        {
          ...axis,
          size: 24,
          space: 90,
          grid: {show: false},
          values: (plot, ticks) =>
            ticks.map(tick =>
              tick > this.#range[1] - (25 * (this.#range[1] - this.#range[0])) / plot.width
                ? ''
                : time(tick),
            ),
        },
        {
          ...axis,
          size: 70,
          space: 28,
          ...(binary && {incrs: BINARY_STEPS}),
          values: (plot, ticks) => ticks.map(tick => this.#format(tick)),
        },
      ],
      bands: this.#stacked ? this.#lines.slice(1).map((line, i) => ({series: [i + 1, i + 2]})) : [],
      series: [
        {},
        ...[...this.#lines].reverse().map(line => ({
          stroke: css(line.color),
          width: 1.75,
          ...(this.#sparse
            ? {points: {show: true, size: 3, width: 0, fill: css(line.color)}}
            : {fill: css(line.color) + (this.#stacked ? '30' : '10'), points: {show: false}}),
        })),
      ],
    };
  }

  #describe() {
    const index = this.#plot?.cursor.idx ?? null;
    set(
      this.#time,
      index !== null
        ? clock(1000 * this.#plot.data[0][index])
        : this.omitted
          ? `the largest ${COLORS} of ${COLORS + this.omitted}`
          : this.#stacked && this.#lines.length > 1
            ? 'stacked'
            : '',
    );
    const items = this.#lines.length
      ? this.#lines
      : [{label: 'Nothing was recorded in this period.'}];
    rows(
      this.#legend,
      items,
      line => line.label,
      line =>
        make('li', {title: line.title ?? ''}, line.label + (line.values ? ': ' : ''), make('b')),
      (item, {color, values, now}) => {
        if (!values) return;
        item.className = 'key';
        item.style.setProperty('--color', `var(${color})`);
        const latest = now ?? values.slice(-RECENT_SAMPLES).findLast(value => value !== null);
        const current = this.#isLive ? latest : null;
        set(item.lastChild, this.#format(index === null ? current : values[index]));
      },
    );
  }

  #move(event) {
    const step = {ArrowLeft: -1, ArrowRight: 1}[event.key];
    if (!step || !this.#plot) return;
    event.preventDefault();
    const times = this.#plot.data[0];
    const first = times.findIndex(time => time >= this.#range[0]);
    const index = Math.max(
      first,
      Math.min(
        times.length - 1,
        (this.#plot.cursor.idx ?? times.length) + step * (event.shiftKey ? 10 : 1),
      ),
    );
    this.#plot.setCursor({left: this.#plot.valToPos(times[index], 'x'), top: 1});
  }
}
