// Package jobs serves JobService: it turns requests into changes of the meta group's table of jobs
// (cluster/jobs) and tells what stands there. It holds no state of a job: any node takes the next
// request.
//
// Operations serves google.longrunning.Operations (AIP-151): whatever goes on in the
// cluster after the request that began it was answered is listed, awaited and cancelled here, and
// nowhere else. It holds no state: all of it stands in the meta group's.
//
//	operations/job-<id>        a job of JobService; metadata and response are a Job
//	operations/operator-<id>   a change of replicas; metadata and response are an Operator
//
// Invariants:
//
//	O1  What was acknowledged before a request shows in its answer, unless meta has no leader.
//	O2  The order of the list does not change as operations go on or end, so that pages of it neither
//	    skip nor repeat one.
//	O3  A wait is short, so that no node that stops is held up by it: who waits asks again.
package jobs
