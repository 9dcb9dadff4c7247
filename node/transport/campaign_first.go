package transport

// CampaignFirst makes this replica of a new group a candidate without waiting for the election
// timeout. The other replicas may not be open yet, so it tries a few times, until there is a
// leader.
func (g *GroupTransport) CampaignFirst() {
	for pause := 2 * campaignPause; pause <= campaignAsk; pause += pause / 2 {
		m := g.group.Load()
		if m == nil {
			return
		}
		if _, leader := (*m).LeaderWithID(); leader != "" || !g.standNow() || !g.pause(pause) {
			return
		}
	}
}
