// Package space decides what a node does while its disk is below the floor of free space.
//
// It gives up the leadership of every group in which a quorum has room, so that writes continue
// there. Where it still leads, it refuses writes other than deletions, which free space once they
// are collected. What it knows of other disks comes from gossip, and is only a hint.
package space
