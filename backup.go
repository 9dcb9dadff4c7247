package codegraph

import (
	"cmp"
	"context"
	"crypto/rand"

	"google.golang.org/protobuf/proto"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

// CreateBackup starts a backup; BackupStatus follows it. An empty request id is filled in.
func (c *Client) CreateBackup(ctx context.Context, req *adminv1.CreateBackupRequest) (
	*adminv1.BackupTask, error) {
	req = proto.CloneOf(req)
	req.RequestId = cmp.Or(req.GetRequestId(), rand.Text())
	resp, err := ask(ctx, c, adminv1.NewBackupServiceClient,
		adminv1.BackupServiceClient.CreateBackup, req)
	return resp.GetTask(), err
}

// RestoreBackup starts a restore into a cluster that has never held data; BackupStatus follows it.
// An empty request id is filled in.
func (c *Client) RestoreBackup(ctx context.Context, req *adminv1.RestoreBackupRequest) (
	*adminv1.BackupTask, error) {
	req = proto.CloneOf(req)
	req.RequestId = cmp.Or(req.GetRequestId(), rand.Text())
	resp, err := ask(ctx, c, adminv1.NewBackupServiceClient,
		adminv1.BackupServiceClient.RestoreBackup, req)
	return resp.GetTask(), err
}

// CancelBackup ends the backup or restore that a request started.
func (c *Client) CancelBackup(ctx context.Context, requestID string) (*adminv1.BackupTask, error) {
	resp, err := ask(ctx, c, adminv1.NewBackupServiceClient,
		adminv1.BackupServiceClient.CancelBackup, &adminv1.CancelBackupRequest{RequestId: requestID})
	return resp.GetTask(), err
}

// ScheduleBackups replaces the cluster's backup schedule; nil turns it off.
func (c *Client) ScheduleBackups(ctx context.Context, schedule *adminv1.BackupSchedule) error {
	_, err := ask(ctx, c, adminv1.NewBackupServiceClient,
		adminv1.BackupServiceClient.ScheduleBackups, &adminv1.ScheduleBackupsRequest{Schedule: schedule})
	return err
}

// BackupStatus returns the schedule and the recent backups and restores.
func (c *Client) BackupStatus(ctx context.Context) (*adminv1.GetBackupStatusResponse, error) {
	return ask(ctx, c, adminv1.NewBackupServiceClient,
		adminv1.BackupServiceClient.GetBackupStatus, &adminv1.GetBackupStatusRequest{})
}

// BackupPins lists the states that the cluster retains for incremental backups.
func (c *Client) BackupPins(ctx context.Context) (*adminv1.ListBackupPinsResponse, error) {
	return ask(ctx, c, adminv1.NewBackupPinServiceClient,
		adminv1.BackupPinServiceClient.ListBackupPins, &adminv1.ListBackupPinsRequest{})
}

// ReleaseBackupPin releases a pin, given its name or the id of its backup. The backup stays
// complete, but the next one at its location may be a full one.
func (c *Client) ReleaseBackupPin(ctx context.Context, name string) (*adminv1.BackupPin, error) {
	resp, err := ask(ctx, c, adminv1.NewBackupPinServiceClient,
		adminv1.BackupPinServiceClient.ReleaseBackupPin, &adminv1.ReleaseBackupPinRequest{Name: name})
	return resp.GetPin(), err
}
