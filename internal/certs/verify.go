package certs

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"time"
)

// Parse returns the certificates of a PEM file, ignoring blocks that are none.
func Parse(data []byte) (all []*x509.Certificate) {
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, c)
		}
	}
	return all
}

// CheckDates names a certificate that is expired or not valid yet.
func CheckDates(c *x509.Certificate, now time.Time) error {
	switch {
	case now.After(c.NotAfter):
		return fmt.Errorf("the certificate of %q expired at %s", c.Subject.CommonName,
			c.NotAfter.UTC().Format(time.RFC3339))
	case now.Before(c.NotBefore):
		return fmt.Errorf("the certificate of %q is not valid before %s", c.Subject.CommonName,
			c.NotBefore.UTC().Format(time.RFC3339))
	}
	return nil
}

// Verify checks a chain, leaf first, for server or client authentication and names its fault.
func Verify(chain []*x509.Certificate, roots *x509.CertPool, usage x509.ExtKeyUsage) error {
	if err := CheckDates(chain[0], time.Now()); err != nil {
		return err
	}
	opts := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool(),
		KeyUsages: []x509.ExtKeyUsage{usage}}
	for _, c := range chain[1:] {
		opts.Intermediates.AddCert(c)
	}
	_, err := chain[0].Verify(opts)
	var invalid x509.CertificateInvalidError
	switch name := chain[0].Subject.CommonName; {
	case err == nil:
		return nil
	case !errors.As(err, &invalid) || invalid.Reason != x509.IncompatibleUsage:
		return fmt.Errorf("the certificate of %q is not valid under the CA: %w", name, err)
	case usage == x509.ExtKeyUsageClientAuth:
		return fmt.Errorf("the certificate of %q lacks the extended key usage clientAuth", name)
	default:
		return fmt.Errorf("the certificate of %q lacks the extended key usage serverAuth", name)
	}
}
