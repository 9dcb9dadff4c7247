// Package console serves the web console. Its sources are in src; `make console` bundles them into
// dist, which is committed so that building the binaries needs no Node.js.
package console
