// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** JSON codecs; see {@link io.raftwire.json.Json}. */
@NullMarked
module io.raftwire.json {
  requires transitive io.raftwire.client;
  requires transitive com.fasterxml.jackson.annotation;
  requires tools.jackson.databind;
  requires static transitive org.jspecify;

  exports io.raftwire.json;
}
