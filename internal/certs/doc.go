// Package certs issues and checks certificates, and provides gRPC credentials that follow renewals.
package certs
