// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0

// Command grafana decodes dashboards strictly with Grafana's Foundation SDK. It prints "FILE: ok"
// or the errors of each file that it is given.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/statetimeline"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

func main() {
	// plugins.RegisterDefaultPlugins would compile the whole SDK.
	runtime := cog.NewRuntime()
	runtime.RegisterDataqueryVariant(prometheus.VariantConfig())
	runtime.RegisterPanelcfgVariant(stat.VariantConfig())
	runtime.RegisterPanelcfgVariant(statetimeline.VariantConfig())
	runtime.RegisterPanelcfgVariant(timeseries.VariantConfig())

	for _, file := range os.Args[1:] {
		if err := check(file); err != nil {
			fmt.Printf("%s: %v\n", file, err)
		} else {
			fmt.Printf("%s: ok\n", file)
		}
	}
}

func check(file string) error {
	raw, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := orNil(new(dashboard.Dashboard).UnmarshalJSONStrict(raw)); err != nil {
		return err
	}
	// The strict decoder takes its own empty lists for errors, and leaves its result incomplete.
	var decoded dashboard.Dashboard
	if err := json.Unmarshal(raw, &decoded); err != nil {
		return err
	}
	var root panel
	if err := json.Unmarshal(raw, &root); err != nil {
		return err
	}
	return errors.Join(orNil(decoded.Validate()), checkPanels(root.Panels))
}

// orNil maps the empty list of errors, which the SDK's methods may return on success, to nil.
func orNil(err error) error {
	if list, ok := err.(cog.BuildErrors); ok && len(list) == 0 {
		return nil
	}
	return err
}

type panel struct {
	Type, Title string
	FieldConfig json.RawMessage
	Datasource  struct{ Type string }
	Panels      []panel
}

// checkPanels covers what the SDK decodes leniently even in strict mode: the field configuration,
// and the options and queries of plugins that are not registered.
func checkPanels(panels []panel) error {
	var errs []error
	for _, p := range panels {
		var err error
		if p.Type == "row" {
			err = checkPanels(p.Panels)
		} else if _, found := cog.ConfigForPanelcfgVariant(p.Type); !found {
			err = fmt.Errorf("type %q (expected: one that main.go registers)", p.Type)
		} else if p.Datasource.Type != "prometheus" {
			err = fmt.Errorf("data source %q (expected: prometheus)", p.Datasource.Type)
		} else {
			err = orNil(new(dashboard.FieldConfigSource).UnmarshalJSONStrict(p.FieldConfig))
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("panel %q: %w", p.Title, err))
		}
	}
	return errors.Join(errs...)
}
