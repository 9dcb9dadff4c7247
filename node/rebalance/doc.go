// Package rebalance connects the placement planner to a running cluster. Any node can survey the
// cluster and report on it; the meta leader also starts the planned steps as operators. It keeps no
// durable state of its own: a new leader plans again from the map and the open operators.
package rebalance
