package settings

import (
	"errors"
	"fmt"
	"net/url"
	"strconv"
)

// Tracing configures the export of traces.
type Tracing struct {
	TraceEndpoint    *url.URL // nil: off
	TraceSampleRatio float64
}

func setTraceEndpoint(o *Options, v string) error {
	if o.TraceEndpoint = nil; v == "" {
		return nil
	}
	u, err := url.Parse(v)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.User != nil {
		return errors.New("want an http or https URL without credentials")
	}
	o.TraceEndpoint = u
	return nil
}

func setTraceSampleRatio(o *Options, v string) error {
	ratio, err := strconv.ParseFloat(v, 64)
	if err != nil || !(ratio >= 0 && ratio <= 1) {
		return fmt.Errorf("%q is not a number from 0 to 1", v)
	}
	o.TraceSampleRatio = ratio
	return nil
}
