package localcluster

import (
	"context"
	"os/exec"
	"sync"
	"testing"
)

func TestProbedPortsStayFreeWhileProcessesStart(t *testing.T) {
	nodes, block, err := chooseAddresses(&Options{Nodes: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer block.release()
	c := &Cluster{state: &state{Nodes: nodes}}

	ctx, started := context.WithCancel(t.Context())
	var starter sync.WaitGroup
	defer starter.Wait()
	starter.Go(func() {
		defer started()
		for range 50 {
			if err := exec.CommandContext(ctx, "true").Run(); err != nil {
				t.Error(err)
			}
		}
	})
	for ctx.Err() == nil {
		if err := c.checkPorts(0); err != nil {
			t.Fatal(err)
		}
	}
}
