package backup

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/codegraphdb/codegraph/backup/store"
	"github.com/codegraphdb/codegraph/graph"
)

const (
	manifestDir = "manifests"
	blockDir    = "blocks"
	lockDir     = "locks"
)

// Archive is the backups at one location.
type Archive struct {
	Store store.Store
	Key   Key
}

// Open returns the archive at a location; keyFile may be empty.
func Open(location store.Location, keyFile string) (*Archive, error) {
	key, err := LoadKey(keyFile)
	if err != nil {
		return nil, err
	}
	s, err := store.Open(location)
	return &Archive{s, key}, err
}

// IDs lists the backups, newest first.
func (a *Archive) IDs(ctx context.Context) (ids []string, err error) {
	objects, err := a.Store.List(ctx, manifestDir)
	for _, o := range slices.Backward(objects) {
		if idPattern.MatchString(o.Name) {
			ids = append(ids, o.Name)
		}
	}
	return ids, err
}

func noBackup(id string) error {
	return graph.Errorf("", graph.KindNotFound, "there is no backup %.80q at this location", id).
		WithRemedy("`cgctl backup list` shows the backups")
}

// Manifest reads and validates the manifest of a backup.
func (a *Archive) Manifest(ctx context.Context, id string) (*Manifest, error) {
	if !idPattern.MatchString(id) {
		return nil, noBackup(id)
	}
	name := manifestDir + "/" + id
	object, err := a.Store.Get(ctx, name, maxObject)
	if graph.IsKind(err, graph.KindNotFound) {
		return nil, noBackup(id)
	} else if err != nil {
		return nil, err
	}
	content, digest, err := a.Key.open(name, object)
	if err != nil {
		return nil, err
	}
	m := &Manifest{Digest: digest}
	if err := cmp.Or(json.Unmarshal(content, m), m.validate()); err != nil {
		return nil, graph.Errorf("", graph.KindCorrupt, "object %s is invalid: %w", name, err)
	}
	if m.ID != id {
		return nil, damaged(name)
	}
	return m, nil
}

// Find returns the backup with an id or, if that is empty, the newest one. A non-zero asOf limits
// the choice to backups cut at or before it. A damaged backup is an error and is never skipped.
func (a *Archive) Find(ctx context.Context, id string, asOf graph.Timestamp) (*Manifest, error) {
	ids := []string{id}
	if id == "" {
		var err error
		if ids, err = a.IDs(ctx); err != nil {
			return nil, err
		}
	}
	for _, id := range ids {
		if m, err := a.Manifest(ctx, id); err != nil || asOf == 0 || m.At() <= asOf {
			return m, err
		}
	}
	if len(ids) > 0 {
		return nil, graph.Errorf("", graph.KindNotFound, "no backup was taken at or before that time").
			WithRemedy("`cgctl backup list` shows the backups")
	}
	return nil, graph.Errorf("", graph.KindNotFound, "there are no backups at this location")
}

// CheckPresent checks from a listing that the blocks of a backup exist and have their sizes.
func (a *Archive) CheckPresent(ctx context.Context, m *Manifest) error {
	objects, err := a.Store.List(ctx, blockDir)
	if err != nil {
		return err
	}
	for _, b := range m.Blocks() {
		i, found := slices.BinarySearchFunc(objects, b.Digest, func(o store.Object, name string) int {
			return cmp.Compare(o.Name, name)
		})
		if !found {
			return graph.Errorf("", graph.KindNotFound, "object %s is missing", b.name())
		}
		if objects[i].Size != b.Size {
			return damaged(b.name())
		}
	}
	return nil
}

// Commit completes a backup by writing its manifest. Call it within Write.
func (a *Archive) Commit(ctx context.Context, m *Manifest) error {
	if err := a.CheckPresent(ctx, m); graph.IsKind(err, graph.KindNotFound) {
		return graph.Errorf("", graph.KindConflict, "after the upload, %v", err).
			WithRemedy("a file:// location must be one directory that all nodes share")
	} else if err != nil {
		return err
	}
	content, err := json.Marshal(m)
	if err = cmp.Or(err, m.validate()); err != nil {
		return err
	}
	object, err := a.Key.seal(content, a.Key.digest(content))
	if err != nil {
		return err
	}
	return a.Store.Put(ctx, manifestDir+"/"+m.ID, object)
}

// Delete removes a backup, even a damaged one. Collect frees its blocks.
func (a *Archive) Delete(ctx context.Context, id string) error {
	ids, err := a.IDs(ctx)
	if err != nil {
		return err
	}
	if !slices.Contains(ids, id) {
		return noBackup(id)
	}
	return a.Store.Delete(ctx, manifestDir+"/"+id)
}

// Deleted reports whether the backup with an id or, if that is empty, with a timestamp is known to
// be gone. A location that cannot be reached is an error.
func (a *Archive) Deleted(ctx context.Context, id string, at graph.Timestamp) (bool, error) {
	objects, err := store.ListExisting(ctx, a.Store, manifestDir)
	if err != nil {
		return false, err
	}
	for _, o := range slices.Backward(objects) {
		if o.Name == id {
			return false, nil
		}
		if id != "" || !idPattern.MatchString(o.Name) {
			continue
		}
		if m, err := a.Manifest(ctx, o.Name); err != nil || m.At() == at {
			return false, err
		}
	}
	return true, nil
}
