// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0

import {start} from './dashboard.js';

start();
