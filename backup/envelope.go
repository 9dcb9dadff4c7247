package backup

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"os"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"

	"github.com/codegraphdb/codegraph/graph"
)

// Format is the version of everything in a backup, the rows and the catalog included.
const Format = 1

// An object is magic | format | key id | digest of the content | compressed, encrypted content.
const (
	magic     = "CGBK"
	keyIDSize = 8
	keyIDAt   = len(magic) + 1
	digestAt  = keyIDAt + keyIDSize
	headSize  = digestAt + sha256.Size

	maxObject = 256 << 20 // stored or decompressed
)

// Key encrypts and authenticates objects. The zero Key stands for no encryption.
type Key struct {
	id   [keyIDSize]byte
	mac  []byte
	aead cipher.AEAD
}

// LoadKey reads a file of 64 hexadecimal digits. An empty path gives the zero Key.
func LoadKey(path string) (Key, error) {
	if path == "" {
		return Key{}, nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return Key{}, graph.Errorf("", graph.KindInvalid, "backup key: %w", err)
	}
	secret, err := hex.DecodeString(string(bytes.Trim(text, "\ufeff \t\r\n")))
	if err != nil || len(secret) != 32 {
		return Key{}, graph.Errorf("", graph.KindInvalid, "%s must hold 64 hexadecimal digits", path).
			WithRemedy("create a key with `openssl rand -hex 32`")
	}
	derived, err := hkdf.Key(sha256.New, secret, nil, "codegraph backup 1", 64+keyIDSize)
	if err != nil {
		return Key{}, err
	}
	block, err := aes.NewCipher(derived[:32])
	if err != nil {
		return Key{}, err
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	return Key{[keyIDSize]byte(derived[64:]), derived[32:64], aead}, err
}

// ID identifies the key without revealing it.
func (k Key) ID() string { return keyName(k.id[:]) }

func keyName(id []byte) string {
	if [keyIDSize]byte(id) == [keyIDSize]byte{} {
		return "no key"
	}
	return "key " + hex.EncodeToString(id)
}

// digest is keyed where there is a key, so that object names reveal nothing about the content.
func (k Key) digest(content []byte) []byte {
	h := sha256.New()
	if k.aead != nil {
		h = hmac.New(sha256.New, k.mac)
	}
	h.Write(content)
	return h.Sum(nil)
}

var (
	encoder = sync.OnceValues(func() (*zstd.Encoder, error) {
		return zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderCRC(false))
	})
	decoder = sync.OnceValues(func() (*zstd.Decoder, error) {
		return zstd.NewReader(nil, zstd.WithDecoderMaxMemory(maxObject))
	})
)

func (k Key) seal(content, digest []byte) ([]byte, error) {
	if len(content) > maxObject/2 {
		return nil, graph.Errorf("", graph.KindLimit, "a backup object has %d bytes (limit %d)",
			len(content), maxObject/2)
	}
	enc, err := encoder()
	if err != nil {
		return nil, err
	}
	head := slices.Concat([]byte(magic), []byte{Format}, k.id[:], digest)
	if k.aead == nil {
		return enc.EncodeAll(content, head), nil
	}
	return k.aead.Seal(slices.Clone(head), nil, enc.EncodeAll(content, nil), head), nil
}

// open returns the content of an object and its checked digest in hexadecimal.
func (k Key) open(name string, object []byte) (content []byte, digest string, err error) {
	if len(object) < headSize || !bytes.HasPrefix(object, []byte(magic)) {
		return nil, "", damaged(name)
	}
	head, body := object[:headSize], object[headSize:]
	if format := head[len(magic)]; format != Format {
		return nil, "", graph.Errorf("", graph.KindUnsupported, "object %s has format %d; this program "+
			"reads format %d", name, format, Format).WithRemedy("use a newer release")
	}
	if used := keyName(head[keyIDAt:digestAt]); used != k.ID() {
		return nil, "", graph.Errorf("", graph.KindInvalid, "object %s was written with %s, but %s was "+
			"given", name, used, k.ID()).
			WithRemedy("check --backup-key-file on the nodes, or --key-file on cgctl")
	}
	dec, err := decoder()
	if err == nil && k.aead != nil {
		body, err = k.aead.Open(nil, nil, body, head)
	}
	if err == nil {
		content, err = dec.DecodeAll(body, nil)
	}
	if err != nil || !hmac.Equal(k.digest(content), head[digestAt:]) {
		return nil, "", damaged(name)
	}
	return content, hex.EncodeToString(head[digestAt:]), nil
}

func damaged(name string) error {
	return graph.Errorf("", graph.KindCorrupt, "object %s is truncated or altered", name)
}
