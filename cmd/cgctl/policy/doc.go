// Package policy reads the YAML file of `cgctl check`. It rejects whatever it does not understand,
// with the line, because an ignored rule would pass silently.
package policy
