// Package pace delays work: a sleep that a context interrupts, and a limit on bytes per second.
// It reads the clock, so the deterministic core may not import it.
package pace
