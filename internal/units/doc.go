// Package units parses sizes and durations in flags, environment variables and configuration files.
package units
