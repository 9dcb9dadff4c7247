// Package backups runs backups and restores. Tasks are stored in the meta group, whose leader
// coordinates them; every node uploads its own replicas. A new leader starts the running task
// again, and blocks or rows that are already in place are not written twice.
package backups
