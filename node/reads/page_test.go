package reads

import (
	"testing"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
)

func TestPagesFitAMessage(t *testing.T) {
	for _, c := range []struct{ itemBytes, least, most int }{
		{100, ScanPage, ScanPage}, {60 << 10, 32, 2 * readBytes / (60 << 10)}, {9 << 20, 1, 1},
	} {
		items := 0
		_, err := fitPage(ScanPage, func(limit int) (*peerv1.ReadResponse, error) {
			items = limit
			return &peerv1.ReadResponse{Data: make([]byte, min(limit*c.itemBytes, 64<<20))}, nil
		})
		if err != nil || items < c.least || items > c.most {
			t.Errorf("a page has %d items of %d bytes: %v", items, c.itemBytes, err)
		}
	}
}
