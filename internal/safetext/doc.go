// Package safetext prepares untrusted text for terminals, spreadsheets, logs and errors.
package safetext
