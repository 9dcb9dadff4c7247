package store

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/encrypt"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
)

const (
	responseTimeout = 15 * time.Second // until the headers of one response; then it is retried
	objectTimeout   = 5 * time.Minute  // for one object or listing, with retries
)

type bucket struct {
	client       *minio.Client
	credentials  *credentialChain
	name, prefix string
	put          minio.PutObjectOptions
}

func openS3(l Location) (Store, error) {
	endpoint, err := parseEndpoint(cmp.Or(l.Endpoint, os.Getenv("AWS_ENDPOINT_URL_S3"),
		os.Getenv("AWS_ENDPOINT_URL"), "https://s3.amazonaws.com"))
	if err != nil {
		return nil, err
	}
	secure := endpoint.Scheme == "https"
	transport, err := minio.DefaultTransport(secure)
	if err != nil {
		return nil, err
	}
	transport.ResponseHeaderTimeout = responseTimeout
	b := &bucket{name: l.Bucket, prefix: strings.TrimLeft(l.Path+"/", "/"),
		credentials: newCredentialChain(os.Getenv),
		put:         minio.PutObjectOptions{DisableMultipart: true, SendContentMd5: true}}
	b.client, err = minio.New(endpoint.Host, &minio.Options{Secure: secure, Transport: transport,
		Creds:  credentials.New(b.credentials),
		Region: cmp.Or(l.Region, os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION")),
		BucketLookup: map[string]minio.BucketLookupType{"true": minio.BucketLookupPath,
			"false": minio.BucketLookupDNS}[l.PathStyle]})
	if err == nil && l.KMSKey != "" {
		b.put.ServerSideEncryption, err = encrypt.NewSSEKMS(l.KMSKey, nil)
	}
	return b, err
}

// request bounds an operation and classifies its error.
func (b *bucket) request(ctx context.Context, name string, do func(context.Context) error) error {
	bounded, cancel := context.WithTimeout(ctx, objectTimeout)
	defer cancel()
	earlier := b.credentials.anonymous.Load()
	err := do(bounded)
	if err == nil || graph.KindOf(err) != graph.KindOther {
		return err
	}
	var reply minio.ErrorResponse
	errors.As(err, &reply)
	kind := graph.KindUnavailable
	switch status := reply.StatusCode; {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case reply.Code == minio.NoSuchKey:
		return missing(name)
	case status == http.StatusForbidden || status == http.StatusUnauthorized:
		if why := b.credentials.anonymous.Load(); why != earlier {
			return graph.Errorf("", why.Kind, "bucket %s denied access to %s: %w", b.name, name, why).
				WithRemedy("check the AWS credentials")
		}
		return graph.Errorf("", graph.KindForbidden, "bucket %s denied access to %s: %q", b.name, name,
			reply.Code).WithRemedy("check the AWS credentials and the bucket's policy")
	case status >= 300 && status < 500 && status != http.StatusTooManyRequests:
		kind = graph.KindInvalid
	}
	return graph.Errorf("", kind, "bucket %s, %s: %.300q", b.name, name, err.Error())
}

// Put implements Store.
func (b *bucket) Put(ctx context.Context, name string, data []byte) error {
	return b.request(ctx, name, func(ctx context.Context) error {
		_, err := b.client.PutObject(ctx, b.name, b.prefix+name, bytes.NewReader(data),
			int64(len(data)), b.put)
		return err
	})
}

// Get implements Store.
func (b *bucket) Get(ctx context.Context, name string, limit int64) (data []byte, err error) {
	err = b.request(ctx, name, func(ctx context.Context) error {
		body, _, _, err := minio.Core{Client: b.client}.GetObject(ctx, b.name, b.prefix+name,
			minio.GetObjectOptions{})
		if err != nil {
			return err
		}
		data, err = readLimited(body, name, limit)
		return errors.Join(err, body.Close())
	})
	return data, err
}

// List implements Store.
func (b *bucket) List(ctx context.Context, dir string) (out []Object, err error) {
	prefix := b.prefix + dir + "/"
	err = b.request(ctx, dir, func(ctx context.Context) error {
		for o := range b.client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: prefix}) {
			if o.Err != nil {
				return o.Err
			}
			if name, ok := strings.CutPrefix(o.Key, prefix); ok && !strings.Contains(name, "/") {
				out = append(out, Object{name, o.Size, o.LastModified})
			}
		}
		return ctx.Err() // the iterator may end early without an error
	})
	coldsort.SortFunc(out, func(x, y Object) int { return cmp.Compare(x.Name, y.Name) })
	return out, err
}

// Delete implements Store.
func (b *bucket) Delete(ctx context.Context, name string) error {
	return b.request(ctx, name, func(ctx context.Context) error {
		return b.client.RemoveObject(ctx, b.name, b.prefix+name, minio.RemoveObjectOptions{})
	})
}
