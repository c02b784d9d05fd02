// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Formats numbers and times.

const whole = new Intl.NumberFormat('en', {maximumFractionDigits: 0});
const short = new Intl.NumberFormat('en', {maximumSignificantDigits: 3});
const compact = new Intl.NumberFormat('en', {maximumSignificantDigits: 3, notation: 'compact'});

/** Makes a formatter show a dash for an unknown value. */
const known = format => value => (value == null ? '–' : format(value));

export const count = known(value => whole.format(value));
export const perSecond = known(value => (value < 10_000 ? short : compact).format(value) + '/s');
export const bytes = known(value => {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  let unit = 0;
  for (; value >= 1000 && unit < units.length - 1; unit++) value /= 1024;
  return (unit ? short : whole).format(value) + ' ' + units[unit];
});

export const bytesPerSecond = known(value => bytes(value) + '/s');
export const seconds = known(value => {
  if (value >= 120) return whole.format(value / 60) + ' min';
  if (value >= 1 || value === 0) return short.format(value) + ' s';
  return value >= 1e-3 ? short.format(value * 1e3) + ' ms' : short.format(value * 1e6) + ' µs';
});

export const clock = millis => new Date(millis).toLocaleTimeString('en-GB');

export const plural = (number, one, many = one + 's') =>
  `${count(number)} ${number === 1 ? one : many}`;

export const capitalize = text => text[0].toUpperCase() + text.slice(1);
