package graph

import (
	"bytes"
	"testing"
)

// FuzzIndexEncodings checks that whatever decodes also survives another round trip.
func FuzzIndexEncodings(f *testing.F) {
	f.Add(EncodeKeySets(nil))
	f.Add([]byte{1, 1, 1, 'T', 1, 1, 'k', 0, 1, 1, 2, 3, 4, 5, 6, 7, 8})
	f.Fuzz(func(t *testing.T, data []byte) {
		if sets, err := DecodeKeySets(data); err == nil {
			again, err := DecodeKeySets(EncodeKeySets(sets))
			if err != nil || !bytes.Equal(EncodeKeySets(again), EncodeKeySets(sets)) {
				t.Errorf("key sets %+v became %+v: %v", sets, again, err)
			}
		}
		if c, err := DecodeCatalog(data); err == nil {
			again, err := DecodeCatalog(c.Encode())
			if err != nil || !bytes.Equal(again.Encode(), c.Encode()) {
				t.Errorf("catalog %+v became %+v: %v", c, again, err)
			}
		}
	})
}
