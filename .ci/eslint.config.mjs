// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0

import {createRequire} from 'node:module';

// npx installs these packages beside ESLint, where an import from this directory does not look.
const require = createRequire(process.argv[1]);
const js = require('@eslint/js');
const globals = require('globals');

export default [
  js.configs.recommended,
  {ignores: ['**/src/test/**'], languageOptions: {globals: globals.browser}},
  {files: ['**/src/test/**'], languageOptions: {globals: globals.nodeBuiltin}},
];
