package store

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path"
)

// directory is a Store on a file system. Neither names nor symbolic links can lead out of it.
type directory string

// TempPrefix begins the names of objects that an interrupted Put may leave behind.
const TempPrefix = ".tmp-"

func (d directory) within(ctx context.Context, do func(*os.Root) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	root, err := os.OpenRoot(string(d))
	if err != nil {
		return err
	}
	return errors.Join(do(root), root.Close())
}

// Put implements Store.
func (d directory) Put(ctx context.Context, name string, data []byte) error {
	if err := os.MkdirAll(string(d), 0o750); err != nil {
		return err
	}
	return d.within(ctx, func(root *os.Root) error {
		dir := path.Dir(name)
		temp := path.Join(dir, TempPrefix+rand.Text())
		if err := root.MkdirAll(dir, 0o750); err != nil {
			return err
		}
		f, err := root.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640)
		if err != nil {
			return err
		}
		_, err = f.Write(data)
		if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
			err = root.Rename(temp, name)
		}
		if err != nil {
			return errors.Join(err, root.Remove(temp))
		}
		return errors.Join(syncDir(root, dir), syncDir(root, "."))
	})
}

func syncDir(root *os.Root, dir string) error {
	f, err := root.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// Get implements Store.
func (d directory) Get(ctx context.Context, name string, limit int64) (data []byte, err error) {
	err = d.within(ctx, func(root *os.Root) error {
		f, err := root.Open(name)
		if err != nil {
			return err
		}
		data, err = readLimited(f, name, limit)
		return errors.Join(err, f.Close())
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil, missing(name)
	}
	return data, err
}

// List implements Store.
func (d directory) List(ctx context.Context, dir string) ([]Object, error) {
	out, err := d.listExisting(ctx, dir)
	return out, ignoreMissing(err)
}

func (d directory) listExisting(ctx context.Context, dir string) (out []Object, err error) {
	err = d.within(ctx, func(root *os.Root) error {
		entries, err := fs.ReadDir(root.FS(), dir)
		for _, e := range entries {
			info, err := e.Info()
			if ignoreMissing(err) != nil {
				return err
			}
			if err == nil && !info.IsDir() {
				out = append(out, Object{e.Name(), info.Size(), info.ModTime()})
			}
		}
		return err
	})
	return out, err
}

// Delete implements Store.
func (d directory) Delete(ctx context.Context, name string) error {
	return ignoreMissing(d.within(ctx, func(root *os.Root) error {
		if err := root.Remove(name); err != nil {
			return err
		}
		return syncDir(root, path.Dir(name))
	}))
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
