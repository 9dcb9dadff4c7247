package auth

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/time/rate"
)

const (
	// keysMaxAge is how long a key that the issuer has withdrawn can still be accepted.
	keysMaxAge   = time.Minute
	maxKeysBytes = 1 << 20
)

// issuerKeys is a copy of the issuer's keys, with the JWTs that they have verified. go-oidc fetches
// keys only for an unknown signature, so the copy is replaced as a whole.
type issuerKeys struct {
	verifier *oidc.IDTokenVerifier

	mu       sync.Mutex
	verified map[digest]verifiedJWT
}

func (k *issuerKeys) lookUp(sum digest) (verifiedJWT, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	jwt, ok := k.verified[sum]
	return jwt, ok
}

func (k *issuerKeys) remember(sum digest, jwt verifiedJWT) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.verified == nil || len(k.verified) >= maxCachedJWTs {
		k.verified = map[digest]verifiedJWT{}
	}
	k.verified[sum] = jwt
}

// checkedKeys are keys, and when the issuer was last asked for newer ones.
type checkedKeys struct {
	*issuerKeys
	checked time.Time
}

// currentKeys replaces keys that are too old. While the issuer is down, the old ones stay in use.
func (o *OIDC) currentKeys(now func() time.Time) (*issuerKeys, error) {
	fresh := func(k *checkedKeys) bool { return k != nil && now().Sub(k.checked) < keysMaxAge }
	if k := o.keys.Load(); fresh(k) {
		return k.issuerKeys, nil
	}
	_, err, _ := o.refreshing.Do("", func() (any, error) {
		old := o.keys.Load()
		if fresh(old) {
			return nil, nil
		}
		if err := o.discover(); err != nil {
			return nil, err
		}
		if old != nil {
			if err := o.probeKeys(); err != nil {
				o.Logger.Warn("cannot refresh the OIDC issuer's keys; keeping the previous ones", "err", err)
				o.keys.Store(&checkedKeys{old.issuerKeys, now()})
				return nil, nil
			}
		}
		verifier := o.provider.VerifierContext(oidc.ClientContext(context.Background(), o.client),
			&oidc.Config{ClientID: o.Audience, Now: now})
		o.keys.Store(&checkedKeys{&issuerKeys{verifier: verifier}, now()})
		return nil, nil
	})
	if err != nil {
		return nil, err
	}
	return o.keys.Load().issuerKeys, nil
}

// discover runs in one goroutine at a time.
func (o *OIDC) discover() (err error) {
	if o.client == nil {
		o.client = &http.Client{Timeout: issuerTimeout, Transport: throttled{rate.NewLimiter(1, 4)}}
	}
	if o.provider == nil {
		o.provider, err = oidc.NewProvider(oidc.ClientContext(context.Background(), o.client), o.Issuer)
	}
	return err
}

// probeKeys fails unless the issuer serves a key set.
func (o *OIDC) probeKeys() error {
	var document struct {
		URL  string            `json:"jwks_uri"`
		Keys []json.RawMessage `json:"keys"`
	}
	if err := o.provider.Claims(&document); err != nil {
		return err
	}
	resp, err := o.client.Get(document.URL)
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }()
	err = json.NewDecoder(io.LimitReader(resp.Body, maxKeysBytes)).Decode(&document)
	if err != nil || resp.StatusCode != http.StatusOK || document.Keys == nil {
		return fmt.Errorf("no key set in a response with status %d", resp.StatusCode)
	}
	return nil
}
