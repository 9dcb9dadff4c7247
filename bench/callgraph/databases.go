package callgraph

import (
	"bufio"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/codegraphdb/codegraph/bench/drive"
	"github.com/codegraphdb/codegraph/bench/peers"
)

// Names of the databases.
const (
	ours     = "codegraph"
	postgres = "PostgreSQL"
	kuzu     = "Kuzu"
)

const (
	pgxVersion = "v5.13.0"
	pgPrograms = "/usr/lib/postgresql/15/bin" // Debian's place
)

//go:embed testdata/postgres.go.txt
var pgSource []byte

//go:embed testdata/kuzu.js
var kuzuSource []byte

// database is a driver that waits for tasks.
type database struct {
	name  string
	cmd   *exec.Cmd
	tasks io.WriteCloser
	says  *bufio.Reader
	then  func() error // ends what stands behind the driver
}

// start starts the driver of a database.
func start(ctx context.Context, name string, log io.Writer, program string, args ...string) (
	*database, error) {
	d := &database{name: name, cmd: exec.CommandContext(ctx, program, args...)}
	d.cmd.Stderr, d.cmd.WaitDelay = log, 10*time.Second
	d.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	var err error
	if d.tasks, err = d.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := d.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	d.says = bufio.NewReader(out)
	return d, d.cmd.Start()
}

// do has a task carried out.
func (d *database) do(t drive.Task) (f drive.Figures, err error) {
	if err = json.NewEncoder(d.tasks).Encode(t); err == nil {
		var line []byte
		if line, err = d.says.ReadBytes('\n'); err == nil {
			err = json.Unmarshal(line, &f)
		}
	}
	if err == nil && f.Error != "" {
		err = errors.New(f.Error)
	}
	if err != nil {
		return f, fmt.Errorf("%s, %s, %d clients: %w", d.name, t.Question, t.Clients, err)
	}
	return f, nil
}

func (d *database) stop() error {
	err := errors.Join(d.tasks.Close(), d.cmd.Wait())
	if d.then != nil {
		err = errors.Join(err, d.then())
	}
	return err
}

// openKuzu starts Kùzu, which runs in the process of its driver.
func (b *Bench) openKuzu(ctx context.Context, dir string) (*database, error) {
	modules, err := filepath.Abs(filepath.Join(b.Peers, "kuzu/node_modules"))
	if err == nil {
		_, err = os.Stat(filepath.Join(modules, "kuzu"))
	}
	if err != nil {
		return nil, fmt.Errorf("%w; remedy: scripts/peers.sh kuzu installs it", err)
	}
	program := filepath.Join(dir, "kuzu.js")
	if err := os.WriteFile(program, kuzuSource, 0o644); err != nil {
		return nil, err
	}
	return start(ctx, kuzu, b.Log, "node", program, modules, dir)
}

// openPostgres starts PostgreSQL in a fresh directory, and its driver.
func (b *Bench) openPostgres(ctx context.Context, dir string) (d *database, err error) {
	p := peers.Program{Name: "pgpeer", Version: pgxVersion,
		Requires: []string{"github.com/jackc/pgx/v5/pgxpool@" + pgxVersion},
		Files:    map[string][]byte{"main.go": pgSource, "drive/drive.go": drive.Source}}
	program, err := p.Build(ctx, b.Log)
	if err != nil {
		return nil, err
	}
	ports, err := peers.FreePorts(1)
	if err != nil {
		return nil, err
	}
	server, err := startPostgres(ctx, b.Log, filepath.Join(dir, "postgres"), ports[0])
	if err != nil {
		return nil, err
	}
	url := fmt.Sprintf("postgres://postgres@%s/postgres?sslmode=disable", ports[0])
	if d, err = start(ctx, postgres, b.Log, program, "-url", url, "-dir", dir); err != nil {
		return nil, errors.Join(err, server())
	}
	d.then = server
	return d, nil
}

// pgSettings let PostgreSQL answer as fast as it can: everything fits into its memory, and it does
// not compile what takes less time than that. With much work_mem each recursive query on a
// large graph takes three times as much memory.
var pgSettings = []string{"shared_buffers=2GB", "work_mem=16MB", "maintenance_work_mem=512MB",
	"effective_cache_size=4GB", "random_page_cost=1.1", "jit=off", "fsync=off", "max_connections=100",
	"unix_socket_directories=", "max_wal_size=4GB"}

// startPostgres returns what ends the server.
func startPostgres(ctx context.Context, log io.Writer, dir, addr string) (func() error, error) {
	as, err := pgUser(dir)
	if err != nil {
		return nil, err
	}
	init := exec.CommandContext(ctx, filepath.Join(pgPrograms, "initdb"), "-D", dir, "-U", "postgres",
		"-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync")
	init.SysProcAttr, init.Dir = as, "/"
	if out, err := init.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("initdb: %w\n%s", err, out)
	}
	host, port, _ := strings.Cut(addr, ":")
	args := []string{"-D", dir, "-h", host, "-p", port}
	for _, s := range pgSettings {
		args = append(args, "-c", s)
	}
	cmd := exec.Command(filepath.Join(pgPrograms, "postgres"), args...)
	cmd.SysProcAttr, cmd.Dir, cmd.Stderr = as, "/", log
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	stop := func() error { return errors.Join(cmd.Process.Signal(syscall.SIGINT), cmd.Wait()) }
	for tries := 0; ; tries++ {
		out, err := exec.CommandContext(ctx, filepath.Join(pgPrograms, "pg_isready"), "-h", host,
			"-p", port, "-U", "postgres").CombinedOutput()
		if err == nil {
			return stop, nil
		}
		if tries == 100 || ctx.Err() != nil {
			return nil, errors.Join(fmt.Errorf("PostgreSQL does not begin: %w: %s", err, out), stop())
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// pgUser makes the directory of the server and says whose processes may use it: PostgreSQL refuses
// to run as root.
func pgUser(dir string) (*syscall.SysProcAttr, error) {
	if _, err := os.Stat(filepath.Join(pgPrograms, "postgres")); err != nil {
		return nil, fmt.Errorf("%w; remedy: scripts/peers.sh postgres installs it", err)
	}
	as := &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := os.Mkdir(dir, 0o700); err != nil || os.Geteuid() != 0 {
		return as, err
	}
	u, err := user.Lookup("postgres")
	if err != nil {
		return nil, err
	}
	uid, err1 := strconv.Atoi(u.Uid)
	gid, err2 := strconv.Atoi(u.Gid)
	if err := errors.Join(err1, err2, os.Chown(dir, uid, gid)); err != nil {
		return nil, err
	}
	as.Credential = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	return as, nil
}
