package rowblock

import (
	"bytes"
	"encoding/binary"
	"errors"
)

// ErrMalformed is returned for a block that is cut off or whose keys do not ascend.
var ErrMalformed = errors.New("malformed row block")

// Builder builds one block. The zero value is ready to use.
type Builder struct {
	data, last []byte
}

// Add appends a row whose key is greater than the previous one.
func (b *Builder) Add(key, value []byte) {
	shared := 0
	for shared < min(len(key), len(b.last)) && key[shared] == b.last[shared] {
		shared++
	}
	for _, n := range [...]int{shared, len(key) - shared, len(value)} {
		b.data = binary.AppendUvarint(b.data, uint64(n))
	}
	b.data = append(append(b.data, key[shared:]...), value...)
	b.last = append(b.last[:shared], key[shared:]...)
}

// Bytes returns the block. It is valid until the next Add or Reset.
func (b *Builder) Bytes() []byte { return b.data }

// Reset starts a new block in the same memory.
func (b *Builder) Reset() { b.data, b.last = b.data[:0], b.last[:0] }

// Each calls yield for every row until it fails. Keys are never empty, and valid during the call.
func Each(block []byte, yield func(key, value []byte) error) error {
	var key []byte
	for len(block) > 0 {
		var head [3]uint64
		for i := range head {
			value, n := binary.Uvarint(block)
			if n <= 0 {
				return ErrMalformed
			}
			head[i], block = value, block[n:]
		}
		shared, rest, size, left := head[0], head[1], head[2], uint64(len(block))
		if shared > uint64(len(key)) || rest > left || size > left-rest ||
			bytes.Compare(block[:rest], key[shared:]) <= 0 {
			return ErrMalformed
		}
		key = append(key[:shared], block[:rest]...)
		if err := yield(key, block[rest:rest+size]); err != nil {
			return err
		}
		block = block[rest+size:]
	}
	return nil
}
